#pragma once
// Fetches vectors from other replicas when this node's only copy is damaged (ADR 0084), and keeps track of
// quarantined records (ADR 0090). Owned by the node; any thread.
#include <boost/asio/awaitable.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/protocol/groups.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/task_group.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

class vector_repair {
 public:
  /// Its requests are those of the peer call `segments` that begin with this byte.
  static constexpr char call = 'R';

  /// `rpc` is null on a single node.
  vector_repair(runtime& rt, kv_store& kv, const group_set& groups, peer_rpc* rpc)
      : rt_(rt), kv_(kv), groups_(groups), rpc_(rpc) {}

  void start();
  void stop() { tasks_.cancel(); }
  boost::asio::awaitable<result<std::string>> answer(std::string request);

 private:
  task_group::task repair_damaged();
  /// False if some quarantined records need another look.
  boost::asio::awaitable<bool> end_quarantines();
  /// True if the records make a damage report, which those of the history do not.
  boost::asio::awaitable<bool> report(std::string shard, char kind);
  /// The quarantined records of one kind of key, or without a kind the linked files. False if some are still damaged.
  boost::asio::awaitable<bool> repair(std::string shard, std::optional<char> kind);
  /// Removes the keys that it has repaired.
  task_group::task repair_from(std::uint64_t member, std::vector<std::string>& keys, bool quarantined);

  runtime& rt_;
  kv_store& kv_;
  const group_set& groups_;
  peer_rpc* rpc_;
  std::set<std::string> damaged_;                 ///< only the task uses it
  std::set<std::string> logged_history_;          ///< likewise
  std::optional<std::uint64_t> settled_changes_;  ///< of the quarantine marks, when none was left
  task_group tasks_{rt_, "vector_repair"};
};

}  // namespace waggle
