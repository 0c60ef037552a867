#include "actors/operations/retriever.hpp"

#include <algorithm>
#include <limits>
#include <unordered_map>

#include "actors/operations/hashed_texts.hpp"
#include "storage/index/vector_scorer.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::ops {
namespace {

const filter* filter_of(const query_step& step) { return step.accept.matches_all() ? nullptr : &step.accept; }

vector_query vector_query_of(const query_step& step, const named_vector& vector, query_dialect dialect) {
  // Several distances round to one score, so `points_of_hits` applies a threshold on distances.
  return {.vector = vector.values,
          .limit = step.limit,
          .threshold = step.shows_distances(dialect) ? std::nullopt : step.threshold,
          .accept = filter_of(step),
          .ef = step.ef,
          .exact = step.exact,
          .vectors = false,
          .space = step.target.named(),
          .indices = vector.indices,
          .idf_corpus = &step.idf_corpus};
}

scored_points points_of_hits(std::vector<search_hit>& hits, const query_step& step, query_dialect dialect) {
  const bool distances = step.shows_distances(dialect);
  scored_points points;
  points.reserve(hits.size());
  for (auto& hit : hits) {
    // The distance of two vectors may exceed every float.
    const float distance = std::min(hit.distance, std::numeric_limits<float>::max());
    const float score = distances ? distance : hit.score;
    if (!passes_threshold(step, dialect, score)) continue;
    auto& point = points.emplace_back();
    point.owner.swap(hit.owner);
    point.row = hit.row;
    point.score = score;
    point.distance = distance;
  }
  // Ties stay in the order by which the shards cut the page.
  if (distances) std::ranges::stable_sort(points, {}, &scored_point::score);
  return points;
}

result<search_hits> nearest_among(shard_view::views shards, std::span<const search_hit> found, const query_step& step) {
  const auto& vector = step.positive.front().vector;
  if (step.target.is_default) return shard_view::nearest_of(shards, found, vector.values, step.limit);
  const vector_scorer scorer(vector_view::of(vector));
  search_hits nearest;
  nearest.hits.assign(found.begin(), found.end());
  std::erase_if(nearest.hits, [&step](const search_hit& hit) { return !step.target.of(hit.row); });
  read_vectors(nearest.hits);
  for (auto& hit : nearest.hits) {
    work_limit::check();
    hit.score = ranking::score(scoring_metric(vector.layout), scorer.distance(*step.target.of(hit.row)));
  }
  std::ranges::sort(nearest.hits, hit_precedes);
  keep_page(nearest.hits, 0, step.limit);
  return nearest;
}

/// Where directions cancel out, that of the first row stands in.
named_vector centroid_of(const std::vector<found_row>& rows, const vector_layout& layout) {
  const bool cosine = layout.measure == metric::cosine;
  std::vector<float> sum(layout.dimension);
  for (const auto& found : rows) {
    const float weight = (cosine ? found.row.inverse_norm : 1) / static_cast<float>(rows.size());
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += weight * found.row.vector[i];
  }
  if (cosine && std::ranges::all_of(sum, [](float value) { return value == 0; }))
    sum.assign(rows.front().row.vector.begin(), rows.front().row.vector.end());
  return {{}, layout, std::move(sum), {}};
}

/// Without values if no row has a text.
named_vector centroid_of_texts(const std::vector<found_row>& rows, const vector_layout& layout) {
  named_vector sum{{}, layout, {}, {}};
  for (const auto& found : rows) {
    const auto hashes = content_hashes(found.row.payload, layout.dimension);
    if (sum.values.empty()) sum.values.resize(hashes.size());
    for (std::size_t i = 0; i < hashes.size(); ++i) sum.values[i] += hashes[i] / static_cast<float>(rows.size());
  }
  return sum;
}

}  // namespace

bool passes_threshold(const query_step& step, query_dialect dialect, float score) {
  if (!step.threshold) return true;
  if (score == *step.threshold) return dialect == query_dialect::native || !step.needs_vectors();
  return step.shows_distances(dialect) ? score < *step.threshold : score > *step.threshold;
}

result<scored_points> retriever::nearest(const query_step& step, const named_vector& vector, std::size_t offset) {
  std::vector<std::string_view> examples;
  for (const auto* side : {&step.positive, &step.negative})
    for (const auto& one : *side)
      if (one.id && !step.lookup_from) examples.push_back(one.id->str());
  const system_clock time;
  auto query = vector_query_of(step, vector, options_.dialect);
  query.offset = offset;
  query.exclude = examples;
  query.vectors = fetches_vectors();
  if (options_.explain) query.time = &time;
  auto found = search_page(shards_, query, options_.depth);
  if (!found) return found.error();
  found->explain.visited_nodes += explain_.visited_nodes;
  explain_ = std::move(found->explain);
  return points_of_hits(found->hits, step, options_.dialect);
}

result<scored_points> retriever::near_centroid(const query_step& step, std::size_t offset) {
  // A given vector stands for the centroid of texts that have no vectors (`adapt_to_bare_texts`).
  if (!step.positive.empty()) return nearest_by_content_hashes(shards_, step, step.positive.front().vector, offset);
  constexpr std::size_t averaged_max = 10'000;
  auto rows = shard_view::matching(shards_, &step.averaged, averaged_max);
  const auto lacks_vector = [](const found_row& found) { return found.row.vector.empty(); };
  if (std::ranges::all_of(rows, lacks_vector)) {
    const auto words = centroid_of_texts(rows, step.target.space.layout);
    if (std::ranges::any_of(words.values, [](float value) { return value != 0; }))
      return nearest_by_content_hashes(shards_, step, words, offset);
  }
  std::erase_if(rows, lacks_vector);
  if (rows.empty()) return failure(ec::vector_not_found, "No vector has the file_path '" + step.text + "'");
  read_vectors(rows);
  return nearest(step, centroid_of(rows, step.target.space.layout), offset);
}

scored_points retriever::by_terms(const query_step& step, std::size_t offset) {
  const auto end = offset + step.limit;
  search_hits found;
  if (step.what == query_step::kind::text) {
    found = shard_view::search_text(shards_, {step.text, end, step.threshold, filter_of(step), fetches_vectors()});
  } else {
    const auto& terms = step.positive.front().vector;
    found = shard_view::search_sparse(shards_, {terms.indices, terms.values}, end, filter_of(step));
  }
  keep_page(found.hits, offset, step.limit);
  return points_of_hits(found.hits, step, options_.dialect);
}

result<std::vector<scored_points>> retriever::with_phrases(const query_step& near, const query_step& words) {
  constexpr std::size_t compared_min = 1000;
  auto matches = shard_view::search_text(shards_, {.text = words.text,
                                                   .limit = std::max(words.limit, compared_min),
                                                   .accept = filter_of(words),
                                                   .vectors = shard_view::line_of(shards_) != nullptr});
  auto closest = nearest_among(shards_, matches.hits, near);
  if (!closest) return closest.error();
  keep_page(matches.hits, 0, words.limit);
  std::vector<scored_points> lists;
  lists.push_back(points_of_hits(closest->hits, near, options_.dialect));
  lists.push_back(points_of_hits(matches.hits, words, options_.dialect));
  return lists;
}

result<void> retriever::keep_near(scored_points& points, const query_step& near) {
  std::vector<search_hit> hits;
  hits.reserve(points.size());
  for (const auto& point : points) hits.push_back({{point.owner, point.row}});
  auto all = near;
  all.limit = hits.size();
  const auto scored = nearest_among(shards_, hits, all);
  if (!scored) return scored.error();
  std::unordered_map<std::string_view, float> kept;
  for (const auto& hit : scored->hits)
    if (passes_threshold(near, options_.dialect, hit.score)) kept.emplace(hit.row.id, hit.score);
  std::erase_if(points, [&kept](const scored_point& point) { return !kept.contains(point.row.id); });
  for (auto& point : points) point.stages.vector = kept.at(point.row.id);
  return {};
}

bool may_share_scan(const query_request& plan) {
  constexpr std::size_t shared_limit_max = 1000;  // the points of all plans are held at once
  const auto& step = plan.root;
  if (plan.offset != 0 || plan.groups || plan.reorders() || plan.explain || plan.window != 0) return false;
  if (step.what != query_step::kind::nearest || step.awaits_embedding() || step.positive.front().id) return false;
  return step.target.is_default && step.prefetch.empty() && !step.mmr && step.accept.matches_all() &&
         step.limit <= shared_limit_max;
}

result<std::vector<scored_points>> scan_together(shard_view::views shards,
                                                 std::span<const query_request* const> plans) {
  std::vector<vector_query> queries;
  queries.reserve(plans.size());
  for (const auto* plan : plans)
    queries.push_back(vector_query_of(plan->root, plan->root.positive.front().vector, plan->dialect));
  auto found = shard_view::search_each(shards, queries);
  if (!found) return found.error();
  std::vector<scored_points> lists;
  lists.reserve(plans.size());
  for (std::size_t i = 0; i < plans.size(); ++i)
    lists.push_back(points_of_hits((*found)[i].hits, plans[i]->root, plans[i]->dialect));
  return lists;
}

}  // namespace waggle::ops
