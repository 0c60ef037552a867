#pragma once
// What the bridge needs for collections that are spread over groups (ADR 0046); actors/sharding has it. Coroutines; any worker's.
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/apply/fwd.hpp"

namespace waggle {

class call_context;
class shard_line;
struct write_command;

class spread_access {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  /// With the request's deadline and consistency; good while that lives.
  virtual std::shared_ptr<const shard_line> line_to(call_context& scope, const collection_record& of) = 0;
  /// Runs `work`, which uses such lines, in a fiber (see `fiber_pool::await` for its rules). It stops at the deadline.
  virtual reply<void> run_waiting(call_context& scope, const std::function<void()>& work) = 0;
  /// Atomic for each shard. The items of one that refuses have its code; the outcome has it when all do, or when there are no items.
  /// NO_QUORUM: any part may have happened.
  virtual reply<write_outcome> write(call_context& scope, const collection_record& to, std::shared_ptr<write_command> command) = 0;
  virtual reply<bool> flush(call_context& scope, const collection_record& of) = 0;
  /// The tenant's shards give back what they were promised and have not used. NO_QUORUM: one does not answer in time.
  virtual reply<void> recall(tenant_id owner, std::int64_t until_us) = 0;
  /// A new collection is spread now if it is to be, and shards hear of a changed one. What fails is done later.
  virtual boost::asio::awaitable<void> made(call_context& scope, const collection_record& record) = 0;
  virtual boost::asio::awaitable<void> changed(call_context& scope, const collection_record& record) = 0;

 protected:
  ~spread_access() = default;
};

}  // namespace waggle
