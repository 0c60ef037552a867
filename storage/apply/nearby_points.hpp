#pragma once
// Reads points whose ids lie close together in one pass that bypasses the block cache. Blocking; any thread.
#include <map>
#include <string>
#include <vector>

#include "storage/apply/fwd.hpp"
#include "storage/apply/keyspace.hpp"

namespace waggle {

/// By id.
using encoded_points = std::map<std::string, std::string>;

/// At most about 4 MiB. It gives up on ids that are few, unsorted or far apart, so look up those that it lacks.
result<encoded_points> read_nearby_points(const write_overlay& store, const tenant_keyspace& keys,
                                          collection_id collection, shard_id shard,
                                          const std::vector<std::string>& ids);

}  // namespace waggle
