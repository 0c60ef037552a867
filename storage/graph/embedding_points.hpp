#pragma once
// The points that hold a graph's embeddings (docs/internals/formats/graph.md). Any thread.
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "graph_query/store/embedding.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/graph/entity_codec.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/types.hpp"

namespace waggle {

/// Their ids sort after all others of a graph.
inline constexpr char embedding_id_prefix = 'v';

std::string embedding_point_id(entity_key owner, std::uint64_t stamp);
/// Of the point of an entity, or of one of its embeddings.
std::optional<entity_key> entity_of_point(std::string_view id);
/// Floats of 64 bits lie in the payload, and so do those of 32 without `in_vector`. Otherwise it is empty.
std::string embedding_payload(const graph_query::embedding& e, bool in_vector);
/// The packed numbers. Empty if the point has none.
std::string packed_numbers_of(const point& p);

/// The packed numbers of the point with an id; none if there is no such point.
using embedding_reader = std::function<result<std::optional<std::string>>(const std::string& id)>;
using embedding_reader_ptr = std::shared_ptr<const embedding_reader>;

/// Reads the newest state of `staged`, or else of the tenant's graph. The store outlives it.
embedding_reader_ptr stored_embeddings(const kv_store& kv, const tenant_context& who,
                                       std::optional<collection_id> staged = {});
graph_query::embedding::source embedding_source(embedding_reader_ptr reader, entity_key owner,
                                                const graph_query::embedding::layout& shape);

}  // namespace waggle
