#include "storage/index/graph_search.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>

#include "base/time_slice.hpp"
#include "storage/index/readable_row.hpp"
#include "storage/index/vector_codes.hpp"

namespace waggle {
namespace {

// A narrower search has no room for the errors of 4-bit codes.
constexpr std::size_t ef_per_wanted_min = 3;

class hiding_distances final : public row_distances {
 public:
  hiding_distances(const row_distances& all, row_predicate hidden) : all_(all), hidden_(hidden) {}
  void distances_to(const std::uint32_t* rows, std::size_t count, float* out) const override { distances_before(rows, count, {}, out); }
  void prefetch(const std::uint32_t* rows, std::size_t count) const override { all_.prefetch(rows, count); }
  void distances_before(const std::uint32_t* rows, std::size_t count, std::span<const std::uint32_t> next, float* out) const override {
    all_.distances_before(rows, count, next, out);
    for (std::size_t i = 0; i < count; ++i)
      if (hidden_(rows[i])) out[i] = std::numeric_limits<float>::infinity();
  }
  std::optional<float> origin() const override { return all_.origin(); }

 private:
  const row_distances& all_;
  row_predicate hidden_;
};

/// `walk_graph` without the hidden rows.
walk_result walk_visible(const graph_view& graph, const row_distances& distances, const walk_bounds& bounds, const row_filter& accept, search_scratch& scratch) {
  if (!bounds.hidden) return walk_graph(graph, distances, bounds, accept, scratch);
  const auto stats = walk_graph(graph, hiding_distances(distances, bounds.hidden), bounds, accept, scratch).stats;
  std::erase_if(scratch.nearest, [&](const neighbor& n) { return bounds.hidden(n.row); });
  return {scratch.nearest, stats};
}

/// The candidates of a walk by 4-bit codes, with their distances by `fine`. None: there are no such codes, or they are too coarse here.
std::optional<walk_result> walk_by_four_bits(const graph_view& graph, const row_distances& fine, const walk_bounds& bounds, const row_filter& accept,
                                             search_scratch& scratch) {
  const auto* coded = dynamic_cast<const coded_query*>(&fine);
  const auto coarse = coded && bounds.ef >= ef_per_wanted_min * bounds.wanted ? coded->by_four_bits() : std::nullopt;
  if (!coarse) return std::nullopt;
  auto walk = walk_visible(graph, *coarse, bounds, accept, scratch);
  if (walk.stats.gave_up) return walk;
  walk.stats.distances += walk.nearest.size();
  return refine_candidates(fine, bounds.wanted, scratch.nearest, bounds.cutoff) ? std::optional(walk) : std::nullopt;
}

bool ends_in_plateau(const row_distances& distances, std::span<const neighbor> nearest) {
  constexpr float rise_max = 0.02f;
  if (nearest.empty()) return false;
  const float last = nearest.back().distance;
  return last - nearest[nearest.size() / 2].distance <= rise_max * std::fabs(last - distances.origin().value_or(0));
}

}  // namespace

search_stats search_graph(const graph_view& graph, const vector_block& block, const prepared_query& query,
                          const walk_bounds& bounds, const row_filter& accept, top_k& out, search_scratch& scratch) {
  assert(graph.count <= block.count);
  assert(query.dimension() == block.dimension && query.measure() == block.measure);
  if (graph.count == 0 || out.k() == 0) return {};
  walk_bounds within = bounds;
  within.ef = std::min<std::size_t>(std::max(bounds.ef, out.k()), graph.count) * (block.codes ? block.codes->reach() : 1);
  if (within.wanted == 0) within.wanted = std::min(out.k(), within.ef);
  search_stats by_codes;
  if (block.codes) {
    const auto estimates = block.codes->distances_from(query);
    if (const auto* coded = dynamic_cast<const coded_query*>(estimates.get())) within.cutoff = coded->number_at(bounds.cutoff);
    const auto coarse = walk_by_four_bits(graph, *estimates, within, accept, scratch);
    const auto [nearest, stats] = coarse ? *coarse : walk_visible(graph, *estimates, within, accept, scratch);
    by_codes = stats;
    if (stats.gave_up) return by_codes;  // nobody reads vectors for a walk that is of no use
    if (bounds.estimates_only) {
      for (const neighbor& n : nearest) out.push(n);
      by_codes.plateau = true;
      return by_codes;
    }
    top_k best(out.k());
    by_codes.distances += rescore(block, query, *estimates, nearest, best, bounds.read_within);
    if (!too_coarse(*block.codes, *estimates, nearest, best)) {
      for (const neighbor& n : best.sorted()) out.push(n);
      // Rough codes scatter the distances of near-duplicates.
      by_codes.plateau = block.codes->reach() > 1 || ends_in_plateau(*estimates, nearest);
      return by_codes;
    }
  }
  const exact_distances exact(block, query);
  within.cutoff = bounds.cutoff;
  auto [nearest, stats] = walk_visible(graph, exact, within, accept, scratch);
  stats.plateau = block.codes || ends_in_plateau(exact, nearest);
  for (const neighbor& n : nearest) out.push(n);
  stats.distances += by_codes.distances;
  stats.visited_nodes += by_codes.visited_nodes;
  return stats;
}

bool too_coarse(const row_codes& codes, const row_distances& estimates, std::span<const neighbor> nearest, const top_k& best) {
  if (codes.reach() > 1 || nearest.size() < 2 * best.k()) return false;
  const auto least = estimates.least(nearest.back());
  return least && *least < best.bound();
}

std::size_t rescore(const vector_block& block, const prepared_query& query, const row_distances& estimates, std::span<const neighbor> nearest, top_k& out,
                    float read_within) {
  // Codes may mistake the order of rows that are nearly as near: exact distances for more and more, as long as it may help.
  constexpr std::size_t at_once = 16, in_vain = 4;
  const exact_distances exact(block, query);
  const std::size_t reach = block.codes->reach();
  std::size_t looked_at = 0, of_use = std::min(out.k(), nearest.size());
  while (looked_at < nearest.size()) {
    const auto least = estimates.least(nearest[looked_at]);
    const std::size_t anyway = (least ? 1 : reach) * (of_use + of_use / 4 + in_vain);
    if (looked_at >= anyway && (!least || *least > out.bound())) break;
    const std::size_t n = std::min({at_once, nearest.size() - looked_at, looked_at < anyway ? anyway - looked_at : at_once});
    std::uint32_t rows[at_once];
    float distances[at_once];
    std::size_t places[at_once], read = 0;
    for (std::size_t i = looked_at; i < looked_at + n; ++i) {
      const auto beyond = std::isinf(read_within) ? std::nullopt : estimates.least(nearest[i]);
      if (beyond && *beyond > read_within) {
        out.push({*beyond, nearest[i].row});
        continue;
      }
      places[read] = i;
      rows[read++] = nearest[i].row;
    }
    exact.prefetch(rows, read);
    exact.distances_to(rows, read, distances);
    for (std::size_t i = 0; i < read; ++i) {
      if (out.wants({distances[i], rows[i]})) of_use = std::max(of_use, places[i] + 1);
      out.push({distances[i], rows[i]});
    }
    looked_at += n;
  }
  return looked_at;
}

bool four_bits_suffice(const graph_view& graph, const vector_block& block) {
  constexpr std::size_t probes = 32, failures_max = 3;
  search_scratch scratch;
  walk_bounds bounds(hnsw_params{}.ef_search);
  bounds.wanted = 10;
  std::size_t failures = 0;
  for (std::size_t i = 0; i < probes && failures <= failures_max; ++i) {
    end_slice_if_over();
    const prepared_query query(block.measure, {readable_row(block, i * graph.count / probes), block.dimension});
    failures += !walk_by_four_bits(graph, *block.codes->distances_from(query), bounds, {}, scratch);
  }
  return failures <= failures_max;
}

bool keep_order(const row_codes& codes, const graph_view& graph, const vector_block& block) {
  constexpr std::uint32_t samples = 64;
  const std::size_t neighbours_min = std::min(8u, 2 * graph.m);
  std::size_t wanted = 0, kept = 0;
  std::vector<float> exact(graph.stride), coded(graph.stride);
  // Rows from all over the block; in a graph that is being built most have no neighbours yet.
  constexpr std::uint64_t golden = 0x9e3779b97f4a7c15;
  std::uint32_t looked_at = 0;
  for (std::uint64_t i = 0; i < graph.count && looked_at < samples; ++i) {
    const auto row = static_cast<std::uint32_t>((i * golden >> 32) * graph.count >> 32);
    const auto* list = graph.level0_list(row);
    const auto n = static_cast<std::size_t>(std::find(list, list + graph.stride, no_row) - list);
    if (n < neighbours_min) continue;
    ++looked_at;
    const prepared_query query(block.measure, {readable_row(block, row), block.dimension});
    distances_to(block, query, list, n, exact.data());
    codes.distances_from(query)->distances_to(list, n, coded.data());
    // The nearest quarter shall be in the nearer half; by fine codes the nearest two among four, however many far ones the list has.
    const std::size_t among = codes.reach() == 1 ? neighbours_min : n;
    top_k nearest(std::max<std::size_t>(among / 4, 1)), nearer(std::max<std::size_t>(among / 2, 2));
    for (std::size_t i = 0; i < n; ++i) {
      nearest.push({exact[i], list[i]});
      nearer.push({coded[i], list[i]});
    }
    const auto half = nearer.sorted();
    for (const auto& one : nearest.sorted()) {
      ++wanted;
      kept += std::ranges::count(half, one.row, &neighbor::row) > 0;
    }
  }
  // Less is asked of those that are known to be rough.
  return static_cast<double>(kept) >= (codes.reach() == 1 ? 0.9 : 0.7) * static_cast<double>(wanted);
}

}  // namespace waggle
