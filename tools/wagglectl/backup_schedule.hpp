#pragma once
// `wagglectl backup schedule`: shows when a user's backups are made by themselves, sets it, or ends it. Bound to the parser that it is made with.
#include <string>
#include <vector>

#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class backup_schedule_command {
 public:
  explicit backup_schedule_command(CLI::App& backup);
  bool parsed() const;
  /// `user`: whose, for operators; "" = one's own.
  outcome<exit_code> run(command_context& context, const std::string& user) const;

 private:
  std::string request(const std::string& user) const;

  CLI::App* command_;
  std::string daily_at_, format_;
  std::vector<std::string> collections_;
  std::uint64_t every_hours_ = 0, full_every_ = 0, keep_ = 0;
  bool incremental_ = false, off_ = false, clear_ = false;
};

}  // namespace waggle::ctl
