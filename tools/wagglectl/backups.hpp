#pragma once
// `wagglectl backup create|list|show|verify|download|upload|restore|restore-points|consolidate|schedule|drill|delete|jobs|job` (contract backup.md). Bound to the parser that it is made with.
#include <optional>
#include <string>
#include <vector>

#include "tools/wagglectl/backup_schedule.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class backup_commands {
 public:
  explicit backup_commands(CLI::App& app);
  /// One of them was given.
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  outcome<exit_code> create(command_context& context) const;
  outcome<exit_code> list(command_context& context) const;
  outcome<exit_code> show(command_context& context) const;
  outcome<exit_code> verify(command_context& context) const;
  outcome<exit_code> download(command_context& context) const;
  outcome<exit_code> upload(command_context& context) const;
  outcome<exit_code> restore(command_context& context) const;
  outcome<exit_code> consolidate(command_context& context) const;
  outcome<exit_code> restore_points(command_context& context) const;
  outcome<exit_code> drill(command_context& context) const;
  /// `backup`: the one that was named, as the user `into` has it.
  outcome<exit_code> drill(command_context& context, const std::string& into, const std::string& backup) const;
  outcome<exit_code> remove(command_context& context) const;
  outcome<exit_code> jobs(command_context& context) const;
  outcome<exit_code> job(command_context& context) const;

  /// A path below /hub/backups, for the user who was named.
  std::string target(const std::string& rest) const;

  CLI::App *create_, *list_, *show_, *verify_, *download_, *upload_, *restore_, *points_, *consolidate_, *drill_, *remove_, *jobs_, *job_;
  std::optional<backup_schedule_command> schedule_;
  std::string user_, scratch_user_, id_, name_, description_, file_, format_, base_, at_, suffix_, graph_as_;
  std::uint64_t lsn_ = 0;
  std::vector<std::string> collections_, renames_;
  bool overwrite_ = false, incremental_ = false, skip_lost_ = false, no_wait_ = false, cancel_ = false;
};

}  // namespace waggle::ctl
