#include "actors/cypher/vector_candidates.hpp"

#include <algorithm>
#include <set>

#include "actors/data/collection_reader.hpp"
#include "base/work_limit.hpp"
#include "storage/graph/embedding_points.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle::ops {
namespace {

namespace gq = graph_query;

/// Beyond this, a scan is about as fast.
constexpr std::size_t hits_max = 10'000;

/// Null if the entity lacks the label or the property.
gq::value covered_value(const gq::graph& g, const gq::index_definition& index, gq::entity_id id) {
  const auto entity = g.view(index.entities, id);
  const auto* found = entity.properties && gq::has_indexed_label(index, entity)
                          ? gq::find(*entity.properties, index.properties.front())
                          : nullptr;
  return found ? *found : gq::value();
}

/// Null unless the engine has all of that index, and can search it for a vector of this size.
const vector_space* filled_space(const vector_indexes& from, const gq::index_definition& index,
                                 std::size_t dimensions) {
  const auto& spaces = from.indexed->schema->spaces;
  const auto space = spaces.find(index.name);
  if (space == spaces.end() || !space->second.filled || *from.indexed->data->find_index(index.name) != index)
    return nullptr;
  const auto* declared = from.points->record().config.vectors.find(space->second.name());
  return declared && declared->layout.kind == vector_kind::dense && declared->layout.dimension == dimensions ? declared
                                                                                                             : nullptr;
}

bool find_candidates(const vector_indexes& from, const gq::memory_graph& seen, const gq::index_definition& index,
                     std::span<const float> query, std::size_t k, std::vector<gq::entity_id>& candidates) {
  const auto* space = filled_space(from, index, query.size());
  if (!space || k > hits_max) return false;
  const auto views = from.points->views_to_search();
  if (std::ranges::any_of(views, [](const auto& view) { return view->live().lost != 0; })) return false;

  // The engine has another vector for these, or none.
  std::set<gq::entity_id> differing;
  const bool are_few = seen.scan_differences(*from.indexed->data, [&](gq::entity_kind kind, gq::entity_id id) {
    const auto own = kind == index.entities ? covered_value(seen, index, id) : gq::value();
    if (!own.is_null() && !own.is_same(covered_value(*from.indexed->data, index, id))) differing.insert(id);
    return differing.size() <= hits_max;
  });
  if (!are_few) return false;

  vector_query wanted{.vector = query, .limit = k};
  wanted.vectors = false;
  wanted.space = space;
  // Some hits may be such entities, or ones that the statement does not see.
  for (; wanted.limit <= 2 * hits_max; wanted.limit = 2 * wanted.limit + 16) {
    const auto found = shard_view::search(views, wanted);
    if (!found) return false;
    candidates.clear();
    for (const auto& hit : found->hits) {
      const auto key = entity_of_point(hit.row.id);
      if (key && key->kind == index.entities && !differing.contains(key->id) &&
          !covered_value(seen, index, key->id).is_null())
        candidates.push_back(key->id);
    }
    if (candidates.size() < k && found->hits.size() == wanted.limit) continue;
    candidates.insert(candidates.end(), differing.begin(), differing.end());
    return true;
  }
  return false;
}

}  // namespace

gq::candidate_source vector_indexes::candidates_for(const gq::memory_graph& seen) const {
  if (!points || !seen.is_related_to(*indexed->data)) return nullptr;
  // The candidates will be read from the store, so a worker need not begin the search.
  if (indexed->embeddings != 0) work_limit::before_waiting();
  return [this, &seen](const gq::index_definition& index, std::span<const float> query, std::size_t k,
                       std::vector<gq::entity_id>& candidates) {
    return find_candidates(*this, seen, index, query, k, candidates);
  };
}

reply<vector_indexes> open_vector_indexes(graph_session& session, const graph_version& version) {
  if (std::ranges::none_of(version.schema->spaces, [](const auto& space) { return space.second.filled; }))
    co_return vector_indexes();
  auto indexed = session.graph().committed();
  auto points = co_await session.call().db.open_graph_points(session.call().scope, true);
  if (!points && points.error().code != ec::collection_not_found) co_return points.error();
  // The graph in memory has a staged write from its commit on, and the views only after its last step.
  if (!indexed || !points || !(*points)->has_views() || (*points)->record().writing()) co_return vector_indexes();
  co_return vector_indexes{std::move(*points), std::move(indexed)};
}

}  // namespace waggle::ops
