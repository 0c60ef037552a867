#pragma once
// A tenant's account, and its bytes (docs/internals/formats/records.md). Pure; any thread. Bad bytes: ec::corrupt_data.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/apply/bucket_object.hpp"
#include "storage/apply/usage_counters.hpp"
#include "storage/log/quota_limits.hpp"

namespace waggle {

struct graph_size {
  std::uint64_t nodes = 0, relationships = 0, bytes = 0;
  bool operator==(const graph_size&) const = default;
};

/// A place in a tenant's ledger, and all that was counted up to it.
struct usage_mark {
  std::uint64_t position = 0;  ///< entries that changed a counter
  std::int64_t time_ms = 0;
  usage_counters total;
  std::uint64_t collections = 0;
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;
  graph_size graph = {};  ///< it counts in `bytes`, but in neither `collections` nor `points`
  bool has_data() const { return collections > 0 || graph.bytes > 0; }
};

std::string encode_mark(const usage_mark& mark);
result<usage_mark> decode_mark(std::string_view bytes);

/// What quotas limit of points.
struct holding {
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;  ///< logical
  holding operator+(const holding& more) const { return {points + more.points, bytes + more.bytes}; }
  /// By how much it has more of each.
  holding beyond(const holding& other) const {
    return {points - std::min(points, other.points), bytes - std::min(bytes, other.bytes)};
  }
  bool operator==(const holding&) const = default;
};

/// A tenant's account: what it holds, what it may hold, what it used.
struct tenant_record {
  collection_id last_collection;
  usage_mark now;
  std::uint32_t month = 0;  ///< of `month_requests`, UTC: 202611
  std::uint64_t month_requests = 0;
  quota_limits limits;  ///< HiveHub's last word that a write came with
  usage_mark reported;
  std::optional<usage_mark> reporting;  ///< a report that ends here is on its way
  bool expires = false;                 ///< some point of it has, or had, an end
  std::uint64_t backup_bytes = 0;       ///< of `now.bytes`: files of its backups
  std::uint64_t annexes = 0;           ///< a bit for each group in which it has, or had, a shard of a spread collection
  holding leased;                      ///< to these shards, and not used yet
  std::uint64_t graph_stamp = 0;       ///< names the state of its graph; 0: nothing was written
  std::vector<bucket_object> objects;  ///< they outlive an erasure, until they are deleted
  bool in_current_format = false;      ///< as the last entry that advanced `now.position`
};
std::string encode_tenant(const tenant_record& record);
/// A record of version 1 knows `last_collection` and `now.collections` only: `complete` is false.
struct decoded_tenant {
  tenant_record record;
  bool complete = true;
};
result<decoded_tenant> decode_tenant(std::string_view bytes);

}  // namespace waggle
