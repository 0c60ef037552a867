#include "actors/operations/query_stages.hpp"

#include <algorithm>
#include <unordered_set>

#include "actors/operations/diversity.hpp"
#include "actors/operations/groups.hpp"
#include "actors/operations/page_rounds.hpp"
#include "base/limits.hpp"
#include "base/work_limit.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/text/chunk_context.hpp"

namespace waggle::ops {
namespace {

// The limits of the first rounds. They hold the default page, and cost about as much as a search for that alone.
constexpr std::size_t first_round_groups = limits::search_limit_default, first_round_diverse = 50;

query_step with_limit(query_step step, std::size_t limit) {
  step.limit = limit;
  return step;
}

/// One long document may supply all of the best points. The best of the next groups then replace the last of those.
result<void> cover_groups(scored_points& best, shard_view::views shards, const query_request& plan, std::size_t wanted,
                          const run_options& options) {
  if (best.size() < plan.candidates) return {};
  auto shares = *plan.groups;
  shares.size = std::clamp<std::size_t>(plan.candidates / wanted, 1, shares.size);
  const auto present = group_points(best, shares, wanted);
  if (present.size() == wanted) return {};
  const auto groups = find_groups(shards, with_limit(plan.root, wanted), shares, 0, options);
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
  if (candidates.size() < plan.candidates) return {};
  auto heads = *plan.groups;
  heads.size = 1;
  const auto end = plan.offset + plan.root.limit, present = group_points(candidates, heads, end).size();
  if (present == end) return {};
  const auto further = std::max(present, plan.offset) + 1;
  const auto groups = find_groups(shards, with_limit(plan.root, further), heads, 0, options);
  if (!groups) return groups.error();
  if (groups->size() < further) return {};
  return failure::validation(plan.offset == 0 ? "limit" : "offset",
                             "reaches beyond the " + std::to_string(present) + " groups of the " +
                                 std::to_string(plan.candidates) +
                                 " candidates; start at 0 with a larger `rerank.candidates`");
}

/// Finds the points of one plan.
class point_search {
 public:
  point_search(shard_view::views shards, const query_request& plan, const memory_request& reserve)
      : shards_(shards),
        plan_(plan),
        options_{plan.reads_vectors(), plan.dialect, plan.explain, &reserve},
        run_(shards, options_) {}

  result<query_result> find() {
    if (plan_.groups && !plan_.rerank) {
      auto found = page_of_groups();
      if (!found) return found.error();
      return query_result{{}, std::move(*found), std::move(run_.explain())};
    }
    auto points = plan_.rerank ? candidates_to_rerank() : page_of_points();
    if (!points) return points.error();
    return query_result{std::move(*points), {}, std::move(run_.explain())};
  }

 private:
  /// Without a stage that reorders, a plan's `candidates` are those of its first round.
  result<scored_points> page_of_points() {
    if (plan_.diversity) return diverse_page(first_round_diverse, &query_result::points);
    if (plan_.candidates == 0) return run_.page(plan_.root, plan_.offset);
    const auto round = [this](std::size_t limit) { return run_.unpaged(with_limit(plan_.root, limit)); };
    return page_rounds<scored_point>(plan_.candidates, plan_.root.fuses()).page(plan_.offset, plan_.root.limit, round);
  }

  result<std::vector<point_group>> page_of_groups() {
    if (plan_.diversity) return diverse_page(first_round_groups, &query_result::groups);
    const auto& root = plan_.root;
    const bool varies_with_depth = root.fuses() || (root.needs_vectors() && !root.exact);
    if (plan_.dialect == query_dialect::qdrant || !varies_with_depth)
      return find_groups(shards_, root, *plan_.groups, plan_.offset, options_);
    const auto round = [this](std::size_t limit) {
      return find_groups(shards_, with_limit(plan_.root, limit), *plan_.groups, 0, options_);
    };
    return page_rounds<point_group>(first_round_groups, root.fuses()).page(plan_.offset, root.limit, round);
  }

  template <class Item>
  result<std::vector<Item>> diverse_page(std::size_t first_limit, std::vector<Item> query_result::* items) {
    const auto round = [this, items](std::size_t limit) -> result<std::vector<Item>> {
      auto found = diverse_round(std::min(limit, plan_.candidates));
      if (!found) return found.error();
      return std::move((*found).*items);
    };
    return page_rounds<Item>(first_limit, false).page(plan_.offset, plan_.root.limit, round);
  }

  result<query_result> diverse_round(std::size_t limit) {
    constexpr std::size_t candidates_min = 100;
    const auto points = plan_.groups ? limit * plan_.groups->size : limit;
    auto round = plan_;
    round.offset = 0;
    round.root.limit = std::min(limit, plan_.offset + plan_.root.limit);
    round.candidates = std::min(std::max(2 * points, candidates_min), plan_.candidates);
    auto found = candidates(round, limit);
    if (!found) return found.error();
    const std::size_t floats = found->size() * plan_.diversity->target.space.layout.dimension;
    if (const auto room = (*options_.reserve)(floats * sizeof(float)); !room) return room.error();
    return reorder({std::move(*found), {}, {}}, {}, round);
  }

  /// One round, because each candidate costs a model call, and a second round would unsort the scores.
  result<scored_points> candidates_to_rerank() {
    if (!plan_.groups) return candidates(plan_, 0);
    const auto covered = std::max(plan_.candidates / (2 * plan_.groups->size), first_round_groups);
    auto found = candidates(plan_, std::min(covered, plan_.candidates));
    if (!found) return found;
    if (const auto whole = check_page_of_groups(*found, shards_, plan_, options_); !whole) return whole.error();
    return found;
  }

  result<scored_points> candidates(const query_request& plan, std::size_t covered_groups) {
    const std::size_t held_dimension = plan.diversity ? plan.diversity->target.space.layout.dimension : 0;
    if (const auto fits = check_vectors_held("diversity", plan.candidates, held_dimension); !fits) return fits.error();
    auto found = run_.unpaged(with_limit(plan.root, plan.candidates));
    if (!found || !plan.groups) return found;
    if (const auto covered = cover_groups(*found, shards_, plan, covered_groups, options_); !covered)
      return covered.error();
    return found;
  }

  shard_view::views shards_;
  const query_request& plan_;
  run_options options_;
  query_run run_;
};

}  // namespace

result<query_result> find_points(shard_view::views shards, const query_request& plan, const memory_request& reserve) {
  return point_search(shards, plan, reserve).find();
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
    auto& whole = texts.emplace_back(field == "content" ? context_in(*payload) : std::string_view());
    whole.append(whole.empty() ? "" : "\n\n").append(text.as_string());
  }
  return texts;
}

query_result reorder(query_result candidates, std::span<const float> scores, const query_request& plan) {
  auto& points = candidates.points;
  const auto limit = plan.root.limit, end = plan.offset + limit;
  if (!scores.empty()) {
    const bool by_words = plan.root.what == query_step::kind::text || plan.root.what == query_step::kind::sparse;
    for (std::size_t i = 0; i < points.size(); ++i) {
      auto& point = points[i];
      if (!plan.root.fuses()) (by_words ? point.stages.text : point.stages.vector) = point.score;
      point.stages.rerank = point.score = scores[i];
    }
    if (const auto least = plan.rerank ? plan.rerank->threshold : std::nullopt)
      std::erase_if(points, [least](const scored_point& point) { return point.score < *least; });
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
