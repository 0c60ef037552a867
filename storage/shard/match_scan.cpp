#include "storage/shard/match_scan.hpp"

#include <bit>
#include <utility>

#include "storage/index/row_sketch.hpp"

namespace waggle {
namespace {

constexpr std::size_t batch_rows = 256;
// What is in reach of a sketch depends on the rows that were measured before.
constexpr std::size_t sketched_batch_rows = 32;
constexpr std::uint64_t all_rows = ~std::uint64_t{0};
static_assert(sketch_rows == 64, "as many as a word of a selection has");

/// use(rows), `most` at a time; returns how many in all. in_reach(n) has a bit for each of the nth 64 rows that is of use;
/// `ahead` is told of each row as soon as it is found.
template <class Reach, class Use>
std::size_t in_batches(const searched_part& part, std::size_t most, Reach&& in_reach, const row_distances* ahead, Use&& use) {
  const auto s = part.rows().stretch_at(0);
  const bool all_visible = part.live() == part.count();
  const auto count = part.count(), words = part.selected ? part.selected->bits.size() : (count + 63) / 64;
  const std::uint64_t* selected = part.selected ? part.selected->bits.data() : nullptr;
  std::uint32_t rows[batch_rows];
  std::size_t n = 0, all = 0;
  const auto flush = [&] {
    work_limit::check();
    use(std::span<const std::uint32_t>(rows, n));
    all += std::exchange(n, 0);
  };
  for (std::uint32_t word = 0; word < words; ++word) {
    auto left = selected ? selected[word] : all_rows;
    for (left &= left != 0 ? in_reach(word) : 0; left != 0; left &= left - 1) {
      const auto row = 64 * word + static_cast<std::uint32_t>(std::countr_zero(left));
      if (row >= count || (!all_visible && !s.visible(row, part.as_of))) continue;
      if (ahead) ahead->prefetch(&row, 1);
      rows[n++] = row;
      if (n == most) flush();
    }
  }
  flush();
  return all;
}

}  // namespace

std::size_t scan_matches(const searched_part& part, const prepared_query& query,
                         callable_ref<void(std::span<const std::uint32_t>, const float*)> found) {
  const auto block = part.rows().stretch_at(0).block;
  float distances[batch_rows];
  return in_batches(part, batch_rows, [](std::size_t) { return all_rows; }, nullptr, [&](std::span<const std::uint32_t> rows) {
    distances_to(block, query, rows.data(), rows.size(), distances);
    found(rows, distances);
  });
}

std::size_t scan_codes(const searched_part& part, const row_distances& codes, const scan_shortcut& shortcut, top_k& by_codes) {
  const auto* sketch = shortcut.sketch;
  top_k nearest(sketch ? shortcut.wanted : 0);
  const auto in_reach = [&](std::size_t group) { return sketch ? sketch->in_reach(group, std::min(shortcut.bound, nearest.bound())) : all_rows; };
  float distances[batch_rows];
  return in_batches(part, sketch ? sketched_batch_rows : batch_rows, in_reach, sketch ? &codes : nullptr, [&](std::span<const std::uint32_t> rows) {
    codes.distances_to(rows.data(), rows.size(), distances);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (distances[i] > by_codes.bound()) continue;
      by_codes.push({distances[i], rows[i]});
      nearest.push({distances[i], rows[i]});
    }
  });
}

}  // namespace waggle
