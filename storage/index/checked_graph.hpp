#pragma once
// A graph together with what is known about its recall (ADR 0052). Probe queries, compared with exact search, tell how
// large `ef` must be. Each search is also checked for the signs of a failure, and is then widened or given up.
// Immutable once made; any thread.
#include <limits>
#include <span>
#include <utility>
#include <vector>

#include "storage/index/duplicate_rows.hpp"
#include "storage/index/graph_search.hpp"

namespace waggle {

class checked_graph {
 public:
  /// In place of an `ef`: no graph search that is cheaper than a scan finds enough.
  static constexpr std::size_t must_scan = std::numeric_limits<std::size_t>::max();

  /// What queries like the rows need.
  struct requirement {
    std::size_t ef = 0;
    bool binding = false;  ///< also for a tuned `ef`
    std::size_t applied_to(std::size_t asked, bool tuned) const {
      return tuned && !binding ? asked : std::max(asked, ef);
    }
  };

  /// What a query needs whose best row has at most this `affinity`.
  struct distance_class {
    float affinity_max;
    std::size_t ef;
  };

  struct calibration {
    float spread = 0;  ///< the `separation` of two unrelated rows
    requirement like_rows;
    std::vector<distance_class> distant;
  };

  /// Runs the probes, which read all rows: for a background thread. `graph` and `block` outlive the object.
  checked_graph(const graph_view& graph, const vector_block& block, duplicate_rows duplicates);
  /// With what they have found before, for the same graph, rows and codes.
  checked_graph(const graph_view& graph, const vector_block& block, duplicate_rows duplicates, calibration known)
      : graph_(graph), block_(block), duplicates_(std::move(duplicates)), calibration_(std::move(known)) {}

  const calibration& calibrated() const { return calibration_; }
  const duplicate_rows& duplicates() const { return duplicates_; }

  /// `ef`, a larger one, or `must_scan`. A `tuned` value is somebody's choice, and stands unless the graph is useless.
  std::size_t ef_for(std::size_t ef, bool tuned) const { return calibration_.like_rows.applied_to(ef, tuned); }

  /// As `search_graph`, without the rows of `duplicates()`. `out` becomes the nearest `count` rows, nearest first, and
  /// further ones if a tie with the last wanted row goes on. After `gave_up` the caller has to scan.
  search_stats search(const prepared_query& query, walk_bounds bounds, bool tuned, const row_filter& accept,
                      std::size_t count, std::vector<neighbor>& out, search_scratch& scratch) const;

  /// Whether near-duplicates fill the far half of `candidates`, where they may have displaced better rows.
  bool is_crowded(const prepared_query& query, std::span<const neighbor> candidates) const;

 private:
  friend class graph_calibration;

  /// The `ef` with which to repeat a search that ran with `ef` and left `scratch`; `ef` if its result stands.
  std::size_t ef_needed(const prepared_query& query, std::size_t ef, bool tuned, bool plateau,
                        const search_scratch& scratch) const;
  /// A scan is cheaper than a wider search.
  std::size_t ef_max() const;
  /// Higher is nearer, and comparable between queries: for dot, the query is scaled to unit length.
  float affinity(const prepared_query& query, std::uint32_t row) const;
  /// Squared Euclidean; under cosine, between the directions.
  float separation(const float* a, const float* b) const;

  const graph_view& graph_;
  const vector_block& block_;
  duplicate_rows duplicates_;
  calibration calibration_;
};

/// `sorted` holds the nearest of `candidates` by exact distance. If it ends within a tie with its `wanted`th row, it
/// becomes all of them, so that the caller can break the tie by id. Returns the number of distances computed.
std::size_t complete_ties(const vector_block& block, const prepared_query& query, std::span<const neighbor> candidates,
                          std::size_t wanted, std::vector<neighbor>& sorted);

}  // namespace waggle
