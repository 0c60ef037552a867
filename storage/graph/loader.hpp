#pragma once
// Reads a tenant's graph into memory. The points may come from an uploaded backup, so all of them are checked.
#include "base/error.hpp"
#include "base/tenant_context.hpp"
#include "storage/graph/version.hpp"

namespace waggle {

class kv_store;

graph_version_ptr empty_graph_version();

/// From one snapshot of the store. Blocking; throws `work_stopped` past the thread's `work_limit`.
result<graph_version_ptr> load_graph(const kv_store& kv, const tenant_context& who);
/// Likewise, of a staging collection. INVALID_BACKUP unless it is a graph that keeps its constraints.
result<void> check_restored_graph(const kv_store& kv, const tenant_context& who, collection_id staged);
/// About how much memory either takes.
std::uint64_t bytes_to_load(std::uint64_t entities, std::uint64_t stored_bytes);

}  // namespace waggle
