#pragma once
// Operators' commands and queries about where replicas are. A command writes the wanted placement into group 0, and the controllers bring
// it about. Nodes without a part in a group are told who leads it. Owned by `cluster_controller`; any worker.
#include <atomic>

#include "actors/cluster/membership.hpp"
#include "actors/cluster/move_book.hpp"
#include "actors/runtime/task_group.hpp"
#include "cluster/control/cluster_view.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

/// The last change to the place of a group.
struct shard_move {
  group_id group;
  group_placement placed;
  bool running = false;
  std::uint64_t entries_done = 0, entries_total = 0;  ///< of the log, on the slowest new replica
};

class placer {
 public:
  struct parts {
    membership& members;
    node_records& records;
    const placement_book& placements;
    const move_book& tenants;  ///< while one crosses, replicas stay where its move wants them
    const clock& time;
    std::int64_t replace_after_us;  ///< a node that is silent for so long has its replicas rebuilt elsewhere
  };
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  explicit placer(parts with) : with_(with) {}

  cluster_view view() const;
  /// Published by the controller, so that `plan` agrees with it.
  void set_led_since(std::int64_t steady_us) { led_since_us_ = steady_us; }
  task_group::task tell_others(task_group tasks);

  /// It does not vote yet in a group that it got when it joined.
  bool is_joining(std::uint64_t member) const;
  // Published by the tenant balancer; see `cluster_view`.
  void keep_replicas(bool on) { keeps_replicas_ = on; }
  void tenants_balanced(std::int64_t rebalance_ms) { tenants_balanced_ms_ = rebalance_ms; }

  // Where group 0 is led:
  /// Raises the number of groups to `count`, and waits a few seconds for their leaders. CONFLICT.
  reply<void> add_groups(std::uint32_t count);
  std::vector<replica_move> plan(bool evenly) const { return plan_placement(view(), evenly, led_since_us_); }
  /// Makes it so from now on, or stops and goes on with it.
  reply<rebalancing> rebalance();
  reply<rebalancing> pause(bool paused);
  std::optional<rebalancing> balance() const { return with_.placements.balance(); }
  /// The group gets a replica on node `to`, which shall lead it, instead of the one on `from`; 0: the leader's. NODE_NOT_FOUND, CONFLICT.
  reply<void> move(group_id group, std::uint64_t to, std::uint64_t from);
  /// Whoever is let lead group 0 from now on, no earlier wish stands against it.
  reply<void> forget_leader_of_control();
  /// Takes the node's replicas out of every group, but group 0. NOT_READY: the others do not have all of it yet; it goes on.
  reply<void> take_out(std::uint64_t member);
  /// Back to where it was. CONFLICT: it is done.
  reply<void> cancel(group_id group);
  std::vector<shard_move> moves() const;
  /// Groups with a replica on a node that another node could have instead.
  std::vector<group_id> to_leave(std::uint64_t member) const;
  /// Nobody else has a replica of some group that can be reached.
  bool has_last_replica(std::uint64_t member) const;

 private:
  const group_set& groups() const { return with_.members.groups(); }
  std::uint64_t self() const { return with_.members.lines().self(); }
  /// It has a replica, by what is known.
  bool may_have(const group_set::group& group, std::uint64_t member) const;
  reply<void> write(put_record_op record) { return with_.records.write({std::move(record)}, false); }

  const parts with_;
  std::atomic<bool> keeps_replicas_{false};
  std::atomic<std::int64_t> tenants_balanced_ms_{0};
  std::atomic<std::int64_t> led_since_us_{0};  ///< group 0; 0: another node does
};

}  // namespace waggle
