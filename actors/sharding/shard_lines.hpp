#pragma once
// Lines to shards for synchronous code. A request's reads run in fibers, which are suspended while shards answer (ADR 0064); a background
// job that reads pinned shards blocks its own thread. Owned by the node; any thread.
#include <algorithm>
#include <list>
#include <mutex>

#include "actors/runtime/fiber_pool.hpp"
#include "actors/sharding/shard_calls.hpp"

namespace waggle {

class shard_lines {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  shard_lines(runtime& rt, shard_calls& calls) : rt_(rt), calls_(calls) {}

  /// As `spread_access` says.
  std::shared_ptr<const shard_line> line_to(call_context& scope, const collection_record& of);
  reply<void> run_waiting(call_context& scope, const std::function<void()>& work) { return run_as(scope.who().tenant(), scope, work); }
  /// The same, with the CPU time and among the fibers of `charged`.
  reply<void> run_as(tenant_id charged, call_context& scope, const std::function<void()>& work);
  /// As `shard_pinner` says.
  result<std::shared_ptr<const shard_line>> pin(const collection_record& of);
  /// Once a second: pins of lines that live are renewed, the others let go.
  boost::asio::awaitable<void> tend_pins();
  /// After the calls have stopped. Not from a worker.
  void stop() { fibers_.stop(); }

 private:
  class request_line;
  class pinned_line;
  using replies = std::vector<result<shard_reply>>;
  /// Runs it on a worker, and suspends the calling fiber or blocks the calling thread.
  replies wait_for(std::function<boost::asio::awaitable<replies>()> asking, std::size_t count);

  struct held_pins {
    std::weak_ptr<const shard_line> line;
    std::vector<std::pair<std::uint64_t, shard_call>> at_nodes;
    std::int64_t renewed_us = 0;
  };
  /// These bound connections and memory: a read has up to eight calls in flight, and holds their answers.
  static constexpr std::size_t reads_max = 512, reads_of_tenant_max = 8;

  runtime& rt_;
  shard_calls& calls_;
  std::mutex lock_;
  std::list<held_pins> pins_;
  fiber_pool fibers_{rt_, std::clamp<std::size_t>(2 * rt_.workers(), 4, 16), reads_max, reads_of_tenant_max};
};

}  // namespace waggle
