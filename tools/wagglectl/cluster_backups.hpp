#pragma once
// `wagglectl cluster backup` and `wagglectl cluster restore`: backups of the whole cluster (docs/operations/disaster-recovery.md). Bound to the parser
// that it is made with.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class cluster_backup_commands {
 public:
  explicit cluster_backup_commands(CLI::App& app);
  /// One of them was given.
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  outcome<exit_code> list(command_context& context) const;
  outcome<exit_code> show(command_context& context) const;
  outcome<exit_code> remove(command_context& context) const;
  /// Begins a job, and waits for its end unless nobody wants to.
  outcome<exit_code> work(command_context& context, const std::string& target) const;
  outcome<exit_code> name_missing(command_context& context, const std::string& backup) const;
  std::string target(const char* act = "") const;

  CLI::App *create_, *list_, *show_, *verify_, *delete_, *cancel_, *restore_;
  std::string id_;
  bool no_wait_ = false;
};

}  // namespace waggle::ctl
