#include "actors/operations/text_similarity.hpp"

#include <utility>

#include "actors/operations/hashed_texts.hpp"
#include "actors/operations/search_planner.hpp"
#include "actors/operations/vector_source.hpp"

namespace waggle::ops {
namespace {

using hashed_hits = std::optional<scored_points>;

result<hashed_hits> scan_unless_vectors(const collection_reader& reader, const search_request& request) {
  search_plan plan;
  if (!plan_search(request, reader, plan)) return hashed_hits();
  const auto& query = plan.root.positive.front().vector;
  const auto views = reader.views_to_search();
  vector_query any_vector;
  any_vector.vector = query.values;
  any_vector.limit = 1;
  const auto stored = shard_view::search(views, any_vector);
  if (!stored || !stored->hits.empty()) return hashed_hits();
  return hashed_hits(nearest_by_content_hashes(views, plan.root, query, 0));
}

}  // namespace

reply<hashed_hits> search_hashed_texts(context& c, const std::string& name, const search_request& request) {
  if (!request.vector) co_return hashed_hits();
  const auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  const auto& record = (*reader)->record();
  if (!embeds_nothing(record) || !record.config.may_lack_default_vector()) co_return hashed_hits();
  auto scanning = c.db.compute(c.scope, [&] { return scan_unless_vectors(**reader, request); });
  co_return co_await std::move(scanning);
}

reply<search_result> search_similar_texts(context& c, const std::string& name, search_request request) {
  const auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  if (has_model((*reader)->record())) co_return co_await search(c, name, request);
  request.mode = search_mode::keyword;
  const float threshold = request.threshold.value_or(0);
  request.threshold.reset();
  auto found = co_await search(c, name, request);
  if (!found || found->points.empty()) co_return found;
  const float best = found->points.front().score;
  for (auto& hit : found->points) hit.score = hit.score < best ? hit.score / best : 1;
  std::erase_if(found->points, [threshold](const scored_point& hit) { return hit.score < threshold; });
  co_return found;
}

}  // namespace waggle::ops
