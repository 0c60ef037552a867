#pragma once
// A deleted collection that can still be restored (ADR 0140). Its keys and files stay where they were; only its record
// has left the catalog. Bytes: docs/internals/formats/records.md. The readers block.
#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/apply/fwd.hpp"

namespace waggle {

/// Of one tenant. All replicas must purge alike, so this number never changes.
inline constexpr std::size_t deleted_collections_max = 100;

struct deleted_collection {
  collection_record record;
  std::uint64_t position = 0;  ///< of the tenant's ledger; unlike the times, it orders deletions across leaders
  std::int64_t deleted_ms = 0, purge_ms = 0;
  std::uint64_t points = 0, bytes = 0;  ///< that a restore bills
};

std::string deleted_collection_key(const tenant_id& owner, collection_id id);
std::string encode_deleted_collection(const deleted_collection& one);
result<deleted_collection> decode_deleted_collection(std::string_view bytes);

/// `id` 0: any of that name.
failure no_deleted_collection(const std::string& name, collection_id id);

/// In the order of their deletion.
result<std::vector<deleted_collection>> deleted_collections_of(const write_overlay& store, const tenant_id& owner);
result<std::optional<deleted_collection>> find_deleted_collection(const write_overlay& store, const tenant_id& owner,
                                                                  collection_id id);

}  // namespace waggle
