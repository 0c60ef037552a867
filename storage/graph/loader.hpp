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

}  // namespace waggle
