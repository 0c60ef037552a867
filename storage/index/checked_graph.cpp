// The checks of each search. The constructor is in graph_calibration.cpp.
#include "storage/index/checked_graph.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/limits.hpp"
#include "base/work_limit.hpp"
#include "storage/index/binary_codes.hpp"

namespace waggle {
namespace {

// Rows are near-duplicates if their separation is below this share of that from the query,
constexpr float crowd_of_query = 0.1F;
// or below this share of that of unrelated rows, where codes and dot products no longer tell them apart.
constexpr float crowd_of_spread = 0.01F;
// Rows whose binary codes put them this many times as far apart are not read to make sure.
constexpr float apart_by_codes = 3;
// With fewer dimensions the rows nearest to any distant query lie close together, and a graph finds them all the same.
constexpr std::size_t crowd_dimension_min = 8;
constexpr std::size_t crowd_candidates_min = 16;
constexpr std::size_t widening = 4;
constexpr std::size_t rows_per_ef = 16;
constexpr std::size_t distinct_candidates_min = 25;
constexpr std::size_t rare_duplicates_one_in = 50;
constexpr std::size_t width_per_ef_max = 16;

/// For `adaptive_width`. Fitted so that the default `ef` gives a recall@10 above 0.99 on embeddings.
float margin_for(std::size_t ef, std::size_t rows) {
  constexpr float usual_margin = 3, usual_rows = 100'000, rows_min = 10'000, default_ef = hnsw_params{}.ef_search;
  const float size = std::max(static_cast<float>(rows), rows_min) / usual_rows;
  return usual_margin * std::pow(size, 0.25F) * std::pow(static_cast<float>(ef) / default_ef, 0.75F);
}

/// Among the candidates, or among the rows that guided a filtered search.
bool has_duplicate(const duplicate_rows& duplicates, const search_scratch& scratch) {
  for (std::size_t i = 0; i < scratch.in_sight.size(); ++i) {
    if (duplicates.contains(scratch.in_sight[i].row)) return true;
  }
  return std::ranges::any_of(scratch.nearest, [&](const neighbor& n) { return duplicates.contains(n.row); });
}

/// Whether small groups of identical rows leave too few different candidates to search from.
bool has_few_distinct(std::span<const neighbor> candidates) {
  if (candidates.size() < 2 * distinct_candidates_min) return false;
  const auto enough = std::min(distinct_candidates_min, candidates.size() / widening);
  std::size_t distinct = 1;
  for (std::size_t i = 1; i < candidates.size() && distinct < enough; ++i) {
    distinct += candidates[i].distance != candidates[i - 1].distance ? 1 : 0;
  }
  return distinct < enough;
}

}  // namespace

std::size_t checked_graph::ef_max() const { return std::min(limits::ef_search_max, graph_.count / rows_per_ef); }

float checked_graph::affinity(const prepared_query& query, std::uint32_t row) const {
  float distance = 0;
  distances_to(block_, query, &row, 1, &distance);
  const bool dot = block_.measure == metric::dot;
  const float length = dot ? std::sqrt(best_kernels().dot(query.data(), query.data(), query.dimension())) : 1;
  return std::isfinite(distance / length) ? -distance / length : 0;
}

float checked_graph::separation(const float* a, const float* b) const {
  static const kernels& k = best_kernels();
  const auto n = block_.dimension;
  if (block_.measure != metric::cosine) return k.l2_squared(a, b, n);
  const float cosine = k.dot(a, b, n) / std::sqrt(k.dot(a, a, n)) / std::sqrt(k.dot(b, b, n));
  return std::isfinite(cosine) ? std::max(0.0F, 2 - 2 * cosine) : 2;
}

bool checked_graph::is_crowded(const prepared_query& query, std::span<const neighbor> candidates) const {
  const auto size = candidates.size();
  if (size < crowd_candidates_min || block_.dimension < crowd_dimension_min) return false;
  const std::array rows{candidates[size / 2].row, candidates[size * 3 / 4].row, candidates.back().row};
  const bool dot = block_.measure == metric::dot;
  const auto near_at = [&](float from_query) {
    // The length of a query does not matter to dot, so neither does its place.
    return std::max(dot ? 0 : crowd_of_query * from_query,
                    block_.codes || dot ? crowd_of_spread * calibration_.spread : 0);
  };
  if (const auto* bits = dynamic_cast<const binary_codes*>(block_.codes)) {
    const float distance = candidates[size * 3 / 4].distance;
    const float apart = apart_by_codes * near_at(block_.measure == metric::cosine ? 2 + 2 * distance : distance);
    if (bits->separation(rows[0], rows[1], block_.measure) > apart &&
        bits->separation(rows[1], rows[2], block_.measure) > apart)
      return false;
  }
  std::vector<float> from_disk(block_.reader ? rows.size() * block_.dimension : 0);
  if (block_.reader) block_.reader->read(block_, rows.data(), rows.size(), from_disk.data());
  const auto floats = [&](std::size_t i) {
    return block_.reader ? &from_disk[i * block_.dimension] : block_.row(rows[i]);
  };
  const float near = near_at(separation(query.data(), floats(1)));
  return separation(floats(0), floats(1)) < near || separation(floats(1), floats(2)) < near;
}

std::size_t checked_graph::ef_needed(const prepared_query& query, std::size_t ef, bool tuned, bool plateau,
                                     const search_scratch& scratch) const {
  auto needed = plateau && is_crowded(query, scratch.nearest) ? widening * ef : ef;
  if (tuned) return needed;
  // Only the default width is checked, because vectors of small integers tie at any width.
  if (ef < widening * hnsw_params{}.ef_search && has_few_distinct(scratch.nearest)) needed = widening * ef;
  if (calibration_.distant.empty()) return needed;
  const float best = affinity(query, scratch.in_sight[0].row);
  for (const auto& of : calibration_.distant) {
    if (best <= of.affinity_max) needed = std::max(needed, of.ef);
  }
  return needed;
}

search_stats checked_graph::search(const prepared_query& query, walk_bounds bounds, bool tuned,
                                   const row_filter& accept, std::size_t count, std::vector<neighbor>& out,
                                   search_scratch& scratch) const {
  const auto hidden = [this, also = bounds.hidden](std::uint32_t row) {
    return duplicates_.contains(row) || (also && also(row));
  };
  // Hiding costs a call per distance. Few searches end among rare duplicates, and those are repeated instead.
  bool exposed = duplicates_.rows() != 0 && duplicates_.rows() * rare_duplicates_one_in < block_.count;
  if (duplicates_.rows() != 0 && !exposed) bounds.hidden = row_predicate(hidden);
  search_stats total;
  while (true) {
    if (!tuned) {
      // An `ef` that only makes room for many results asks for no higher recall.
      const auto ef =
          bounds.ef > bounds.wanted ? bounds.ef : std::min(bounds.ef, ef_for(hnsw_params{}.ef_search, false));
      bounds.margin = margin_for(ef, graph_.count);
      bounds.width_max = std::min(width_per_ef_max * ef, ef_max());
    }
    top_k nearest(count);
    const auto stats = search_graph(graph_, block_, query, bounds, accept, nearest, scratch);
    total.distances += stats.distances;
    total.visited_nodes += stats.visited_nodes;
    if (exposed && has_duplicate(duplicates_, scratch)) {
      exposed = false;
      bounds.hidden = row_predicate(hidden);
      continue;
    }
    if (stats.gave_up || nearest.size() == 0) break;
    const auto needed = ef_needed(query, bounds.ef, tuned, stats.plateau, scratch);
    if (needed == bounds.ef) {
      const auto sorted = nearest.sorted();
      out.assign(sorted.begin(), sorted.end());
      if (!bounds.estimates_only) total.distances += complete_ties(block_, query, scratch.nearest, bounds.wanted, out);
      return total;
    }
    if (needed > ef_max()) break;
    bounds.ef = needed;
    work_limit::check();
  }
  total.gave_up = true;
  return total;
}

std::size_t complete_ties(const vector_block& block, const prepared_query& query, std::span<const neighbor> candidates,
                          std::size_t wanted, std::vector<neighbor>& sorted) {
  if (wanted == 0 || sorted.size() <= wanted || sorted[wanted - 1].distance != sorted.back().distance) return 0;
  std::vector<std::uint32_t> rows(candidates.size());
  std::ranges::transform(candidates, rows.begin(), &neighbor::row);
  top_k all(rows.size());
  scan_rows(block, query, rows, all);
  const auto nearest = all.sorted();
  sorted.assign(nearest.begin(), nearest.end());
  return rows.size();
}

}  // namespace waggle
