// Measures a graph's recall with probe queries. A row stands in for a query like the rows: it is hidden from its own
// search, whose way it would otherwise shorten. Seeded, so the same file gives the same result at every start.
#include <algorithm>
#include <array>
#include <numeric>
#include <random>

#include "base/time_slice.hpp"
#include "storage/index/checked_graph.hpp"

namespace waggle {
namespace {

constexpr std::size_t probes_min = 64, draws_per_probe = 8;
constexpr std::size_t probe_hits = 10, probe_rescored = 18;
constexpr std::size_t default_ef = hnsw_params{}.ef_search;
// The goal is 0.95. The margins cover the sampling error: the default `ef` stays if it reaches the first value, and a
// graph that is known to be difficult is held to the second.
constexpr double recall_sufficient = 0.975, recall_target = 0.985;
// Below this, a graph that no `ef` repairs is not even searched with a tuned one.
constexpr double recall_useless = 0.8;
// So many floats stay in the cache while all probes are compared with them.
constexpr std::size_t cached_floats = 8192;

struct probe {
  prepared_query query;
  std::uint32_t row;  ///< that the query is, or `no_row`
  top_k exact{probe_hits};
};

}  // namespace

class graph_calibration {
 public:
  explicit graph_calibration(checked_graph& graph) : graph_(graph), block_(graph.block_) {}

  void run() {
    if (block_.count <= default_ef) return;
    for (std::uint32_t row = 0; row < block_.count; ++row) {
      if (!graph_.duplicates_.contains(row)) rows_.push_back(row);
    }
    if (rows_.size() <= probe_hits) return;
    measure_spread();
    auto like = probes_like_rows();
    graph_.like_rows_ = requirement_of(like);
    if ((block_.measure == metric::euclidean && !has_rough_codes()) || graph_.like_rows_.binding) return;
    // By dot product, rows link to the long rows of their own direction. What is best in another may have few links.
    // By cosine, the best rows for an opposed query lie all around the edge of the data.
    // The error of rough codes grows with the distance from the query.
    auto unlike = probes_unlike_rows();
    graph_.unlike_rows_ = requirement_of(unlike);
    const float lowest = std::ranges::min(affinities(like));
    graph_.unlike_below_ = std::midpoint(lowest, std::ranges::max(affinities(unlike)));
  }

 private:
  bool has_rough_codes() const { return block_.codes != nullptr && block_.codes->reach() > 1; }
  /// With rough codes, recall is often close to the goal.
  std::size_t probe_count() const { return has_rough_codes() ? 2 * probes_min : probes_min; }
  std::uint32_t draw_row() { return rows_[random_() % rows_.size()]; }

  /// A high quantile: most pairs may be near-duplicates, and a few may have an outlier.
  void measure_spread() {
    std::array<float, 256> pairs{};
    for (float& pair : pairs) {
      const float* first = block_.row(draw_row());
      pair = graph_.separation(first, block_.row(draw_row()));
    }
    std::ranges::sort(pairs);
    graph_.spread_ = pairs[pairs.size() * 9 / 10];
  }

  /// Into `found_`. False: the search notices by itself that it needs a scan.
  bool search(const prepared_query& query, std::size_t ef, std::uint32_t without) {
    end_slice_if_over();
    const auto hidden = [without](std::uint32_t row) { return row == without; };
    walk_bounds bounds(ef);
    bounds.wanted = probe_hits;
    bounds.hidden = row_predicate(hidden);
    const auto stats = graph_.search(query, bounds, false, {}, probe_rescored, found_, scratch_);
    return !stats.gave_up && found_.size() >= probe_hits;
  }

  /// Only those that the graph answers: the others would dilute its failures.
  std::vector<probe> probes_like_rows() {
    std::vector<probe> probes;
    for (std::size_t i = 0; i < draws_per_probe * probe_count() && probes.size() < probe_count(); ++i) {
      const auto row = draw_row();
      prepared_query query(block_.measure, {block_.row(row), block_.dimension});
      if (search(query, default_ef, row)) probes.push_back({std::move(query), row});
    }
    return probes;
  }

  /// Rows with all signs reversed, and with random signs.
  std::vector<probe> probes_unlike_rows() {
    std::vector<probe> probes;
    for (std::size_t i = 0; i < probe_count(); ++i) {
      const float* row = block_.row(draw_row());
      std::vector<float> values(row, row + block_.dimension);
      for (float& value : values) value = i % 2 == 0 || random_() % 2 == 0 ? -value : value;
      probes.push_back({prepared_query(block_.measure, values), no_row});
    }
    return probes;
  }

  void search_exactly(std::vector<probe>& probes) const {
    const auto batch = std::max<std::size_t>(8, cached_floats / block_.dimension / 8 * 8);
    std::vector<float> distances(batch);
    for (std::size_t first = 0; first < rows_.size(); first += batch) {
      end_slice_if_over();
      const auto rows = std::span(rows_).subspan(first, std::min(batch, rows_.size() - first));
      for (auto& one : probes) {
        distances_to(block_, one.query, rows.data(), rows.size(), distances.data());
        for (std::size_t i = 0; i < rows.size(); ++i) {
          if (distances[i] <= one.exact.bound() && rows[i] != one.row) one.exact.push({distances[i], rows[i]});
        }
      }
    }
  }

  bool misses_own_row(const probe& one, std::size_t ef) {
    if (one.row == no_row) return false;
    float own = 0;
    distances_to(block_, one.query, &one.row, 1, &own);
    return own < one.exact.bound() && search(one.query, ef, no_row) &&
           std::ranges::find(found_, own, &neighbor::distance) == found_.end();
  }

  /// Recall@10 with ties as hits, or the share of rows that their own vector finds, whichever is lower.
  double recall_at(const std::vector<probe>& probes, std::size_t ef) {
    std::size_t missed = 0, lost = 0;
    for (const auto& one : probes) {
      if (misses_own_row(one, ef)) ++lost;
      if (!search(one.query, ef, one.row)) continue;
      for (std::size_t i = 0; i < probe_hits; ++i) missed += found_[i].distance > one.exact.bound() ? 1 : 0;
    }
    return 1 -
           static_cast<double>(std::max(missed, lost * probe_hits)) / static_cast<double>(probes.size() * probe_hits);
  }

  checked_graph::requirement requirement_of(std::vector<probe>& probes) {
    if (probes.size() < probe_count() / 2) return {checked_graph::must_scan, true};
    search_exactly(probes);
    const double by_default = recall_at(probes, default_ef);
    if (by_default >= recall_sufficient) return {};
    auto sufficient = checked_graph::must_scan;
    for (auto ef = default_ef * 3 / 2; ef <= graph_.ef_max(); ef += ef / 2) {
      const double recall = recall_at(probes, ef);
      if (recall >= recall_target) return {ef, false};
      if (recall >= recall_sufficient) sufficient = std::min(sufficient, ef);
    }
    return {sufficient, sufficient == checked_graph::must_scan && by_default < recall_useless};
  }

  std::vector<float> affinities(std::vector<probe>& probes) const {
    std::vector<float> all;
    all.reserve(probes.size());
    for (auto& one : probes) all.push_back(graph_.affinity(one.query, one.exact.sorted().front().row));
    return all;
  }

  checked_graph& graph_;
  const vector_block& block_;
  std::mt19937_64 random_{block_.count};
  std::vector<std::uint32_t> rows_;  ///< all but the duplicates
  search_scratch scratch_;
  std::vector<neighbor> found_;
};

checked_graph::checked_graph(const graph_view& graph, const vector_block& block, duplicate_rows duplicates)
    : graph_(graph), block_(block), duplicates_(std::move(duplicates)) {
  graph_calibration(*this).run();
}

}  // namespace waggle
