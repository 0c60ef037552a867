#pragma once
// The kinds of quota, and why one refuses a write. Pure values; any thread.
#include <cstdint>

namespace waggle {

enum class quota_type : std::uint8_t {
  collection_count,
  vector_count,
  storage,
  requests_per_month,
  node_count,
  relationship_count,
  graph_storage
};
/// Why a tenant may not have more.
struct quota_refusal {
  quota_type type = quota_type::storage;
  std::uint64_t limit = 0;
  std::uint64_t used = 0;
  std::uint64_t requested = 0;  ///< growth
  std::uint64_t bytes_limit = 0;
  std::uint64_t bytes_used = 0;
  std::uint64_t bytes_requested = 0;
  std::int64_t resets_at_ms = 0;     ///< 0: not by itself
  bool entitlement_expired = false;  ///< HiveHub's word is too old
  bool leased = false;               ///< there is room, but it is promised to shards, which can give it back
};

}  // namespace waggle
