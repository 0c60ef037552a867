#pragma once
// Lines to shards for code that blocks, and threads on which it may. Nothing that answers for a shard runs on these, so nodes that wait for each
// other do not wait for ever. Owned by the node; any thread.
#include <deque>
#include <list>
#include <map>
#include <mutex>

#include "actors/runtime/blocking_pool.hpp"
#include "actors/sharding/shard_calls.hpp"

namespace waggle {

class shard_lines {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  shard_lines(runtime& rt, shard_calls& calls) : rt_(rt), calls_(calls) {}

  /// As `spread_access` says.
  std::shared_ptr<const shard_line> line_to(request_scope& scope, const collection_record& of);
  reply<void> run_waiting(request_scope& scope, const std::function<void()>& work);
  /// As `shard_pinner` says.
  result<std::shared_ptr<const shard_line>> pin(const collection_record& of);
  /// Once a second: pins of lines that live are renewed, the others let go.
  boost::asio::awaitable<void> tend_pins();
  /// After the calls have stopped. Not from a worker.
  void stop() { threads_.stop(); }

 private:
  class request_line;
  class pinned_line;
  using replies = std::vector<result<shard_reply>>;
  /// Runs it on a worker, and blocks.
  replies wait_for(std::function<boost::asio::awaitable<replies>()> asking, std::size_t count);

  /// A tenant has some of the threads at most; its other requests wait here, in their order.
  struct turns {
    struct of_tenant {
      std::size_t running = 0;
      std::deque<std::shared_ptr<answers<bool>>> waiting;
    };
    std::mutex lock;
    std::map<tenant_id, of_tenant> tenants;
    void leave(const tenant_id& tenant);
  };
  struct held_pins {
    std::weak_ptr<const shard_line> line;
    std::vector<std::pair<std::uint64_t, shard_call>> at_nodes;
    std::int64_t renewed_us = 0;
  };
  static constexpr std::size_t threads = 32, threads_of_tenant_max = 8, queue_max = 10'000;

  runtime& rt_;
  shard_calls& calls_;
  const std::shared_ptr<turns> turns_ = std::make_shared<turns>();  ///< coroutines that a stop has cut off leave it when this is gone
  std::mutex lock_;
  std::list<held_pins> pins_;
  blocking_pool threads_{"gather", threads, queue_max};
};

}  // namespace waggle
