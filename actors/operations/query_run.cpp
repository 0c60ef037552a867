#include "actors/operations/query_run.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <random>
#include <unordered_set>

#include "actors/operations/diversity.hpp"
#include "actors/operations/example_scores.hpp"
#include "actors/operations/example_search.hpp"
#include "actors/operations/fusion_step.hpp"
#include "actors/operations/shard_questions.hpp"
#include "base/work_limit.hpp"
#include "storage/index/vector_block.hpp"
#include "storage/shard/matching_rows.hpp"
#include "storage/shard/paging.hpp"
#include "storage/shard/space_search.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::ops {
namespace {

using kind = query_step::kind;

/// The sum of the examples' vectors times `weight`, by index or by position.
void add_weighted(const std::vector<example>& examples, double weight, std::map<std::uint32_t, double>& sparse, std::vector<double>& dense) {
  for (const auto& [id, v, document_text] : examples) {
    work_limit::check();
    dense.resize(v.layout.dimension);
    for (std::size_t i = 0; i < v.values.size(); ++i) (dense.empty() ? sparse[v.indices[i]] : dense[i]) += weight * v.values[i];
  }
}

/// Away from the negative mean, as far as the positive one is from it. Multivectors are joined instead, the negative ones negated.
named_vector average_of(const query_step& step) {
  named_vector target{{}, step.positive.front().vector.layout, {}, {}};
  if (target.layout.kind == vector_kind::multi) {
    for (const auto& e : step.positive) target.values.insert(target.values.end(), e.vector.values.begin(), e.vector.values.end());
    for (const auto& e : step.negative) std::ranges::transform(e.vector.values, std::back_inserter(target.values), std::negate<>());
    return target;
  }
  std::map<std::uint32_t, double> sparse;
  std::vector<double> dense;
  add_weighted(step.positive, (step.negative.empty() ? 1 : 2) / static_cast<double>(step.positive.size()), sparse, dense);
  if (!step.negative.empty()) add_weighted(step.negative, -1 / static_cast<double>(step.negative.size()), sparse, dense);
  for (const auto& [index, value] : sparse) target.indices.push_back(index), dense.push_back(value);
  constexpr double most = std::numeric_limits<float>::max();
  for (const double value : dense) target.values.push_back(static_cast<float>(std::clamp(value, -most, most)));
  return target;
}

named_vector query_vector_of(const query_step& step) { return step.what == kind::nearest ? step.positive.front().vector : average_of(step); }

vector_query query_for(const query_step& step, const named_vector& vector) {
  return {.vector = vector.values, .limit = step.limit, .space = step.target.named(), .indices = vector.indices, .idf_corpus = &step.idf_corpus};
}

/// The step with every example weighted, so that shards need no statistics. They are gathered once, for all indices.
query_step with_idf(query_step step, shard_view::views shards) {
  named_vector all;
  for (const auto* side : {&step.positive, &step.negative})
    for (const auto& e : *side) all.indices.insert(all.indices.end(), e.vector.indices.begin(), e.vector.indices.end());
  std::ranges::sort(all.indices);
  all.indices.erase(std::unique(all.indices.begin(), all.indices.end()), all.indices.end());
  all.values.assign(all.indices.size(), 1);
  const auto idf = weighted_by_idf(shards, query_for(step, all));
  constexpr double most = std::numeric_limits<float>::max();
  for (auto* side : {&step.positive, &step.negative})
    for (auto& [id, v, document_text] : *side)
      for (std::size_t i = 0; i < v.indices.size(); ++i) {
        const double weight = idf[static_cast<std::size_t>(std::ranges::lower_bound(all.indices, v.indices[i]) - all.indices.begin())];
        v.values[i] = static_cast<float>(std::clamp(v.values[i] * weight, -most, most));
      }
  step.target.space.idf = false;
  return step;
}

std::vector<scored_point> unscored(std::vector<found_row> rows) {
  std::vector<scored_point> points;
  points.reserve(rows.size());
  for (auto& one : rows) points.push_back({std::move(one), 1, std::nullopt});
  return points;
}

bool accepts(const query_step& step, const row_fields& row) {
  return step.accept.matches_all() || step.accept.matches(row.id, row.payload, true, row.vectors);
}

}  // namespace

std::size_t expected_bytes(const std::vector<scored_point>& points, const selection& show) {
  constexpr std::size_t point_bytes = 96, reserved_max = 256U << 10;
  std::size_t bytes = 0;
  for (const auto& p : points) bytes += point_bytes + p.row.id.size() + (show.payload.is_unchanged() ? p.row.payload.size() : 0);
  return std::min(bytes, reserved_max);
}

struct query_run::candidate : found_row {
  std::vector<std::optional<float>> scores;  ///< by prefetch
};

result<query_run::list> query_run::first_page(const query_step& step) {
  if (step.mmr) return diverse(step);
  switch (step.what) {
    case kind::nearest:
    case kind::average: {
      auto vector = query_vector_of(step);
      if (step.target.space.idf) vector.values = weighted_by_idf(shards_, query_for(step, vector));
      const vector_scorer query(vector_view::of(vector));
      const auto score = [&](const candidate& c) -> std::optional<float> {
        const auto stored = step.target.of(c.row);
        if (!stored || !query.overlaps(*stored)) return std::nullopt;
        return shown_score(vector.layout, query.distance(*stored));
      };
      return rescored(step, score, step.shows_distances(options_.dialect));
    }
    case kind::best_score:
    case kind::weighted_sum:
    case kind::discover:
    case kind::context: return by_examples(step, 0);
    case kind::formula:
      return rescored(step, [&](const candidate& c) -> result<std::optional<float>> {
        const auto value = step.score->value(c.row, c.scores, c.owner.get());
        if (!value) return value.error();
        return std::optional(*value);
      }, false);
    default: break;
  }
  if (step.prefetch.empty()) return in_order(step);
  auto found = candidates(step);
  if (!found) return found.error();
  // Only the order is asked for: the points are those that were found.
  list all;
  for (auto& c : *found) all.push_back({std::move(static_cast<found_row&>(c)), 1, std::nullopt});
  if (step.what == kind::sample) {
    static thread_local std::minstd_rand random{std::random_device{}()};
    std::shuffle(all.begin(), all.end(), random);
  } else if (step.what == kind::order) {
    std::vector<std::pair<long double, scored_point>> placed;
    for (auto& p : all) {
      work_limit::check();
      if (const auto value = step.order->value(p)) {
        p.order_value = order_text(*value);
        placed.emplace_back(*value, std::move(p));
      }
    }
    std::stable_sort(placed.begin(), placed.end(), [&](const auto& a, const auto& b) { return step.order->before(a.first, b.first); });
    all.clear();
    for (auto& [value, p] : placed) all.push_back(std::move(p));
  }
  if (all.size() > step.limit) all.resize(step.limit);
  return all;
}

result<query_run::list> query_run::page(const query_step& step, std::size_t offset) {
  // A step that ranks its prefetches holds no more than they have found.
  const bool bounded = !step.prefetch.empty() && !step.mmr;
  if (bounded || point_budget::is_free(offset, step.limit)) return reserved_page(step, offset);
  auto part = step;
  return budget_.find_up_to(offset, step.limit, [&](std::size_t limit) {
    part.limit = limit;
    return reserved_page(part, offset);
  });
}

result<query_run::list> query_run::reserved_page(const query_step& step, std::size_t offset) {
  if (step.prefetch.empty() && !step.mmr) {
    if (step.what == kind::nearest) return indexes_.nearest(step, step.positive.front().vector, offset);
    if (step.what == kind::average) return indexes_.nearest(step, average_of(step), offset);
    if (step.what == kind::centroid) return indexes_.near_centroid(step, offset);
    if (step.what == kind::text || step.what == kind::sparse) return indexes_.by_terms(step, offset);
    if (step.compares_examples()) return by_examples(step, offset);
  }
  if (step.fuses()) return fused(step, offset);
  if (offset == 0) return first_page(step);
  // The other queries sort a set of points that depends on neither the offset nor the limit.
  auto from_start = step;
  from_start.limit += offset;
  if (step.mmr) from_start.mmr->candidates = step.mmr->candidates.value_or(step.limit);
  auto found = first_page(from_start);
  if (found) keep_page(*found, offset, step.limit);
  return found;
}

result<query_run::list> query_run::unpaged(const query_step& step) {
  options_.depth = page_depth::own;
  return run(step);
}

void query_run::cut(list& found, const query_step& step, bool distances) const {
  std::erase_if(found, [&](const auto& p) { return !passes_threshold(step, options_.dialect, p.score); });
  // Points are large, so only those that stay are moved.
  std::vector<scored_point*> order;
  order.reserve(found.size());
  for (auto& p : found) order.push_back(&p);
  const auto kept = std::min(found.size(), step.limit);
  std::ranges::partial_sort(order, order.begin() + static_cast<std::ptrdiff_t>(kept), [distances](const auto* a, const auto* b) {
    if (a->score != b->score) return distances ? a->score < b->score : a->score > b->score;
    return place_of(a->row) < place_of(b->row);
  });
  list best;
  best.reserve(kept);
  for (auto* p : std::span(order).first(kept)) best.push_back(std::move(*p));
  found = std::move(best);
}

result<std::vector<query_run::candidate>> query_run::candidates(const query_step& step) {
  options_.vectors = options_.vectors || step.needs_vectors();
  std::vector<candidate> all;
  std::map<std::string_view, std::size_t> places;  // ids lie in the rows, which stay where they are
  for (std::size_t source = 0; source < step.prefetch.size(); ++source) {
    auto found = unpaged(step.prefetch[source]);
    if (!found) return found.error();
    for (auto& p : *found) {
      const auto [place, fresh] = places.emplace(p.row.id, all.size());
      if (fresh) all.push_back({std::move(static_cast<found_row&>(p)), std::vector<std::optional<float>>(step.prefetch.size())});
      all[place->second].scores[source] = p.score;
    }
  }
  if (step.needs_vectors()) read_vectors(all);
  return all;
}

result<query_run::list> query_run::rescored(const query_step& step, const std::function<result<std::optional<float>>(const candidate&)>& score, bool distances) {
  auto all = candidates(step);
  if (!all) return all.error();
  list found;
  for (auto& c : *all) {
    work_limit::check();
    if (step.is_example(c.row.id)) continue;
    const auto value = score(c);
    if (!value) return value.error();
    if (*value) found.push_back({std::move(static_cast<found_row&>(c)), **value, std::nullopt});
  }
  cut(found, step, distances);
  return found;
}

result<query_run::list> query_run::fused(const query_step& step, std::size_t offset) {
  const auto run_all = [&](const std::vector<query_step>& sources) -> result<std::vector<list>> {
    if (step.requires_phrases) return indexes_.with_phrases(sources.front(), sources.back());
    std::vector<list> lists;
    for (const auto& source : sources) {
      // A native list begins like the same search on its own.
      auto found = options_.dialect == query_dialect::native ? run(source) : unpaged(source);
      if (!found) return found.error();
      lists.push_back(std::move(*found));
    }
    return lists;
  };
  const bool bounds_words = options_.dialect == query_dialect::native && step.prefetch.front().threshold && step.prefetch.front().what == kind::nearest;
  if (!bounds_words) return fused_page(step, offset, options_.dialect, run_all);
  // The threshold of a native hybrid search holds for the points that only its words have found, too.
  options_.vectors = true;
  const auto run_bounded = [&](const std::vector<query_step>& sources) -> result<std::vector<list>> {
    auto lists = run_all(sources);
    if (!lists) return lists;
    if (const auto kept = indexes_.keep_near(lists->back(), sources.front()); !kept) return kept.error();
    return lists;
  };
  return fused_page(step, offset, options_.dialect, run_bounded);
}

void query_run::look_at_rows(const query_step& step, const std::function<void(const std::shared_ptr<const row_run>&, const row_fields&)>& look) const {
  const auto* line = shard_view::line_of(shards_);
  if (!line) return each_matching_row(shards_, step.accept, look);
  for (const auto& one : candidates_of_shards(*line, step, options_.vectors || step.needs_vectors())) look(one.owner, one.row);
}

result<query_run::list> query_run::diverse(const query_step& step) {
  auto candidates = step;
  candidates.mmr.reset();
  candidates.limit = step.mmr->candidates.value_or(step.limit);
  if (candidates.limit == 0) return list();
  if (const auto fits = check_vectors_held("query.mmr.candidates_limit", candidates.limit, step.target.space.layout.dimension); !fits) return fits.error();
  options_.vectors = true;
  auto found = run(candidates);
  if (!found) return found;
  read_vectors(*found);
  return diversify_near(std::move(*found), vector_view::of(step.positive.front().vector), step.target, step.mmr->diversity, step.limit);
}

result<query_run::list> query_run::by_examples(const query_step& step, std::size_t offset) {
  if (step.target.space.idf) return by_examples(with_idf(step, shards_), offset);
  const example_scorer scorer(step);
  const auto score = [&](const row_fields& row) -> std::optional<float> {
    const auto stored = step.target.of(row);
    if (!stored) return std::nullopt;
    return scorer(*stored);
  };
  if (!step.prefetch.empty()) return rescored(step, [&](const candidate& c) { return score(c.row); }, false);
  auto from_start = step;
  from_start.limit += offset;
  auto leading = search_by_examples(shards_, step, from_start.limit);
  if (!leading) return leading.error();
  explain().visited_nodes += leading->visited_nodes;
  auto found = std::move(leading->points);
  if (!leading->complete) {
    std::unordered_set<std::string_view> taken;
    for (const auto& p : found) taken.insert(p.row.id);
    list rest;
    look_at_rows(from_start, [&](const auto& owner, const row_fields& row) {
      if (step.is_example(row.id) || taken.contains(row.id)) return;
      if (const auto value = score(row)) rest.push_back({{owner, row}, *value, std::nullopt});
      // Now and then what can't be among the best goes.
      if (rest.size() >= 4 * from_start.limit + 1024) cut(rest, from_start, false);
    });
    from_start.limit -= found.size();
    cut(rest, from_start, false);
    std::ranges::move(rest, std::back_inserter(found));
  }
  found.erase(found.begin(), found.begin() + static_cast<std::ptrdiff_t>(std::min(offset, found.size())));
  cut(found, step, false);
  return found;
}

query_run::list query_run::in_order(const query_step& step) {
  if (step.what == kind::sample && !shard_view::line_of(shards_)) return unscored(sample_matching_rows(shards_, step.accept, step.limit));
  if (step.what == kind::by_id && !shard_view::line_of(shards_)) {
    listing_query query{&step.accept, step.limit, id_collation::integers_first, std::nullopt, options_.vectors};
    if (step.from) query.from = id_place{step.from->str(), step.from->integer()};
    return unscored(shard_view::list(shards_, query));
  }
  if (step.what == kind::order && !shard_view::line_of(shards_)) return ordered_points(shards_, *step.order, step.accept, step.limit, false);
  struct placed {
    scored_point point;
    long double place;
  };
  std::vector<placed> found;
  static thread_local std::minstd_rand random{std::random_device{}()};
  const auto before = [&](const placed& a, const placed& b) {
    if (step.what == kind::order && a.place != b.place) return step.order->before(a.place, b.place);
    if (step.what == kind::sample) return a.place < b.place;
    return place_of(a.point.row) < place_of(b.point.row);
  };
  const row_visitor offer = [&](const auto& owner, const row_fields& row) {
    if (step.from && place_of(row) < id_place{step.from->str(), step.from->integer()}) return;
    placed p{{{nullptr, row}, 1, std::nullopt}, 0};
    if (step.what == kind::sample) p.place = random();
    // The heap has the worst on top; what is worse needs no look at its payload.
    const bool by_value = step.what == kind::order;
    if (!by_value && found.size() == step.limit && !before(p, found.front())) return;
    if (!accepts(step, row)) return;
    if (by_value) {
      const auto value = step.order->value({owner, row});
      if (!value) return;
      p.place = *value;
      if (found.size() == step.limit && !before(p, found.front())) return;
      p.point.order_value = order_text(*value);
    }
    if (found.size() == step.limit) {
      std::pop_heap(found.begin(), found.end(), before);
      found.pop_back();
    }
    p.point.owner = owner;
    found.push_back(std::move(p));
    std::push_heap(found.begin(), found.end(), before);
  };
  look_at_rows(step, offer);
  std::sort(found.begin(), found.end(), before);
  list all;
  for (auto& p : found) all.push_back(std::move(p.point));
  return all;
}

}  // namespace waggle::ops
