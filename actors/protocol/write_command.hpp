#pragma once
// A write on its way to a collection. A plain value; any thread.
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

/// A write as a front end asks for it: operations on one collection, not yet bound to ids, shards or the log.
struct write_command {
  std::vector<operation> ops;
  std::string request_key;          ///< the client's idempotency key; "" = none
  std::uint64_t fingerprint = 0;    ///< hash of the client's request
  std::uint32_t source_shards = 1;  ///< for copy_points_op: shards of the collection that the points come from
  /// The items were found by a filter, so a retry finds others: the request is remembered even if it found none, and
  /// the outcome lists its items with their ids, by shard.
  bool by_filter = false;
  quota_limits limits;           ///< the tenant's
  bool large = false;            ///< its log entry is encoded off the workers
  std::int64_t deadline_us = 0;  ///< steady clock, 0 = none: a wait for memory ends before it
  /// Called by the collection's actor once no later write can overtake this one. Not called for every write that fails.
  std::function<void()> on_proposed = nullptr;
  bool replay_only = false;  ///< only fetches the outcome of `request_key`; `ops` order its items, and are not logged
  embedded_sizes embedded = {};       ///< metered when the write is applied
  bool in_all_shards = false;         ///< `by_filter`, in a distributed collection: also in the shards without items
  std::uint64_t replaced_chunks = 0;  ///< that its texts have now; the collection counts them on a shared node
  collection_id planned_for = {};     ///< NOT_READY if another collection has the name by now; 0: any will do
};

/// For a write that has not been proposed.
inline failure collection_was_replaced() {
  failure why(ec::not_ready, "The collection was replaced just now; nothing was written. Retry");
  why.retry_after_seconds = 1;
  return why;
}

}  // namespace waggle
