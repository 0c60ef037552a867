#pragma once
// Keeps this node's replicas ready to lead (ADR 0065). It polls each leader for shards whose files have changed,
// fetches the files, and loads what the leader has loaded. A poll also tells the leader which groups are warm here.
// Owned by the node; the public members are for any thread.
#include <map>
#include <mutex>
#include <set>

#include "actors/client/tenant_grants.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/task_group.hpp"
#include "metrics/metrics.hpp"

namespace waggle {

class segment_fetch;
struct shard_replica;

class warm_replicas {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  struct parts {
    node_services& node;
    const group_set& groups;
    peer_rpc& rpc;
    const tenant_grants& grants;
    tenant_directory_actor directory;
    metric_registry& metrics;
    std::uint64_t bytes_per_second;
    std::int64_t handover_wait_us;
  };
  explicit warm_replicas(parts with);

  void start();
  /// Blocks until a transfer's running step has ended.
  void stop();
  /// A snapshot transfer has replaced a group's state and deleted its files.
  void rescan() { ++rescans_; }
  /// The peer call `segments`.
  reply<std::string> answer(std::uint64_t from, std::string request);

  /// Of a group that this node leads: `member` has its files and has loaded what its memory allows.
  /// `only`, unless nil, is the tenant that moves. One without a large shard is warm everywhere.
  bool is_warm(group_id group, std::uint64_t member, const tenant_id& only = tenant_id()) const;
  /// The same, or this handover has been refused for the configured time, or its wait is waived.
  bool may_hand_over(group_id group, std::uint64_t member, const tenant_id& only = tenant_id());
  /// An operator's failover is waiting for this handover.
  bool is_waived(group_id group, std::uint64_t member);
  /// On any node: lets the group's leader hand over to a cold `member` during the next seconds. The call may be lost.
  boost::asio::awaitable<void> waive_wait(group_id group, std::uint64_t member);
  /// Returns when `member` is warm, or after `limit` or the configured time.
  boost::asio::awaitable<void> await_warm(group_id group, std::uint64_t member, wait_time limit);

 private:
  /// What this node knows of one leader.
  struct feed {
    std::map<group_id, std::uint64_t> terms;  ///< of the groups that it leads and this node follows
    std::uint64_t epoch = 0, cursor = 0;
    std::set<group_id> loading;
    bool polling = false, answered = false;
  };
  struct pending_fetch {
    std::uint64_t changes = 0;
    std::int64_t due_us = 0;
    int failures = 0, postponed = 0;
    bool lacks_disk = false;  ///< then it is not loaded unasked, because its own files would fill the disk
  };
  /// A follower's last poll.
  struct report {
    std::uint64_t cursor = 0;
    std::int64_t at_us = 0;
    std::set<group_id> warm;
  };
  struct refused_handover {
    std::int64_t first_us = 0, last_us = 0;
  };

  task_group::task watch();
  void start_polls();
  task_group::task poll(std::uint64_t leader);
  std::string poll_request(const feed& of) const;
  result<std::string> answer_poll(std::uint64_t from, std::string_view request);
  result<std::string> answer_waiver(std::string_view request);
  /// Returns the tenants that are loaded both here and on the leader.
  std::set<tenant_id> take_poll_reply(feed& of, std::string_view body);
  bool awaits_files(const shard_key& collection) const;
  task_group::task fetch_pending();
  /// Fails like `segment_fetch::step`. A store that is behind the leader's offer gets `lag` to catch up.
  reply<void> fetch(shard_key key, wait_time lag);
  reply<std::string> step(tenant_id owner, std::shared_ptr<segment_fetch> transfer, result<std::string> body);
  task_group::task load(std::map<shard_key, std::uint64_t> collections);
  boost::asio::awaitable<ec> open(tenant_context who, std::string name);
  shard_replica replica_of(const tenant_context& who, const shard_key& key) const;
  std::int64_t steady_us() const { return with_.node.time.steady_us(); }

  const parts with_;
  segment_registry& registry_;
  counter_cell &received_bytes_, &failures_;
  gauge_cell& cold_shards_;
  task_group tasks_{with_.node.rt, "warm_replicas"};
  std::atomic<std::uint64_t> rescans_{0};
  std::atomic<bool> stopping_{false};

  // Only the tasks use these.
  std::map<std::uint64_t, feed> feeds_;
  std::map<shard_key, pending_fetch> pending_;
  std::map<shard_key, std::int64_t> load_again_us_;
  std::uint64_t homes_ = 0;
  bool loading_ = false;

  mutable std::mutex lock_;
  std::map<std::uint64_t, report> reports_;
  std::map<std::pair<group_id, tenant_id>, refused_handover> refused_;
  std::map<std::pair<group_id, std::uint64_t>, std::int64_t> waived_until_us_;
  async_event reported_;
};

}  // namespace waggle
