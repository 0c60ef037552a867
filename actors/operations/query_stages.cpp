#include "actors/operations/query_stages.hpp"

#include <algorithm>
#include <unordered_set>

#include "actors/operations/diversity.hpp"
#include "actors/operations/groups.hpp"
#include "base/work_limit.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::ops {
namespace {

/// One long document may supply all of the best points. The best of the next groups then replace the last of those.
result<void> cover_groups(scored_points& best, shard_view::views shards, const query_request& plan,
                          const run_options& options) {
  const auto wanted = plan.root.limit;
  if (best.size() < plan.candidates) return {};
  auto shares = *plan.groups;
  shares.size = std::clamp<std::size_t>(plan.candidates / wanted, 1, shares.size);
  const auto present = group_points(best, shares, wanted);
  if (present.size() == wanted) return {};
  const auto groups = find_groups(shards, plan.root, shares, 0, options);
  if (!groups) return groups.error();

  std::unordered_set<std::string_view> known_groups, known_ids, needed;
  for (const auto& point : best) known_ids.insert(point.row.id);
  for (const auto& group : present) {
    known_groups.insert(group.id);
    for (const auto& point : group.hits) needed.insert(point.row.id);
  }
  scored_points added;
  for (const auto& group : *groups) {
    if (known_groups.size() == wanted || !known_groups.insert(group.id).second) continue;
    for (const auto& point : group.hits)
      if (known_ids.insert(point.row.id).second) added.push_back(point);
  }
  std::ranges::stable_sort(added, std::greater(), &scored_point::score);
  // A deeper fusion has scores of another scale.
  for (auto& point : added)
    if (plan.root.fuses()) point.score = std::min(point.score, best.back().score);
  for (auto place = best.size(); place-- > 0 && best.size() + added.size() > plan.candidates;)
    if (!needed.contains(best[place].row.id)) best.erase(best.begin() + static_cast<std::ptrdiff_t>(place));
  std::ranges::move(added, std::back_inserter(best));
  std::ranges::stable_sort(best, std::greater(), &scored_point::score);
  return {};
}

/// More candidates for a later page would reorder the earlier ones. So a page may be short only if it is the last.
result<void> check_page_of_groups(const scored_points& candidates, shard_view::views shards, const query_request& plan,
                                  const run_options& options) {
  if (plan.offset == 0 || candidates.size() < plan.candidates) return {};
  auto heads = *plan.groups;
  heads.size = 1;
  const auto end = plan.offset + plan.root.limit, present = group_points(candidates, heads, end).size();
  if (present == end) return {};
  auto further = plan.root;
  further.limit = std::max(present, plan.offset) + 1;
  const auto groups = find_groups(shards, further, heads, 0, options);
  if (!groups) return groups.error();
  if (groups->size() < further.limit) return {};
  return failure::validation("offset", "reaches beyond the " + std::to_string(present) + " groups of the " +
                                           std::to_string(plan.candidates) + " candidates; start at 0 with a larger " +
                                           (plan.rerank ? "`limit` or `rerank.candidates`" : "`limit`"));
}

result<scored_points> find_candidates(query_run& run, const query_request& plan) {
  auto step = plan.root;
  step.limit = plan.candidates;
  return run.page(step, 0);
}

}  // namespace

result<query_result> find_points(shard_view::views shards, const query_request& plan, const memory_request& reserve) {
  const run_options options{plan.reads_vectors(), plan.dialect, plan.explain, &reserve};
  if (plan.groups && !plan.reorders()) {
    auto groups = find_groups(shards, plan.root, *plan.groups, plan.offset, options);
    if (!groups) return groups.error();
    return query_result{.groups = std::move(*groups)};
  }
  query_run run(shards, options);
  auto points = plan.reorders() ? find_candidates(run, plan) : run.page(plan.root, plan.offset);
  if (!points) return points.error();
  if (plan.groups) {
    if (const auto covered = cover_groups(*points, shards, plan, options); !covered) return covered.error();
    if (const auto whole = check_page_of_groups(*points, shards, plan, options); !whole) return whole.error();
  }
  return query_result{std::move(*points), {}, std::move(run.explain())};
}

result<std::vector<std::string>> texts_to_rerank(const scored_points& candidates, const std::string& field) {
  std::vector<std::string> texts;
  json_parser parser;
  for (const auto& point : candidates) {
    work_limit::check();
    const auto payload = parser.parse(point.row.payload.empty() ? "{}" : point.row.payload);
    const auto text = payload ? (*payload)[field] : json_value();
    if (!text.is_string())
      return failure::validation("rerank.field",
                                 "names no text of point '" + std::string(point.row.id) +
                                     "'; name the payload member that has it, or filter such points out");
    texts.emplace_back(text.as_string());
  }
  return texts;
}

query_result reorder(query_result candidates, std::span<const float> scores, const query_request& plan) {
  auto& points = candidates.points;
  const auto limit = plan.root.limit, end = plan.offset + limit;
  if (!scores.empty()) {
    for (std::size_t i = 0; i < points.size(); ++i) points[i].score = scores[i];
    std::ranges::sort(points, [](const scored_point& a, const scored_point& b) {
      return a.score != b.score ? a.score > b.score : a.row.id < b.row.id;
    });
  }
  if (plan.diversity) {
    read_vectors(points);
    const auto picks = plan.groups ? points.size() : end;
    points = diversify_ranked(std::move(points), plan.diversity->target, plan.diversity->weight, picks);
  }
  if (plan.groups) {
    candidates.groups = group_points(points, *plan.groups, end);
    points.clear();
  }
  keep_page(candidates.groups, plan.offset, limit);
  keep_page(points, plan.offset, limit);
  return candidates;
}

void read_shown_vectors(query_result& found, const selection& show) {
  if (!show.vector) return;
  read_vectors(found.points);
  for (auto& group : found.groups) read_vectors(group.hits);
}

}  // namespace waggle::ops
