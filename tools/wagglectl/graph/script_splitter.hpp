#pragma once
// Cuts a script into Cypher statements and shell commands while its lines arrive. Pure; one thread at a time.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace waggle::ctl {

struct script_entry {
  /// A statement without its semicolon, or a command from its colon to the end of the line.
  std::string text;
  std::uint64_t line = 1;    ///< where it begins
  std::uint64_t column = 1;  ///< in code points

  bool is_command() const { return text.starts_with(':'); }
};

class script_splitter {
 public:
  /// The entries that end on this line, which comes without its line break.
  std::vector<script_entry> add_line(std::string_view line);
  /// Whether a statement or a comment has begun and not ended.
  bool pending() const { return !entry_.text.empty() || state_ != state::code; }
  /// Takes what is pending. An unclosed comment is returned too, since it may have swallowed statements.
  std::optional<script_entry> finish();

 private:
  enum class state : std::uint8_t { code, quoted, comment };
  /// The length of the next piece of `rest`, within which no statement can end. Updates the state.
  std::size_t step(std::string_view rest);

  state state_ = state::code;
  char quote_ = 0;
  std::uint64_t lines_ = 0;
  script_entry entry_;
};

}  // namespace waggle::ctl
