#pragma once
// `wagglectl members`, `shards`, `token create`, `remove`, `failover`, `recover`: the nodes of the cluster (contract cluster.md §6). Bound to the
// parser that it is made with.
#include <cstdint>
#include <string>

#include "tools/wagglectl/archive_commands.hpp"
#include "tools/wagglectl/cluster_backups.hpp"
#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

class cluster_commands {
 public:
  explicit cluster_commands(CLI::App& app);
  /// One of them was given.
  bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  outcome<exit_code> members(command_context& context) const;
  outcome<exit_code> shards(command_context& context) const;
  outcome<exit_code> create_token(command_context& context) const;
  outcome<exit_code> remove(command_context& context) const;
  outcome<exit_code> failover(command_context& context) const;
  outcome<exit_code> recover(command_context& context) const;

  archive_commands archive_;
  cluster_backup_commands backups_;
  CLI::App* members_;
  CLI::App* shards_;
  CLI::App* token_;
  CLI::App* remove_;
  CLI::App* failover_;
  CLI::App* recover_;
  std::uint64_t ttl_seconds_ = 3600;
  bool force_ = false;
  std::string node_, tenant_;
  std::string data_dir_;
};

}  // namespace waggle::ctl
