#pragma once
// Replaces a member's damaged store by snapshots of all its groups (ADR 0090). It runs before the node opens its store
// or hears its peers, so the node neither votes nor acknowledges anything meanwhile. One coroutine.
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <utility>
#include <vector>

#include "actors/cluster/state_copy.hpp"
#include "cluster/control/store_replacement.hpp"
#include "storage/apply/annex.hpp"

namespace waggle {

class store_rebuild {
 public:
  struct parts {
    runtime& rt;
    peer_rpc& rpc;
    std::vector<std::uint64_t> peers;
    state_copy& snapshots;
    const task_group& tasks;
    std::filesystem::path node_directory;
    group_hash hashed_groups;
    std::chrono::milliseconds patience;  ///< for a group to elect a leader
  };
  explicit store_rebuild(parts with) : with_(std::move(with)) {}

  /// Leaves the snapshots beside the store, for `replace_store`. Fails if a group cannot commit without this node.
  boost::asio::awaitable<result<std::vector<fetched_group>>> fetch_all();

 private:
  struct barrier {
    std::uint64_t leader = 0, index = 0;
  };
  boost::asio::awaitable<result<barrier>> commit_barrier(group_id group);
  boost::asio::awaitable<result<fetched_group>> fetch(group_id group);

  const parts with_;
};

}  // namespace waggle
