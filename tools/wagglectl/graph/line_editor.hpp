#pragma once
// Reads lines from the terminal with libedit: cursor keys, and a history that stays in memory. Prompts go to standard
// error. One per process, on the main thread.
#include <cstdint>
#include <memory>
#include <string>

namespace waggle::ctl {

class line_editor {
 public:
  line_editor();
  ~line_editor();
  line_editor(const line_editor&) = delete;
  line_editor& operator=(const line_editor&) = delete;

  enum class status : std::uint8_t { line, cancelled, end };
  /// Ctrl-C cancels, and Ctrl-D ends. The line comes without its line break.
  status read(std::string prompt, std::string& line);

 private:
  struct library;
  std::unique_ptr<library> library_;
};

}  // namespace waggle::ctl
