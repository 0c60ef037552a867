#pragma once
// `wagglectl accounts list|settle`. Bound to the parser that it is made with.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class account_commands {
 public:
  explicit account_commands(CLI::App& app);
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  outcome<exit_code> settle(command_context& context) const;

  CLI::App* list_ = nullptr;
  CLI::App* settle_ = nullptr;
  std::string kind_, id_, tenant_;
  bool operator_ = false, remove_ = false;
};

}  // namespace waggle::ctl
