#pragma once
// The points of a document, and the queue of staged chunks, which is the end of a shard's expiry index (ADR 0113).
// Any thread that may read the disk.
#include <functional>
#include <string_view>

#include "storage/apply/collection_store.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/stable_hash.hpp"

namespace waggle {

/// Whether `id` is `<document>#<digits>`.
inline bool is_chunk_of(std::string_view document, std::string_view id) {
  return id.size() > document.size() + 1 && id.starts_with(document) && id[document.size()] == '#' &&
         id.find_first_not_of("0123456789", document.size() + 1) == std::string_view::npos;
}

/// Summed over all stored points of a document, it changes with every write to them.
inline void add_version(std::uint64_t& versions, seq_no version) { versions += finish_hash(version.value); }

/// Whether a stored point has expired for good.
bool record_has_lapsed(std::string_view bytes, std::int64_t now_ms);

/// The ids of a shard's chunks at one `chunk_stage`, the oldest first, until `visit` returns false.
result<void> visit_staged(const collection_store& store, const tenant_keyspace& keys, collection_id collection,
                          shard_id shard, std::int64_t stage, const std::function<bool(std::string_view id)>& visit);
/// At all stages.
result<std::uint64_t> count_staged(const collection_store& store, const tenant_keyspace& keys, collection_id collection,
                                   shard_id shard);

}  // namespace waggle
