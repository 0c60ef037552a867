#pragma once
// A program that reads a source for the import. One thread at a time.
#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/byte_source.hpp"

namespace waggle::ctl {

/// As a source it is the program's standard output. Destroying it ends the program.
class child_process final : public byte_source {
 public:
  child_process() = default;
  ~child_process() override;
  child_process(const child_process&) = delete;
  child_process& operator=(const child_process&) = delete;

  /// Returns 0 or an errno. The program is looked up in PATH, and does not get the credential.
  int start(std::vector<std::string> words);
  /// To its standard input. False if it has ended.
  bool write(std::string_view bytes) const;
  /// At the end it waits for the program, and fails with `last_error` unless that has succeeded.
  result<std::size_t> read(char* into, std::size_t capacity) override;

  /// None while it runs, or if a signal has ended it.
  std::optional<int> exit_status() const;
  /// The end of its standard error.
  std::string error_text() const;
  /// The last line of that, or else how it has ended.
  std::string last_error() const;

 private:
  void wait();

  pid_t child_ = 0;
  std::optional<int> status_;
  int channel_ = -1, errors_ = -1;
};

}  // namespace waggle::ctl
