#pragma once
// Listing, restoring and purging deleted collections (ADR 0140).
#include <vector>

#include "actors/operations/context.hpp"
#include "storage/apply/deleted_collection.hpp"

namespace waggle::ops {

/// How long a collection that is deleted now can be restored; 0: not at all.
std::uint64_t restorable_ms(const context& c);

/// Deletes the archived snapshots from the shards of a distributed collection, which its deletion does not reach.
/// Returns the condition for that deletion: `archived` itself for any other collection. Adds to `freed`.
reply<precondition_op> drop_archived_snapshots(context& c, std::string name, precondition_op archived,
                                               std::uint64_t& freed);

/// Those whose names the caller may use, the last deleted first.
reply<std::vector<deleted_collection>> list_deleted_collections(context& c);

/// `id` 0: the last that was deleted under `name`. An empty `new_name` keeps that.
reply<write_outcome> restore_collection(context& c, std::string name, collection_id id, std::string new_name);

/// `id` 0: all that were deleted under `name`. Returns their number.
reply<std::size_t> purge_collections(context& c, std::string name, collection_id id);

}  // namespace waggle::ops
