#include "storage/shard/search_plan.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace waggle {
namespace {

// Measured with 116,340 glosses x 128 (docs/benchmarks.md). A scan reads rows in order; a walk finds each somewhere in memory, and its links.
constexpr double scanned_row_ns = 4, scanned_byte_ns = 0.05;
constexpr double four_bit_row_ns = 2, four_bit_lane_ns = 0.016;  // from MiniLM embeddings x 384
constexpr double sketched_row_ns = 0.5;
constexpr double walked_row_ns = 62, walked_byte_ns = 0.08;
// Distances that a walk without a filter computes for each row that it looks for.
constexpr double distances_per_wanted = 9.4;
// Over all rows, walks take longer the fewer match: by the share to this power.
constexpr double rarity = -0.75;
constexpr double least_share_over_all = 0.125;
// Through the refused they take about this many times as long, however few match.
constexpr double through_refused = 2.8;
// Where fewer match, a row's neighbours have too few neighbours that do.
constexpr double least_share_through = 0.08;
// They find the nearest when the filter has nothing to do with the vectors, or prefers those near the query.
constexpr double usual_part = 0.75;
// Of the matches so many are in reach by a sketch; and as many as a walk looks for, several times, before the scan knows what is near.
constexpr double in_reach_share = 0.01, in_reach_per_wanted = 4;
// Where it is a question whether to read the sketch, matches lie far apart, and each takes this many times as long.
constexpr double sparse_scan = 2;

double distance_ns_of(const matches_to_search& what) { return walked_row_ns + walked_byte_ns * static_cast<double>(what.bytes); }

double plain_scan_ns(const matches_to_search& what) {
  if (what.has_four_bits) return static_cast<double>(what.matches) * (four_bit_row_ns + four_bit_lane_ns * static_cast<double>(what.bytes));
  return static_cast<double>(what.matches) * (scanned_row_ns + scanned_byte_ns * static_cast<double>(what.bytes));
}

double sketch_scan_ns(const matches_to_search& what) {
  if (what.sketch_bytes == 0) return std::numeric_limits<double>::infinity();
  const double in_reach = in_reach_share * static_cast<double>(what.matches) + in_reach_per_wanted * static_cast<double>(what.wanted);
  return static_cast<double>(what.has_excerpt ? what.matches : what.rows) * (sketched_row_ns + scanned_byte_ns * static_cast<double>(what.sketch_bytes)) + in_reach * distance_ns_of(what) / 2;
}

}  // namespace

bool scans_sketch(const matches_to_search& what) { return sketch_scan_ns(what) < sparse_scan * plain_scan_ns(what); }

planned_search plan_search(const matches_to_search& what) {
  const auto share = static_cast<double>(what.matches) / static_cast<double>(what.rows);
  const double distance_ns = distance_ns_of(what);
  const double over_all = std::pow(share, rarity);
  const bool through = over_all > through_refused;
  planned_search out{};
  out.plan = through ? search_plan::walk_matches : search_plan::walk;
  out.walk_ns = distances_per_wanted * static_cast<double>(what.wanted) * distance_ns * (through ? through_refused : over_all);
  out.scan_ns = std::min(plain_scan_ns(what), sketch_scan_ns(what));
  out.distances_max = static_cast<std::size_t>(std::max(out.scan_ns, 2 * out.walk_ns) / distance_ns);
  // Among fewer matches a walk over all rows takes longer than the scan.
  const double break_even = share * std::pow(out.scan_ns / out.walk_ns, 1 / rarity);
  out.least_share = through ? usual_part * share : std::max(least_share_over_all, usual_part * break_even);
  if (what.matches <= what.wanted || share < least_share_through || out.scan_ns <= out.walk_ns) out.plan = search_plan::scan;
  return out;
}

}  // namespace waggle
