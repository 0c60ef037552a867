#pragma once
// What restores, clones and migrations ask about a property graph in a staging collection. Blocking.
#include <optional>

#include "base/tenant_context.hpp"
#include "storage/apply/graph_header.hpp"
#include "storage/log/collection_config.hpp"
#include "storage/log/precondition.hpp"

namespace waggle {

class kv_store;

/// Whether it is a graph without nodes, which keeps no other graph out. Its header and schema are points, too.
inline bool is_empty_graph(const collection_config& config, std::uint64_t points) {
  return config.is_graph() && points <= 2;
}

/// If the tenant has an empty graph, the condition under which `staged` may replace it. COLLECTION_ALREADY_EXISTS if
/// that would lose an index or a constraint.
result<std::optional<precondition_op>> find_empty_graph(const kv_store& kv, const tenant_context& who,
                                                        collection_id staged);

result<graph_header> staged_graph_header(const kv_store& kv, const tenant_context& who, collection_id staged);

}  // namespace waggle
