#pragma once
// Returns the disk space of deleted data: trims change indexes, truncates the Raft logs that still hold the data, and
// compacts the store (ADR 0070). Every node runs one, for its own disk. Owned by the node; any thread.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <mutex>
#include <string>
#include <vector>

#include "actors/client/ledger.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/task_group.hpp"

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

  disk_reclaimer(node_services& node, ledger& entries) : node_(node), entries_(entries) {}

  void start();
  void stop();
  /// Begins a compaction of the whole store, unless one is running.
  report compact_all();
  report status() const;

 private:
  boost::asio::awaitable<void> run();
  boost::asio::awaitable<void> collect();
  boost::asio::awaitable<void> trim_changes(shard_key shard);
  boost::asio::awaitable<void> truncate_log(group_id id);
  boost::asio::awaitable<void> commit_nothing(group_id id);
  boost::asio::awaitable<void> compact(bool everything);
  /// The groups whose logs may hold a noticeable part of the garbage.
  std::vector<group_id> logs_to_truncate(bool everything) const;

  node_services& node_;
  ledger& entries_;
  std::vector<kv_garbage> garbage_;  ///< only `run` uses it, and the next
  std::int64_t next_round_us_ = 0;
  std::atomic<bool> stopping_{false};
  mutable std::mutex mutex_;
  report report_;
  const task_group tasks_{node_.rt, "disk_reclaim"};
};

}  // namespace waggle
