// Measures a graph's recall with probe queries. A row stands in for a query like the rows: it is hidden from its own
// search, whose way it would otherwise shorten. Seeded, so the same file gives the same result at every start.
#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>
#include <random>

#include "base/time_slice.hpp"
#include "storage/index/batch_scan.hpp"
#include "storage/index/checked_graph.hpp"
#include "storage/index/readable_row.hpp"

namespace waggle {
namespace {

constexpr std::size_t probes_min = 64, draws_per_probe = 8;
constexpr std::size_t distance_classes = 4, probes_per_class = 40;
constexpr std::size_t probe_hits = 10, probe_rescored = 18;
constexpr std::size_t default_ef = hnsw_params{}.ef_search;
// The margins above the goal cover the sampling error. An `ef` stays if it is sufficient, or confirmed by a larger
// sample. A graph that is known to be difficult is held to the target.
constexpr double recall_goal = 0.95, recall_confirmed = 0.97, recall_sufficient = 0.975, recall_target = 0.985;
// Below this, a graph that no `ef` repairs is not even searched with a tuned one.
constexpr double recall_useless = 0.8;

struct probe {
  prepared_query query;
  std::uint32_t row;  ///< that the query was made from
  bool is_row;        ///< unchanged
  float affinity;     ///< of the best row that the graph search found
  top_k exact{probe_hits};
  bool perfect = false;  ///< and so presumably with any larger `ef`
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
    calibrate_like_rows();
    if (graph_.calibration_.like_rows.ef != checked_graph::must_scan) calibrate_distant();
  }

 private:
  bool has_rough_codes() const { return block_.codes != nullptr && block_.codes->reach() > 1; }
  /// With rough codes, recall is often close to the goal.
  std::size_t probe_count(std::size_t usual) const { return has_rough_codes() ? 2 * usual : usual; }
  std::uint32_t draw_row() { return rows_[random_() % rows_.size()]; }

  /// A high quantile: most pairs may be near-duplicates, and a few may have an outlier.
  void measure_spread() {
    std::array<float, 256> pairs{};
    for (float& pair : pairs) {
      const float* first = readable_row(block_, draw_row());
      pair = graph_.separation(first, readable_row(block_, draw_row()));
    }
    std::ranges::sort(pairs);
    graph_.calibration_.spread = pairs[pairs.size() * 9 / 10];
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

  /// Turns `values` away from its direction, by 55 to 180 degrees. A copy with random signs is almost orthogonal to it.
  void turn_away(std::vector<float>& values) {
    const float angle = static_cast<float>(55 + random_() % 126) * std::numbers::pi_v<float> / 180;
    const float along = std::cos(angle), across = std::sin(angle);
    for (float& value : values) value *= random_() % 2 == 0 ? along + across : along - across;
  }

  /// Only those that the graph answers: the others would dilute its failures.
  std::vector<probe> draw_probes(std::size_t count, bool are_rows, std::size_t ef) {
    std::vector<probe> probes;
    for (std::size_t i = 0; i < draws_per_probe * count && probes.size() < count; ++i) {
      const auto row = draw_row();
      const float* drawn = readable_row(block_, row);
      std::vector<float> values(drawn, drawn + block_.dimension);
      if (!are_rows) turn_away(values);
      prepared_query query(block_.measure, values);
      if (!search(query, ef, row)) continue;
      const float affinity = graph_.affinity(query, scratch_.in_sight[0].row);
      probes.push_back({std::move(query), row, are_rows, affinity});
    }
    search_exactly(probes);
    return probes;
  }

  void search_exactly(std::vector<probe>& probes) const {
    std::vector<batch_query> batch;
    batch.reserve(probes.size());
    for (auto& one : probes) batch.push_back({&one.query, one.row, &one.exact});
    const auto is_duplicate = [this](std::uint32_t row) { return graph_.duplicates_.contains(row); };
    scan_batch(block_, batch, row_predicate(is_duplicate));
  }

  bool misses_own_row(const probe& one, std::size_t ef) {
    if (!one.is_row) return false;
    float own = 0;
    distances_to(block_, one.query, &one.row, 1, &own);
    return own < one.exact.bound() && search(one.query, ef, no_row) &&
           std::ranges::find(found_, own, &neighbor::distance) == found_.end();
  }

  /// Recall@10 with ties as hits, or the share of rows that their own vector finds, whichever is lower.
  /// Ends early with a value below `least` once it is certain to be.
  double recall_at(std::span<probe> probes, std::size_t ef, double least = recall_sufficient) {
    std::size_t missed = 0, lost = 0;
    double recall = 1;
    for (auto& one : probes) {
      if (one.perfect) continue;
      const auto before = missed + lost;
      if (misses_own_row(one, ef)) lost += probe_hits;
      if (search(one.query, ef, one.row)) {
        for (std::size_t i = 0; i < probe_hits; ++i) missed += found_[i].distance > one.exact.bound() ? 1 : 0;
      }
      one.perfect = missed + lost == before;
      recall = 1 - static_cast<double>(std::max(missed, lost)) / static_cast<double>(probes.size() * probe_hits);
      if (recall < least) break;
    }
    return recall;
  }

  /// The `ef` that the probes need, given that `from` is too small.
  std::size_t larger_ef(std::span<probe> probes, std::size_t from) {
    auto sufficient = checked_graph::must_scan;
    for (auto ef = from * 3 / 2; ef <= graph_.ef_max(); ef += ef / 2) {
      const double recall = recall_at(probes, ef);
      if (recall >= recall_target) return ef;
      if (recall >= recall_sufficient) sufficient = std::min(sufficient, ef);
    }
    return sufficient;
  }

  void calibrate_like_rows() {
    const auto count = probe_count(probes_min);
    auto probes = draw_probes(count, true, default_ef);
    if (probes.size() < count / 2) {
      graph_.calibration_.like_rows = {checked_graph::must_scan, true};
      return;
    }
    double recall = recall_at(probes, default_ef, recall_useless);
    // Every ordinary query pays for a false alarm, so a near miss gets a larger sample.
    if (recall >= recall_goal && recall < recall_sufficient) {
      std::ranges::move(draw_probes(3 * count, true, default_ef), std::back_inserter(probes));
      recall = recall_at(probes, default_ef, recall_useless);
      if (recall >= recall_confirmed) return;
    }
    if (recall >= recall_sufficient) return;
    const auto ef = larger_ef(probes, default_ef);
    graph_.calibration_.like_rows = {ef, ef == checked_graph::must_scan && recall < recall_useless};
  }

  /// The best rows for a distant query lie all around the edge of the data, with few links between them, and the error
  /// of codes grows with the distance. Each class of distance gets its own `ef`, so that a query pays only for its own.
  void calibrate_distant() {
    auto ef = std::max(default_ef, graph_.calibration_.like_rows.ef);
    const auto size = probe_count(probes_per_class);
    auto probes = draw_probes(distance_classes * size, false, ef);
    std::ranges::stable_sort(probes, std::greater(), &probe::affinity);
    std::vector<checked_graph::distance_class> classes;
    for (std::size_t first = 0; first < probes.size() && ef != checked_graph::must_scan; first += size) {
      const auto members = std::span(probes).subspan(first, std::min(size, probes.size() - first));
      if (recall_at(members, ef) >= recall_sufficient) continue;
      ef = larger_ef(members, ef);
      classes.push_back({members.front().affinity, ef});
    }
    graph_.calibration_.distant = std::move(classes);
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
