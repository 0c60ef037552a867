#pragma once
// Returns the disk space of deleted data: trims change indexes, has segment files rewritten, truncates the Raft logs
// that still hold the data, and compacts the store (ADR 0070). Every node runs one, for its own disk. Owned by the
// node; any thread.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "actors/client/ledger.hpp"
#include "actors/client/tenant_grants.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/task_group.hpp"
#include "actors/tenancy/segment_purge.hpp"
#include "actors/tenancy/vector_sharing.hpp"

namespace waggle {

class disk_reclaimer {
 public:
  /// The latest compaction that an operator has asked for.
  struct report {
    bool running = false;
    std::uint64_t finished = 0;  ///< since the node started
    std::uint64_t bytes_before = 0, bytes_after = 0;
    std::string error;
  };

  disk_reclaimer(node_services& node, ledger& entries, const tenant_grants& grants, tenant_directory_actor directory,
                 bool store_vectors_once)
      : node_(node),
        entries_(entries),
        grants_(grants),
        purge_(node, entries.groups(), grants, std::move(directory), stopping_),
        sharing_(node, grants, store_vectors_once, stopping_) {}

  void start();
  void stop();
  /// Begins a full compaction, of segment files and the store, unless a requested one is running.
  report compact_all();
  report status() const;

 private:
  struct segment_check {
    std::int64_t due_us = 0;
    int attempts = 0;
  };

  boost::asio::awaitable<void> run();
  boost::asio::awaitable<void> collect();
  boost::asio::awaitable<void> trim_changes(shard_key shard);
  boost::asio::awaitable<void> check_segments();
  /// A loaded shard rewrites its files itself. False if the collection needs no further check.
  boost::asio::awaitable<bool> load_for_rewrite(shard_key collection);
  boost::asio::awaitable<void> truncate_log(group_id id);
  boost::asio::awaitable<void> commit_nothing(group_id id);
  /// Its sizes and its error.
  boost::asio::awaitable<report> compact(bool everything);
  boost::asio::awaitable<void> compact_fully(bool requested);
  /// The groups whose logs may hold a noticeable part of the garbage.
  std::vector<group_id> logs_to_truncate(bool everything) const;

  node_services& node_;
  ledger& entries_;
  const tenant_grants& grants_;
  std::map<shard_key, segment_check> segment_checks_;  ///< by a collection's shard 0; only the tasks use it
  std::vector<kv_garbage> garbage_;                    ///< only `run` uses it, and the next three
  std::set<shard_key> untrimmed_;
  std::int64_t next_round_us_ = 0, next_trim_us_ = 0, fully_compacted_ms_ = 0;
  std::atomic<bool> stopping_{false};
  segment_purge purge_;
  vector_sharing sharing_;
  mutable std::mutex mutex_;
  report report_;
  const task_group tasks_{node_.rt, "disk_reclaim"};
};

}  // namespace waggle
