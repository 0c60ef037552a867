#pragma once
// A tenant's collections, read straight from the store: nobody is woken, nothing is made. For the node's own work only; what
// a client asks for goes through its tenant's actor. Blocking: call from a pool.
#include <optional>
#include <string>
#include <vector>

#include "base/tenant_context.hpp"
#include "storage/apply/collection_store.hpp"

namespace waggle {

struct stored_collection {
  collection_record record;
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;  ///< logical
  std::uint64_t snapshots = 0;
  std::uint64_t last_seqs = 0;  ///< the sum of its shards'; grows with each change
};
/// By name.
result<std::vector<stored_collection>> stored_collections(const kv_store& kv, const tenant_context& owner);
/// COLLECTION_NOT_FOUND.
result<stored_collection> measure_stored(const kv_store& kv, const tenant_context& owner, collection_id id);
result<std::optional<collection_record>> find_stored(const kv_store& kv, const tenant_context& owner, collection_id id);
result<std::optional<collection_record>> find_stored(const kv_store& kv, const tenant_context& owner, std::string_view name);

}  // namespace waggle
