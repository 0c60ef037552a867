#include "actors/operations/text_similarity.hpp"

#include <utility>

#include "actors/operations/lost_vectors.hpp"
#include "actors/operations/vector_source.hpp"

namespace waggle::ops {
namespace {

result<bool> has_only_bare_texts(call_context& scope, const collection_reader& reader, const query_step& step) {
  const auto views = reader.views_to_search();
  if (!check_lost_vectors(scope, views)) return false;  // the search itself reports that
  vector_query any_vector;
  any_vector.vector = step.positive.front().vector.values;
  any_vector.limit = 1;
  any_vector.ef = 1;
  any_vector.vectors = false;
  const auto stored = shard_view::search(views, any_vector);
  return stored && stored->hits.empty() && shard_view::count(views, nullptr) != 0;
}

}  // namespace

bool may_find_only_bare_texts(const collection_record& record, const search_plan& plan) {
  const auto& step = plan.root;
  return record.config.vectors.default_optional && record.config.vectors.named.empty() &&
         step.what == query_step::kind::nearest && !step.awaits_embedding() && embeds_nothing(record);
}

reply<void> adapt_to_bare_texts(context& c, const collection_reader& reader, const search_request& request,
                                search_plan& plan) {
  auto looking = c.db.compute(c.scope, [&] { return has_only_bare_texts(c.scope, reader, plan.root); });
  const auto bare = co_await std::move(looking);
  if (!bare) co_return bare.error();
  if (!*bare) co_return result<void>();
  if (request.needs_model)
    co_return failure::validation("vector",
                                  "finds nothing, because no point of collection '" + reader.record().config.name +
                                      "' has a vector; search by `text`, or add a model with the reembed route");
  plan.root.what = query_step::kind::centroid;
  co_return result<void>();
}

reply<search_result> search_similar_texts(context& c, const std::string& name, search_request request) {
  const auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  if (has_model((*reader)->record())) co_return co_await search(c, name, request);
  request.mode = search_mode::keyword;
  const float threshold = request.threshold.value_or(0);
  request.threshold.reset();
  auto found = co_await search(c, name, request);
  if (!found || found->points.empty() || request.rerank) co_return found;
  const float best = found->points.front().score;
  for (auto& hit : found->points) hit.score = hit.score < best ? hit.score / best : 1;
  std::erase_if(found->points, [threshold](const scored_point& hit) { return hit.score < threshold; });
  co_return found;
}

}  // namespace waggle::ops
