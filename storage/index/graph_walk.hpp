#pragma once
// The walk over an HNSW graph, for searching one and for building one. One walk per search; the scratch is its memory.
//
// One beam goes down through all levels. On each the nearest few rows are expanded, not only the nearest, so level 0 begins in several places: of
// clustered rows the nearest one up there often lies in another cluster than the query.
//
// Rows are expanded a few at a time and in three steps, each while others are in the next one, so that memory has time to answer: their links are
// asked for; their unseen neighbours are picked, and the vectors of these asked for between the distances of the rows before; their own are computed.
//
// With a filter there are two ways; the caller knows how many rows are accepted, and chooses:
//
//   over all rows        refused rows are measured and walked over like others, until enough accepted ones are nearer than what is left
//   through the refused  a walk as without a filter first. What it saw of accepted rows is where a second one begins, which measures accepted
//                        rows alone: it passes through a refused neighbour to the neighbours of that (ACORN, arXiv 2403.04871)
//
// Where the query lies among refused rows and the accepted ones are elsewhere, both miss some of the nearest. The first rows seen tell.
#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <utility>
#include <vector>

#include "storage/index/beam.hpp"
#include "storage/index/graph_view.hpp"
#include "storage/index/row_codes.hpp"
#include "storage/index/row_filter.hpp"
#include "storage/index/visited_set.hpp"

namespace waggle {

struct search_stats {
  std::size_t visited_nodes = 0;  ///< rows whose neighbours were looked at
  std::size_t distances = 0;      ///< distances computed
  bool gave_up = false;           ///< it took too long, or began among rows that are refused: there may be nearer ones than it has found
  bool plateau = false;           ///< of `search_graph`: the far half of the candidates is about equally far, as near-duplicates are
};

/// How far a search goes.
struct walk_bounds {
  std::size_t ef = 0;  ///< accepted rows that are looked for
  /// With a filter: the walk gives up when it has computed more distances.
  std::size_t distances_max = std::numeric_limits<std::size_t>::max();
  /// The walk gives up where fewer of the rows around the query are accepted, or when it finds fewer than it looks for. 0: it doesn't.
  double least_share = 0;
  bool through_refused = false;  ///< measure accepted rows only: where few are accepted
  /// So many of the nearest matter: the walk ends early when what is left is far behind them. 0: it doesn't.
  std::size_t wanted = 0;
  /// For `search_graph`: rows that count as infinitely far, so that they displace no candidate and are not returned.
  row_predicate hidden;
  /// Of `adaptive_width`, which makes the walk narrower than `ef`, or wider up to `width_max`. It needs distances with an origin. 0: `ef` is the width.
  float margin = 0;
  std::size_t width_max = 0;
  /// With a margin: the caller has enough rows within this distance already. Exact for `search_graph`; for `walk_graph`, in the unit of its distances.
  float cutoff = std::numeric_limits<float>::infinity();
  /// For `search_graph`: a row that codes put beyond this distance is not read, and comes with some distance beyond it.
  float read_within = std::numeric_limits<float>::infinity();
  /// For `search_graph` over codes: no row is read. The results have estimated distances, and the scratch has all candidates.
  bool estimates_only = false;

  walk_bounds(std::size_t rows) : ef(rows) {}
  walk_bounds(std::size_t rows, std::size_t distances) : ef(rows), distances_max(distances) {}
};

/// Memory that one thread reuses from search to search, over any graphs.
struct search_scratch {
  visited_set visited;
  beam in_sight, accepted;
  std::array<std::vector<std::uint32_t>, 2> fresh;
  std::vector<std::uint32_t> unpacked;
  std::vector<float> distances;
  std::vector<double> keys;
  std::vector<neighbor> nearest;
};

struct walk_result {
  std::span<const neighbor> nearest;  ///< accepted rows, nearest first. Valid until the next walk with the scratch
  search_stats stats;
};

/// The graph has rows, and bounds.ef >= 1. Lists of levels up to `lowest` are not read but for `level0`: there a builder has those of that level.
walk_result walk_graph(const graph_view& graph, const row_distances& distances, const walk_bounds& bounds, const row_filter& accept,
                       search_scratch& scratch, std::uint32_t lowest = 0);

}  // namespace waggle
