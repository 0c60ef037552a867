// The threshold algorithm (Fagin, Lotem and Naor, 2001) over vector searches: the last hits of the searches bound the
// score of every point that none of them has returned.
#include "actors/operations/example_search.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <unordered_set>

#include "actors/operations/example_scores.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/shard/paging.hpp"

namespace waggle::ops {
namespace {

constexpr std::size_t first_probe_depth = 64, probe_depth_max = 1024, probe_depth_growth = 4;
// A scan scores about so many rows in the time that a search takes for one hit, or a listing for one row.
constexpr std::size_t scanned_rows_per_hit = 32, scanned_rows_per_listed = 8;
// Of the hits of one round, which are held with their vectors.
constexpr std::size_t probed_floats_max = 2U << 20;

/// A vector whose nearest points have the highest weighted sums, or an empty one if there is none. Inner products are
/// linear in the example, and squared distances add up to that from the weighted mean.
std::vector<float> weighted_probe(const query_step& step) {
  const auto& layout = step.target.space.layout;
  std::vector<double> sum(layout.dimension);
  double weights = 0, largest = 0;
  for (std::size_t e = 0; e < step.positive.size(); ++e) {
    const auto& values = step.positive[e].vector.values;
    const double weight = step.weights[e] * (layout.measure == metric::cosine ? inverse_norm(values) : 1);
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += weight * values[i];
    weights += weight;
  }
  for (const double value : sum) largest = std::max(largest, std::abs(value));
  const double scale = layout.measure == metric::euclidean ? weights : largest;
  constexpr double component_max = 1e15;  // sums of squares stay finite
  if (layout.measure == metric::manhattan || scale <= 0) return {};
  std::vector<float> probe;
  for (const double value : sum) {
    if (const double scaled = value / scale; std::isnan(scaled) || std::abs(scaled) > component_max) return {};
    probe.push_back(static_cast<float>(value / scale));
  }
  return probe;
}

/// In the order that `example_scorer::ceiling` expects.
std::vector<std::vector<float>> probes_of(const query_step& step) {
  if (step.exact || step.target.space.layout.kind != vector_kind::dense) return {};
  std::vector<std::vector<float>> probes;
  if (step.what == query_step::kind::best_score) {
    for (const auto& one : step.positive) probes.push_back(one.vector.values);
  } else if (step.what == query_step::kind::discover) {
    probes.push_back(step.positive.back().vector.values);
  } else if (auto probe = weighted_probe(step); !probe.empty()) {
    probes.push_back(std::move(probe));
  }
  return probes;
}

class example_search {
 public:
  example_search(shard_view::views shards, const query_step& step, std::size_t count)
      : shards_(shards), step_(step), scorer_(step), count_(count) {}

  result<leading_points> by_probes() {
    const auto probes = probes_of(step_);
    if (probes.empty()) return leading_points{};
    const auto hits_max = std::min(shard_view::count(shards_, nullptr) / scanned_rows_per_hit,
                                   probed_floats_max / step_.target.space.layout.dimension);
    const auto depth_max = std::min(probe_depth_max, hits_max / probes.size());
    for (auto depth = first_probe_depth; depth <= depth_max && !out_.complete; depth *= probe_depth_growth)
      if (const auto searched = probe_to(probes, depth); !searched) return searched.error();
    return std::move(out_);
  }

  /// A context's best score is 0, and ties go by id: so the first such points in the order of ids are the exact answer.
  leading_points by_ids() {
    if (shard_view::line_of(shards_) != nullptr) return {};  // each shard does this itself
    const auto listed_max = shard_view::count(shards_, nullptr) / scanned_rows_per_listed;
    listing_query page{&step_.accept, first_probe_depth, id_collation::integers_first, std::nullopt};
    for (std::size_t listed = 0; listed + page.limit <= listed_max && !out_.complete;) {
      const auto rows = shard_view::list(shards_, page);
      for (const auto& row : rows) score(row);
      take_above(-std::numeric_limits<float>::min());
      if (rows.size() < page.limit) break;
      listed += rows.size();
      page.from = place_of(rows.back().row);
      page.limit = std::clamp(listed / 2, first_probe_depth, point_budget::free_points);
    }
    return std::move(out_);
  }

 private:
  static constexpr float no_ceiling = -std::numeric_limits<float>::infinity();

  result<void> probe_to(const std::vector<std::vector<float>>& probes, std::size_t depth) {
    float ceiling = no_ceiling;
    for (std::size_t p = 0; p < probes.size(); ++p) {
      auto found = search_page(
          shards_,
          {.vector = probes[p], .limit = depth, .accept = &step_.accept, .ef = step_.ef, .space = step_.target.named()},
          page_depth::own);
      if (!found) return found.error();
      out_.visited_nodes += found->explain.visited_nodes;
      if (found->hits.size() == depth) {
        const auto last = step_.target.of(found->hits.back().row);
        ceiling = std::max(ceiling, last ? scorer_.ceiling(p, *last) : -no_ceiling);
      }
      for (found_row& hit : found->hits) score(std::move(hit));
    }
    count_rows_read(scored_.size());
    take_above(ceiling);
    return {};
  }

  void score(found_row found) {
    const auto stored = step_.target.of(found.row);
    if (!stored || step_.is_example(found.row.id) || taken_.contains(found.row.id)) return;
    const float value = scorer_(*stored);
    scored_.push_back({std::move(found), value, std::nullopt});
  }

  /// Ends a round. No point that it has not scored exceeds `ceiling`.
  void take_above(float ceiling) {
    const float threshold = step_.threshold.value_or(no_ceiling);
    std::erase_if(scored_, [&](const auto& point) { return point.score <= std::max(ceiling, threshold); });
    std::ranges::sort(scored_, [](const auto& a, const auto& b) {
      return a.score != b.score ? a.score > b.score : place_of(a.row) < place_of(b.row);
    });
    for (auto& point : scored_)
      if (out_.points.size() < count_ && taken_.insert(point.row.id).second) out_.points.push_back(std::move(point));
    scored_.clear();
    out_.complete = out_.points.size() == count_ || ceiling <= threshold;
  }

  shard_view::views shards_;
  const query_step& step_;
  example_scorer scorer_;
  std::size_t count_;
  std::vector<scored_point> scored_;
  leading_points out_;
  std::unordered_set<std::string_view> taken_;  ///< ids of `out_`
};

}  // namespace

result<leading_points> search_by_examples(shard_view::views shards, const query_step& step, std::size_t count) {
  example_search search(shards, step, count);
  if (step.what == query_step::kind::context) return search.by_ids();
  return search.by_probes();
}

}  // namespace waggle::ops
