#pragma once
// `wagglectl collections fork`.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class fork_command {
 public:
  /// The parser keeps references into this.
  explicit fork_command(CLI::App& collections);
  fork_command(const fork_command&) = delete;
  fork_command& operator=(const fork_command&) = delete;

  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  CLI::App* command_;
  std::string source_, new_name_;
};

}  // namespace waggle::ctl
