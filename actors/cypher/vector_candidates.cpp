#include "actors/cypher/vector_candidates.hpp"

#include <algorithm>

namespace waggle::ops {

reply<reader_ptr> open_vector_indexes(graph_session& session, const graph_version& version) {
  if (std::ranges::none_of(version.schema->spaces, [](const auto& space) { return space.second.filled; }))
    co_return reader_ptr();
  auto points = co_await session.call().db.open_graph_points(session.call().scope, true);
  if (!points && points.error().code != ec::collection_not_found) co_return points.error();
  // The graph in memory has a staged write from its commit on, and the views only after its last step.
  co_return points && (*points)->has_views() && !(*points)->record().writing() ? *points : nullptr;
}

bool vector_candidates::operator()(const graph_query::index_definition& index, std::span<const float> query,
                                   std::size_t k, std::vector<graph_query::entity_id>& candidates) const {
  // Beyond this, a scan is about as fast.
  constexpr std::size_t hits_max = 10'000;
  const auto& own = index.entities == graph_query::entity_kind::node ? changed.nodes : changed.relationships;
  const auto space = base.schema->spaces.find(index.name);
  if (k > hits_max || own.size() > hits_max || space == base.schema->spaces.end() || !space->second.filled ||
      *base.data->find_index(index.name) != index)
    return false;
  const auto* declared = points.record().config.vectors.find(space->second.name());
  if (!declared || declared->layout.kind != vector_kind::dense || declared->layout.dimension != query.size())
    return false;

  vector_query wanted{.vector = query, .limit = k + own.size()};
  wanted.vectors = false;
  wanted.space = declared;
  const auto views = points.views_to_search();
  if (std::ranges::any_of(views, [](const auto& view) { return view->live().lost != 0; })) return false;
  const auto found = shard_view::search(views, wanted);
  if (!found) return false;
  for (const auto& hit : found->hits)
    if (const auto key = parse_entity_point_id(hit.row.id); key && key->kind == index.entities)
      candidates.push_back(key->id);
  candidates.insert(candidates.end(), own.begin(), own.end());
  return true;
}

}  // namespace waggle::ops
