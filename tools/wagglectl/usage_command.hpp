#pragma once
// `wagglectl usage`: usage by day and the reports as sent, or with --data-dir the recount of a stopped node.
// Bound to the parser that it is made with.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {  // NOLINT(readability-identifier-naming): CLI11's own name
class App;
}

namespace waggle::ctl {

class usage_command {
 public:
  explicit usage_command(CLI::App& app);
  bool parsed() const;
  /// It reads a data directory, and asks no node.
  bool recounts() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  CLI::App* command_ = nullptr;
  usage_options options_;
  std::string from_, to_;
  bool reports_ = false;
};

}  // namespace waggle::ctl
