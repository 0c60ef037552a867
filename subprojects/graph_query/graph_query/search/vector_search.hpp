#pragma once
// The nearest neighbours in a vector index, scored from the entities' properties. The thread of the run.
#include <cstddef>
#include <vector>

#include "graph_query/procedures/catalog.hpp"

namespace waggle::graph_query {

struct neighbour {
  entity_id id;
  /// The cosine, or minus the squared Euclidean distance.
  double closeness;
};

/// The closest come first, and equals by id. Fails unless the index could hold `query`.
std::vector<neighbour> nearest_neighbours(const procedure_call& in, const index_definition& index,
                                          const value_list& query, std::size_t k, reservation& memory);

}  // namespace waggle::graph_query
