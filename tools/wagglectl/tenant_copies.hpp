#pragma once
// `wagglectl tenant clone|transfer|export` (contract tenancy.md §8). Bound to the parser that it is made with.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class tenant_copy_commands {
 public:
  /// `tenant`: the command of which these are parts.
  explicit tenant_copy_commands(CLI::App& tenant);
  /// One of them was given.
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  std::string request(bool dry_run) const;

  CLI::App *clone_, *transfer_, *export_;
  std::string from_, to_, format_, name_, directory_;
  bool dry_run_ = false, overwrite_ = false;
};

}  // namespace waggle::ctl
