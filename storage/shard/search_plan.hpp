#pragma once
// How a run of rows with a graph is searched when it is known how many of them match: the way that is reckoned to take the least time. Pure.
#include <cstddef>

namespace waggle {

enum class search_plan {
  scan,          ///< every match gets a distance
  walk,          ///< a graph walk over all rows, which returns matches
  walk_matches,  ///< one that measures matches only, and passes through the others
};

struct matches_to_search {
  std::size_t rows = 0;
  std::size_t matches = 0;  ///< of the rows
  std::size_t wanted = 0;   ///< matches that a walk looks for
  std::size_t bytes = 0;    ///< of a row, from which its distance is computed
  std::size_t sketch_bytes = 0;  ///< of a row in the sketch; 0: there is none
  bool has_excerpt = false;      ///< there is a sketch of the matches alone
  bool has_four_bits = false;    ///< a scan reads half of `bytes`
};

struct planned_search {
  search_plan plan;
  double walk_ns;  ///< what the better walk is reckoned to take
  double scan_ns;
  /// When the walk shall give up: after so many distances it has taken as long as the scan, and twice what was reckoned,
  std::size_t distances_max;
  /// and where fewer of the rows around the query match, it would miss some of the nearest, or take too long.
  double least_share;
};

planned_search plan_search(const matches_to_search& what);
/// Whether a scan is done sooner when it reads the sketch of all rows first.
bool scans_sketch(const matches_to_search& what);

}  // namespace waggle
