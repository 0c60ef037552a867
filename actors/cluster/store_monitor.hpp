#pragma once
// Restarts a member whose store is damaged, so that it is rebuilt, once every group can do without the node (ADR 0090).
// It also keeps the addresses that a rebuild needs outside of the store. Owned by the node; any thread.
#include <boost/asio/awaitable.hpp>
#include <filesystem>
#include <functional>
#include <utility>

#include "actors/protocol/groups.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/task_group.hpp"
#include "cluster/control/member_book.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

class store_monitor {
 public:
  struct parts {
    runtime& rt;
    kv_store& kv;
    const group_set& groups;
    const member_book& members;
    peer_rpc& rpc;
    std::filesystem::path node_directory;
    bool rebuild_failed;  ///< at this start
    std::function<void()> restart;
  };
  explicit store_monitor(parts with) : with_(std::move(with)) {}

  void start();
  void stop() { tasks_.cancel(); }

 private:
  task_group::task save_peers();
  task_group::task restart_when_damaged();
  boost::asio::awaitable<bool> others_have_quorum();

  const parts with_;
  task_group tasks_{with_.rt, "store_monitor"};
};

}  // namespace waggle
