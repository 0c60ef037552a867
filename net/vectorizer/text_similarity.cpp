#include "net/vectorizer/text_similarity.hpp"

#include <utility>

#include "actors/operations/hashed_texts.hpp"
#include "actors/operations/search_planner.hpp"
#include "actors/operations/vector_source.hpp"

namespace waggle::vectorizer {
namespace {

using hashed_hits = std::optional<ops::scored_points>;

result<hashed_hits> scan_unless_vectors(const collection_reader& reader, const ops::search_request& request) {
  ops::search_plan plan;
  if (!ops::plan_search(request, reader, plan)) return hashed_hits();
  const auto& query = plan.root.positive.front().vector;
  const auto views = reader.views_to_search();
  vector_query any_vector;
  any_vector.vector = query.values;
  any_vector.limit = 1;
  const auto stored = shard_view::search(views, any_vector);
  if (!stored || !stored->hits.empty()) return hashed_hits();
  return hashed_hits(ops::nearest_by_content_hashes(views, plan.root, query, 0));
}

}  // namespace

ops::reply<hashed_hits> search_hashed_texts(ops::context& c, const std::string& name,
                                            const ops::search_request& request) {
  if (!request.vector) co_return hashed_hits();
  const auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  const auto& record = (*reader)->record();
  if (!ops::embeds_nothing(record) || !record.config.may_lack_default_vector()) co_return hashed_hits();
  auto scanning = c.db.compute(c.scope, [&] { return scan_unless_vectors(**reader, request); });
  co_return co_await std::move(scanning);
}

ops::reply<ops::search_result> search_similar_texts(ops::context& c, const std::string& name,
                                                    ops::search_request request) {
  const auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  if (ops::has_model((*reader)->record())) co_return co_await ops::search(c, name, request);
  request.mode = ops::search_mode::keyword;
  const float threshold = request.threshold.value_or(0);
  request.threshold.reset();
  auto found = co_await ops::search(c, name, request);
  if (!found || found->points.empty()) co_return found;
  const float best = found->points.front().score;
  for (auto& hit : found->points) hit.score = hit.score < best ? hit.score / best : 1;
  std::erase_if(found->points, [threshold](const ops::scored_point& hit) { return hit.score < threshold; });
  co_return found;
}

}  // namespace waggle::vectorizer
