#pragma once
// Which delete records of a shard's change index may go (ADR 0070). Blocking; any thread.
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/apply/collection_store.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/types.hpp"

namespace waggle {

struct trim_changes_op;

inline constexpr std::uint32_t change_trim_protocol = 12;

/// Delete records up to here may be missing; all later ones are there. 0: none was dropped.
result<seq_no> trimmed_through(const collection_store& store, const tenant_keyspace& keys, collection_id collection,
                               shard_id shard);

/// Shard 0 of the collection, if `key` is a key of the family `points` or a prefix that names one.
std::optional<shard_key> collection_of_key(std::string_view key);
/// The shard, if `key` is where the keys of its points begin.
std::optional<shard_key> shard_with_points_at(std::string_view key);

/// Operations of bounded cost, each for an entry of its own. They stay valid whatever is written meanwhile. None if
/// there is little to drop.
result<std::vector<trim_changes_op>> plan_change_trim(const kv_store& kv, const shard_key& shard);

}  // namespace waggle
