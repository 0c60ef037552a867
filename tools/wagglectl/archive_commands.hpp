#pragma once
// `wagglectl archive`: the continuous archive (docs/operations/disaster-recovery.md). Bound to the parser that it is
// made with.
#include <string>

#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/doctor.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class archive_commands {
 public:
  explicit archive_commands(CLI::App& app);
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  outcome<exit_code> restore(command_context& context) const;
  outcome<exit_code> claim(command_context& context) const;
  outcome<exit_code> save_audit(command_context& context) const;

  CLI::App *status_, *restore_, *claim_, *audit_;
  std::string at_, tenant_, from_, to_;
  bool no_wait_ = false;
};

/// Of `GET /cluster/archive`. `has_backups`: cluster backups are scheduled.
finding judge_archive(json_value status, bool has_backups);

}  // namespace waggle::ctl
