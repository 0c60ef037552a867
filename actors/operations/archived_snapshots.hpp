#pragma once
// Snapshots outlive their collection: they are archived when it is deleted, and found by its name afterwards.
#include "actors/client/snapshot_archive.hpp"
#include "actors/operations/context.hpp"

namespace waggle::ops {

/// Archives the snapshots of a collection that the caller may delete. Returns the condition for deleting it.
reply<precondition_op> archive_snapshots(context& c, std::string name);

/// Those of the deleted collections that had this name. The collection need not exist.
reply<std::vector<archived_snapshot>> archived_snapshots(context& c, std::string name);
reply<std::optional<archived_snapshot>> find_archived_snapshot(context& c, std::string name, std::string id);

struct snapshot_list {
  std::string collection;
  std::vector<snapshot_record> snapshots;  ///< oldest first
  std::vector<std::string> incomplete;     ///< ids that only some shards of a distributed collection have
};
/// The collection's own and the archived ones. COLLECTION_NOT_FOUND only if it does not exist and has left none.
reply<snapshot_list> all_snapshots(context& c, std::string name);

}  // namespace waggle::ops
