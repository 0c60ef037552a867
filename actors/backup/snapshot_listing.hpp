#pragma once
// Lists a collection's snapshots for a job that copies them. Blocking; it may wait for other nodes.
#include "actors/protocol/services.hpp"
#include "storage/apply/preconditions.hpp"

namespace waggle {

struct stored_snapshots {
  observed_collection seen;
  std::shared_ptr<const shard_line> line = nullptr;
  std::vector<snapshot_record> snapshots = {};
};

/// None if `name` is an alias or unknown. A snapshot that the list misses fails `seen.unchanged`.
result<stored_snapshots> list_stored_snapshots(const node_services& node, const tenant_context& who,
                                               const std::string& name);

}  // namespace waggle
