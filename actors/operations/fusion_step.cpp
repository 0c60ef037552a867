#include "actors/operations/fusion_step.hpp"

#include <algorithm>
#include <unordered_set>

#include "actors/operations/fusion.hpp"
#include "actors/operations/retriever.hpp"

namespace waggle::ops {
namespace {

fusion_method method_of(const query_step& step) {
  if (step.what == query_step::kind::rrf) return fusion_method::rrf;
  return step.what == query_step::kind::dbsf ? fusion_method::dbsf : fusion_method::min_max;
}

result<scored_points> fuse_points(const query_step& step, query_dialect dialect,
                                  result<std::vector<scored_points>> lists, std::size_t count) {
  if (!lists) return lists.error();
  std::vector<ranked_ids> ranks(lists->size());
  for (std::size_t list = 0; list < ranks.size(); ++list) {
    const float sign = step.prefetch[list].shows_distances(dialect) ? -1 : 1;
    ranks[list].reserve((*lists)[list].size());
    for (const auto& point : (*lists)[list])
      ranks[list].push_back({point.row.id, sign * point.score, point.row.integer_id});
  }
  const auto best = fuse(ranks, {method_of(step), step.weights, dialect, step.rrf_k}, count);
  scored_points points;
  points.reserve(best.size());
  for (const auto& one : best) {
    const auto score = static_cast<float>(one.score);
    if (!passes_threshold(step, dialect, score)) break;
    auto& point = points.emplace_back(std::move((*lists)[one.list][one.rank]));
    // A native fusion has the nearest vectors, and then the best matches of the words.
    if (dialect == query_dialect::native) {
      if (one.list == 0) point.stages.vector = point.score;
      if (one.last_list == 1) point.stages.text = (*lists)[1][one.last_rank].score;
    }
    point.score = score;
  }
  return points;
}

std::vector<query_step> prefetches_to(const query_step& step, std::size_t depth) {
  auto sources = step.prefetch;
  for (auto& source : sources)
    if (source.limit == query_step::follows_page) source.limit = depth;
  return sources;
}

/// Deeper lists fuse into another order, so pages that were cut from lists of their own depth would overlap. They are
/// cut from one sequence instead: the best of the first depth, then what each doubling of the depth adds.
result<scored_points> fused_sequence(const query_step& step, std::size_t end, query_dialect dialect,
                                     const prefetch_runner& run) {
  constexpr std::size_t depth_min = 20;
  auto depth = std::max(depth_min, step.limit);
  auto sequence = fuse_points(step, dialect, run(prefetches_to(step, depth)), std::min(depth, end));
  while (sequence && sequence->size() == depth && depth < end) {
    depth *= 2;
    auto deeper = fuse_points(step, dialect, run(prefetches_to(step, depth)), depth);
    if (!deeper) return deeper;
    std::unordered_set<std::string_view> taken;
    for (const auto& point : *sequence) taken.insert(point.row.id);
    for (auto& point : *deeper)
      if (sequence->size() < std::min(depth, end) && !taken.contains(point.row.id))
        sequence->push_back(std::move(point));
  }
  return sequence;
}

}  // namespace

result<scored_points> fused_page(const query_step& step, std::size_t offset, query_dialect dialect,
                                 const prefetch_runner& run) {
  const auto end = offset + step.limit;
  auto page = step.deepens_prefetches() ? fused_sequence(step, end, dialect, run)
                                        : fuse_points(step, dialect, run(step.prefetch), end);
  if (!page || offset == 0) return page;
  keep_page(*page, offset, step.limit);
  std::ranges::stable_sort(*page, std::greater(), &scored_point::score);
  return page;
}

}  // namespace waggle::ops
