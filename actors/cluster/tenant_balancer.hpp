#pragma once
// The tenant moves of a rebalance, on the leader of group 0 (ADR 0072). It lists the tenants once and starts one move
// after the other. It stores nothing: the next leader plans again. Owned by `cluster_controller`; any worker.
#include "actors/client/tenant_roll.hpp"
#include "actors/cluster/tenant_mover.hpp"
#include "cluster/control/tenant_balance.hpp"

namespace waggle {

class tenant_balancer {
 public:
  struct parts {
    runtime& rt;
    const group_set& groups;
    tenant_roll& roll;
    placer& places;
    tenant_mover& mover;
    const clock& time;
  };
  struct progress {
    std::int64_t since_ms = 0;  ///< identifies the rebalance
    std::size_t to_move = 0, moved = 0, failed = 0;
    std::string reason;  ///< why the next move waits, or else why the last one failed
  };
  explicit tenant_balancer(const parts& with) : with_(with) {}

  /// Empty unless groups were added.
  boost::asio::awaitable<result<std::vector<planned_tenant_move>>> plan();
  task_group::task run(task_group tasks);
  progress progress_of(const rebalancing& balance) const;
  /// Group 0 admits no node during a move. This delays the next move, and says whether the node must ask again.
  bool yield_to_join();

 private:
  /// This node leads group 0, and that rebalance is running.
  bool is_running(std::int64_t since_ms) const;
  bool may_begin(const planned_tenant_move& next, bool same_groups);
  task_group::task move_all(const task_group& tasks, progress done);
  void publish(const progress& done);

  const parts with_;
  mutable std::mutex lock_;
  progress progress_;
  std::atomic<std::int64_t> moves_wait_until_us_{0}, joins_wait_until_us_{0};
};

}  // namespace waggle
