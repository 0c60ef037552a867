#pragma once
// The segment files of a collection that is gone, or spread over groups. Any thread.
#include "actors/protocol/services.hpp"

namespace waggle {

/// Deletes them on the blocking pool. Ids are never used again, and what is spread never comes back, so nothing else can live there.
inline void forget_files(const node_services& node, const collection_record& of) {
  node.rt.submit(work_class::read, of.owner, [directory = shard_directory(node, {of.owner, of.id, shard_id{}}).parent_path()] {
    std::error_code failed;
    std::filesystem::remove_all(directory, failed);
    if (failed) std::filesystem::remove_all(directory, failed);  // a build has taken something away meanwhile
  });
}

}  // namespace waggle
