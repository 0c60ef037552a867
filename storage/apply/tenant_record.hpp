#pragma once
// A tenant's account, and its bytes (docs/internals/formats/records.md). Pure; any thread. Bad bytes: ec::corrupt_data.
#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/apply/bucket_object.hpp"
#include "storage/log/quota_limits.hpp"
#include "storage/model_usage.hpp"

namespace waggle {

/// What a tenant is billed for (contract tenancy.md §9), counted since its first write and never reset.
struct usage_counters {
  std::uint64_t vectors_inserted = 0;
  std::uint64_t vectors_deleted = 0;
  std::uint64_t storage_added = 0;  ///< logical bytes, as the next one
  std::uint64_t storage_freed = 0;
  std::uint64_t search_count = 0;
  std::uint64_t collections_created = 0;
  std::uint64_t collections_deleted = 0;
  std::uint64_t api_requests = 0;
  std::uint64_t cpu_us = 0;
  std::uint64_t bytes_in = 0;   ///< of requests' bodies
  std::uint64_t bytes_out = 0;  ///< of answers'
  model_usage models = {};
  std::uint64_t total_cpu_us = 0;  ///< of all its work, on all nodes
  bool operator==(const usage_counters&) const = default;
};

/// Those that every tenant is told and HiveHub bills by, under the contract's names.
struct billed_counter {
  std::string_view name;
  std::uint64_t usage_counters::* value;
};
inline constexpr std::array<billed_counter, 8> billed_counters = {{
    {"vectors_inserted", &usage_counters::vectors_inserted},
    {"vectors_deleted", &usage_counters::vectors_deleted},
    {"storage_added", &usage_counters::storage_added},
    {"storage_freed", &usage_counters::storage_freed},
    {"search_count", &usage_counters::search_count},
    {"collections_created", &usage_counters::collections_created},
    {"collections_deleted", &usage_counters::collections_deleted},
    {"api_requests", &usage_counters::api_requests},
}};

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
