#pragma once
// The node's control plane (ADR 0063). A supervised actor owns the `controller_core`, feeds it events and runs its
// effects as tasks. Operators' commands only write records, so they do not depend on the actor. Owned by the node.
#include "actors/cluster/tenant_balancer.hpp"
#include "actors/runtime/supervised.hpp"

namespace waggle {

class cluster_controller {
 public:
  struct parts {
    membership::parts node;
    move_witness::parts moves;
    ledger& entries;
    tenant_roll& roll;
    metric_registry& metrics;
    std::int64_t replace_after_us;
    /// Deletes this node's data of a group in which it has no part.
    std::function<boost::asio::awaitable<void>(group_id)> drop;
  };
  explicit cluster_controller(const parts& with);

  void start();
  /// Before `stop`: blocks while jobs run on this node, and suspends them after `limit`. Not on a worker.
  void finish_jobs(wait_time limit);
  /// Hands over the groups that this node leads; blocks for a second at most.
  void stop();

  membership members;
  placer places;
  move_witness witness;
  tenant_mover mover;
  tenant_balancer balancer;

 private:
  class actor;

  runtime& rt_;
  const decltype(parts::drop) drop_;
  task_group news_;  ///< not the actor's: other nodes route by the news, so it must continue during a restart
  task_group balancing_;
  supervised<cluster_controller_actor> actor_;
};

}  // namespace waggle
