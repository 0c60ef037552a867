#pragma once
// Verifies the segment files of a tenant's shards, loaded or not, and loads none (ADR 0091). Blocking; any thread.
#include <set>
#include <string>
#include <vector>

#include "actors/protocol/services.hpp"
#include "base/tenant_context.hpp"
#include "storage/kv/store_scrub.hpp"

namespace waggle {

/// Those with a directory, the internal owners of distributed shards included.
std::set<tenant_id> tenants_with_files(const node_services& node);
std::vector<shard_key> shards_with_files(const node_services& node, const tenant_id& owner);

/// A damaged file that is loaded gets marked, so that no read uses it any more. The repair is the caller's.
/// An error says that something could not be verified, not that it is damaged.
result<void> scrub_segments(const node_services& node, const tenant_context& who, const store_scrub::observer& to);

/// COLLECTION_NOT_FOUND if it is gone, distributed or only staged.
result<std::string> name_of_local_collection(const node_services& node, const tenant_context& who, collection_id id);

}  // namespace waggle
