#include "storage/shard/match_scan.hpp"

#include <algorithm>
#include <bit>
#include <limits>
#include <utility>

#include "storage/index/row_sketch.hpp"

namespace waggle {
namespace {

constexpr std::size_t batch_rows = 256, batch_words = 64;
// Kernels ask for the later rows of a batch themselves.
constexpr std::size_t prefetched_rows = 32;
constexpr std::uint64_t all_rows = ~std::uint64_t{0};
static_assert(sketch_rows == 64, "as many as a word of a selection has");

/// Writes first + the place of each bit that is set; returns how many. Up to 64 places are written to.
std::size_t unpack(std::uint64_t bits, std::uint32_t first, std::uint32_t* rows) {
  // How many there are no processor can guess: the first few are written without asking.
  constexpr int blindly = 4;
  std::size_t n = 0;
  do {
    for (int i = 0; i < blindly; ++i, bits &= bits - 1) {
      rows[n] = first + static_cast<std::uint32_t>(std::countr_zero(bits | std::uint64_t{1} << 63));
      n += bits != 0;
    }
  } while (bits != 0);
  return n;
}

/// use(rows), `batch_rows` at a time at most; returns how many in all. in_reach(n) has a bit for each of the nth 64 rows that is of use. That may
/// depend on the rows that were used before, so the first batches are small. With an `excerpt` they are 64 of its rows.
template <class Reach, class Use>
std::size_t in_batches(const searched_part& part, const sketch_excerpt* excerpt, Reach&& in_reach, Use&& use) {
  const auto s = part.rows().stretch_at(0);
  const auto count = excerpt ? excerpt->rows.size() : part.count(), words = (count + 63) / 64;
  const std::uint64_t* selected = part.selected && !excerpt ? part.selected->bits.data() : nullptr;
  std::uint32_t rows[batch_rows];
  std::size_t all = 0;
  for (std::uint32_t word = 0; word < words;) {
    std::size_t n = 0;
    for (const auto end = std::min(words, word + std::clamp<std::size_t>(word / 4, 1, batch_words)); word < end && n + 64 <= batch_rows; ++word)
      if (const auto matching = selected ? selected[word] : all_rows) n += unpack(matching & in_reach(word), 64 * word, rows + n);
    while (n != 0 && rows[n - 1] >= count) --n;
    for (std::size_t i = 0; excerpt && i < n; ++i) rows[i] = excerpt->rows[rows[i]];
    if (part.live() != part.count()) n = static_cast<std::size_t>(std::remove_if(rows, rows + n, [&](auto row) { return !s.visible(row, part.as_of); }) - rows);
    if (n == 0) continue;
    work_limit::check();
    use(std::span<const std::uint32_t>(rows, n));
    all += n;
  }
  return all;
}

}  // namespace

std::size_t scan_matches(const searched_part& part, const prepared_query& query,
                         callable_ref<void(std::span<const std::uint32_t>, const float*)> found) {
  const auto block = part.rows().stretch_at(0).block;
  float distances[batch_rows];
  return in_batches(part, nullptr, [](std::size_t) { return all_rows; }, [&](std::span<const std::uint32_t> rows) {
    distances_to(block, query, rows.data(), rows.size(), distances);
    found(rows, distances);
  });
}

std::size_t scan_codes(const searched_part& part, const row_distances& codes, const scan_shortcut& shortcut, std::size_t most, std::vector<neighbor>& by_codes) {
  const auto* sketch = shortcut.sketch;
  top_k nearest(sketch ? shortcut.wanted : 0);
  const auto* excerpt = shortcut.excerpt;
  const auto in_reach = [&](std::size_t group) {
    return sketch ? sketch->in_reach(excerpt ? excerpt->sketch : sketch->whole(), group, std::min(shortcut.bound, nearest.bound())) : all_rows;
  };
  // Not a heap, whose steps no processor can guess: all that may be among the nearest are collected, and halved when they are twice too many.
  std::size_t size = 0;
  float farthest = std::numeric_limits<float>::infinity();
  by_codes.resize(2 * most + batch_rows);
  const auto keep_nearest = [&] {
    std::nth_element(by_codes.data(), by_codes.data() + most - 1, by_codes.data() + std::exchange(size, most));
    farthest = by_codes[most - 1].distance;
  };
  const auto measured = in_batches(part, excerpt, in_reach, [&](std::span<const std::uint32_t> rows) {
    float distances[batch_rows];
    if (sketch) codes.prefetch(rows.data(), std::min(rows.size(), prefetched_rows));
    codes.distances_to(rows.data(), rows.size(), distances);
    const auto before = size;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      by_codes[size] = {distances[i], rows[i]};
      size += distances[i] <= farthest;
    }
    for (auto i = before; i < size; ++i)
      if (by_codes[i].distance < nearest.bound()) nearest.push(by_codes[i]);
    if (size >= 2 * most) keep_nearest();
  });
  if (size > most) keep_nearest();
  by_codes.resize(size);
  std::sort(by_codes.begin(), by_codes.end());
  return measured;
}

}  // namespace waggle
