#pragma once
// `wagglectl tenant project|reconcile`. Bound to the parser that it is made with.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class tenant_billing_commands {
 public:
  /// `tenant`: the command of which these are parts.
  explicit tenant_billing_commands(CLI::App& tenant);
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  http_request request() const;

  CLI::App *project_, *reconcile_;
  std::string tenant_, project_id_;
  bool clear_ = false, graph_ = false;
};

}  // namespace waggle::ctl
