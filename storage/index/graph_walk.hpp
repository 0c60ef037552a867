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
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <limits>
#include <span>
#include <utility>
#include <vector>

#include "storage/index/beam.hpp"
#include "storage/index/graph_view.hpp"
#include "storage/index/row_codes.hpp"
#include "storage/index/row_filter.hpp"

namespace waggle {

/// Rows seen by the current search: a byte per row that holds the search's number, so that starting over costs nothing
/// except once in 255 searches. Grows to the largest graph it meets.
class visited_set {
 public:
  void begin(std::size_t rows);
  /// True the first time that `row` is asked about.
  bool insert(std::uint32_t row) { return std::exchange(tags_[row + 1], epoch_) != epoch_; }
  /// Of a list that is filled up to `slots` with `no_row`: those asked about for the first time go to `out`, which has as many; returns how many.
  std::size_t insert_all(const std::uint32_t* list, std::size_t slots, std::uint32_t* out) {
    // Whether a row was seen, or is the last, no processor can guess: the first is decided without a branch, the second seldom asked.
    constexpr std::size_t at_once = 8;
    std::uint8_t* const tags = tags_.data() + 1;
    const std::uint32_t rows = rows_;
    const std::uint8_t epoch = epoch_;
    std::size_t n = 0, i = 0;
    const auto look_at = [&](std::uint32_t row) {
      out[n] = row;
      n += std::exchange(tags[static_cast<std::int32_t>(row)], epoch) < epoch;
    };
    for (; i + at_once <= slots; i += at_once) {
      if (list[i] == no_row) return n;
      if (has_damaged_link(list + i, rows)) [[unlikely]] return n;
      WAGGLE_EACH_ROW(j, at_once) look_at(list[i + j]);
    }
    for (; i < slots && list[i] < rows; ++i) look_at(list[i]);
    return n;
  }

 private:
  /// Whether one of eight mapped links is neither a row nor `no_row`. Checked one by one, they would slow a search down.
  static bool has_damaged_link(const std::uint32_t* links, std::uint32_t rows) {
    using four_links = std::uint32_t __attribute__((vector_size(16)));
    four_links first, second;
    std::memcpy(&first, links, sizeof first);
    std::memcpy(&second, links + 4, sizeof second);
    const auto outside = std::bit_cast<std::array<std::uint64_t, 2>>((first + 1 > rows) | (second + 1 > rows));
    return (outside[0] | outside[1]) != 0;
  }

  std::vector<std::uint8_t> tags_;  ///< first that of `no_row`, which counts as seen
  std::uint32_t rows_ = 0;
  std::uint8_t epoch_ = 0;
};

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
