#pragma once
// `wagglectl tenancy`: how tenants lie on the disk. `convert` and `encrypt` work on the directory of a stopped node, `rotate-key` asks one that
// runs. Bound to the parser that it is made with.
#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class tenancy_commands {
 public:
  explicit tenancy_commands(CLI::App& app);
  /// One of them was given.
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  /// Exit codes as run_tenancy_convert.
  outcome<exit_code> encrypt(command_context& context) const;
  outcome<exit_code> rotate_key(command_context& context) const;

  CLI::App* convert_;
  CLI::App* encrypt_;
  CLI::App* rotate_key_;
  CLI::App* decrypt_;
  std::string file_;
  convert_options options_;
};

}  // namespace waggle::ctl
