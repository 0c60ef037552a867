#pragma once
// Brings calls to whoever answers for a shard, this node or another, through elections and handovers. Owned by the node; coroutines on any worker.
#include "actors/runtime/async_semaphore.hpp"
#include "actors/runtime/task_group.hpp"
#include "actors/sharding/shard_host.hpp"
#include "metrics/metrics.hpp"

namespace waggle {

class shard_calls {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  shard_calls(const group_set& groups, peer_rpc& lines, shard_host& here, const task_group& service, metric_registry& metrics);

  /// Eight at a time, each until it is answered; so a write needs a request key. NO_QUORUM when that is not so by `until_us` (steady clock), or
  /// nobody has led its group for ten seconds: a write may have happened. After any other failure it has not.
  boost::asio::awaitable<std::vector<result<shard_reply>>> call_all(std::vector<shard_call> calls, std::int64_t until_us);
  /// Once, to that node: where a pin is.
  reply<shard_reply> call_at(std::uint64_t node, const shard_call& call, std::int64_t until_us);
  bool stopping() const { return service_.cancelled(); }

 private:
  reply<shard_reply> call(const shard_call& call, std::int64_t until_us);
  /// 0: there is nobody.
  std::uint64_t whom_to_ask(const shard_call& call, unsigned attempt) const;
  /// Gives up a node that has not led the group for a second, and may stand still.
  reply<shard_reply> call_leader(std::uint64_t node, const shard_call& call, std::int64_t until_us);
  async_semaphore& read_slots(std::uint64_t node);

  const group_set& groups_;
  peer_rpc& lines_;
  shard_host& here_;
  const task_group& service_;
  counter_cell &answered_here_, &answered_elsewhere_, &unanswered_;
  std::mutex lock_;
  std::map<std::uint64_t, async_semaphore> read_slots_;
};

/// The first of them.
inline result<void> unless_failed(const std::vector<result<shard_reply>>& replies) {
  for (const auto& one : replies)
    if (!one) return one.error();
  return {};
}

}  // namespace waggle
