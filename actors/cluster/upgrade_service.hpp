#pragma once
// Finalizes an upgrade, on an operator's request or when its time has come (ADR 0095). Every node runs one, because
// the leader may be of the previous release; conditional writes order them. Owned by the node; any worker's coroutine.
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <future>
#include <string_view>
#include <vector>

#include "actors/runtime/task_group.hpp"
#include "base/clock.hpp"
#include "cluster/control/upgrade_state.hpp"

namespace waggle {

class member_book;
class node_records;
class peer_rpc;
class upgrade_registry;
struct group_status;

struct upgrade_status {
  std::string_view phase;  ///< finalized, pending, or mixed while a member runs an earlier release
  std::uint32_t active = 0;
  bool held = false;
  std::int64_t due_ms = 0;  ///< of the automatic finalization; 0: none is scheduled
  std::vector<std::uint64_t> older_nodes;
};

class upgrade_service {
 public:
  using reply = boost::asio::awaitable<result<void>>;
  struct parts {
    runtime& rt;
    const clock& time;
    upgrade_registry& registry;
    node_records& records;
    const group_status& control_group;
    const member_book& members;
    peer_rpc* peers;       ///< null on a single node
    std::int64_t wait_ms;  ///< until the automatic finalization; 0: never
  };

  explicit upgrade_service(parts with);
  /// Waits briefly for the record, so that a new cluster has one before a node joins it. Not on a worker.
  void start();
  void stop() const { tasks_.cancel(); }

  upgrade_status status() const;
  /// CONFLICT unless every member answers, and supports this node's version.
  reply finalize();
  /// A hold lasts until it is released or an upgrade is finalized. Releasing it restarts the wait.
  reply hold(bool held);

 private:
  /// All but removed members and this node.
  std::vector<std::uint64_t> peers_below(std::uint32_t version) const;
  upgrade_state reconciled(const upgrade_state& state) const;
  bool is_due(const upgrade_state& state) const;
  reply update(std::function<void(upgrade_state&)> change, bool even_if_unchanged);
  reply confirm_members();
  reply finalize_if(bool only_if_due);
  task_group::task first_step(std::promise<void> done);
  task_group::task step();

  const parts with_;
  const std::int64_t started_ms_;
  std::int64_t next_warning_ms_ = 0;
  task_group tasks_;
};

}  // namespace waggle
