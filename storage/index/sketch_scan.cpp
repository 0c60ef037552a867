#include "storage/index/sketch_scan.hpp"

#include <algorithm>
#include <limits>
#include <numeric>
#include <utility>
#include <vector>

#include "base/work_limit.hpp"
#include "storage/index/beam.hpp"
#include "storage/index/row_filter.hpp"

namespace waggle {
namespace {

static_assert(sketch_rows == 64, "as many as a word of a selection has");
// Groups of rows whose least distances are kept at a time.
constexpr std::size_t stretch_groups = 2048, groups_between_checks = 512;
// The rows that promise most come from so many groups for each row that is wanted.
constexpr std::size_t first_groups_per_wanted = 4;
// Memory is asked for the least distances of the group that comes so much later.
constexpr std::size_t groups_ahead = 6;

/// Of a stretch.
struct scan_scratch {
  aligned_array<float> least;           ///< of each row
  std::vector<float> group_least;
  std::vector<std::uint64_t> waiting;   ///< a bit for each row that is selected and was not measured
  std::vector<std::uint32_t> in_reach;  ///< groups
  beam best_groups;
};

class sketch_scan {
 public:
  sketch_scan(const sketch_query& query, const sketched_rows& rows, const std::function<float(std::span<const std::uint32_t>)>& measure, scan_scratch& scratch)
      : query_(query), rows_(rows), measure_(measure), s_(scratch) {}

  void run(std::size_t wanted) {
    for (const auto all = (rows_.count + sketch_rows - 1) / sketch_rows; first_ < all; first_ += groups_) {
      groups_ = std::min(stretch_groups, all - first_);
      read_sketch();
      measure_within(least_of_nth_group(first_groups_per_wanted * wanted));
      measure_within(bound_);
    }
  }

 private:
  void read_sketch() {
    if (s_.waiting.size() < groups_) {
      s_.least = aligned_array<float>(groups_ * sketch_rows);
      s_.group_least.resize(groups_ + key_margin);
      s_.waiting.resize(groups_);
      s_.in_reach.resize(groups_);
    }
    for (std::size_t g = 0; g < groups_; ++g) {
      if (g % groups_between_checks == 0) work_limit::check();
      const auto rows = s_.waiting[g] = selected_of_word(rows_.selected, first_ + g, rows_.count);
      s_.group_least[g] = rows != 0 ? query_.least(rows_.sketch, first_ + g, rows, least_of(g)) : std::numeric_limits<float>::infinity();
    }
  }

  /// By their least distances, of the last where the stretch has fewer than `n`. Infinity where not so many are within the bound.
  float least_of_nth_group(std::size_t n) {
    n = std::min(n, groups_);
    constexpr std::size_t at_once = 64;
    std::uint32_t groups[at_once + key_margin] = {};
    double keys[at_once + key_margin];
    auto& best = s_.best_groups;
    best.reset(n);
    for (std::uint32_t g = 0; g < groups_; g += at_once) {
      std::iota(groups, groups + at_once, g);
      best.insert(keys, best.keys_within(std::min(best.bound(), bound_), &s_.group_least[g], groups, std::min(at_once, groups_ - g), keys));
    }
    return best.bound();
  }

  /// The rows that wait and may be no farther than `most`, nor than the bound is when their turn comes.
  void measure_within(float most) {
    most = std::min(most, bound_);
    std::size_t groups = 0, n = 0;
    for (std::uint32_t g = 0; g < groups_; ++g) {
      s_.in_reach[groups] = g;
      groups += s_.group_least[g] <= most;
    }
    std::uint32_t rows[measured_at_once];
    for (std::size_t i = 0; i < groups; ++i) {
      const float* later = least_of(s_.in_reach[std::min(i + groups_ahead, groups - 1)]);
      for (std::size_t row = 0; row < sketch_rows; row += 16) __builtin_prefetch(later + row);
      const auto g = s_.in_reach[i];
      const auto near = s_.waiting[g] & kernels_.at_most(least_of(g), std::min(most, bound_));
      s_.waiting[g] ^= near;
      n += unpack_rows(near, static_cast<std::uint32_t>((first_ + g) * sketch_rows), rows + n);
      if (n + sketch_rows > measured_at_once || (n != 0 && i + 1 == groups)) bound_ = measure_({rows, std::exchange(n, 0)});
    }
  }

  float* least_of(std::size_t group) { return &s_.least[group * sketch_rows]; }

  const kernels& kernels_ = best_kernels();
  const sketch_query& query_;
  const sketched_rows& rows_;
  const std::function<float(std::span<const std::uint32_t>)>& measure_;
  scan_scratch& s_;
  std::size_t first_ = 0, groups_ = 0;  ///< the stretch
  float bound_ = std::numeric_limits<float>::infinity();
};

}  // namespace

void scan_sketch(const sketch_query& query, const sketched_rows& rows, std::size_t wanted, const std::function<float(std::span<const std::uint32_t>)>& measure) {
  static thread_local scan_scratch scratch;
  sketch_scan(query, rows, measure, scratch).run(wanted);
}

}  // namespace waggle
