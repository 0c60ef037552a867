#include "storage/shard/match_scan.hpp"

#include <algorithm>
#include <bit>
#include <limits>
#include <utility>

#include "storage/index/beam.hpp"
#include "storage/index/row_sketch.hpp"

namespace waggle {
namespace {

constexpr std::size_t batch_rows = 256, batch_words = 64;
// Memory is asked for so many waiting rows with each word of a sketch.
constexpr std::size_t asked_at_once = 2;
constexpr std::size_t moves_per_key = 64;
constexpr std::uint64_t all_rows = ~std::uint64_t{0};
static_assert(sketch_rows == 64, "as many as a word of a selection has");

/// Writes first + the place of each bit that is set; returns how many. Up to 64 places are written to.
std::size_t unpack(std::uint64_t bits, std::uint32_t first, std::uint32_t* rows) {
  // How many there are no processor can guess: the first few are written without asking.
  constexpr int blindly = 4;
  std::size_t n = 0;
  do {
    std::uint32_t* const to = rows + n;
    _Pragma("GCC unroll 4") for (int i = 0; i < blindly; ++i, bits &= bits - 1) {
      to[i] = first + static_cast<std::uint32_t>(std::countr_zero(bits | std::uint64_t{1} << 63));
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
  std::uint32_t rows[batch_rows + key_margin] = {};
  std::size_t all = 0;
  const auto of_use = [&](std::size_t word) {
    const auto matching = word == words ? 0 : selected ? selected[word] : all_rows;
    return matching != 0 ? matching & in_reach(word) : 0;
  };
  // One word ahead: the processor works on that while it finds out how many bits this one has.
  std::uint64_t bits = of_use(0);
  for (std::uint32_t word = 0; word < words;) {
    std::size_t n = 0;
    for (const auto end = std::min(words, word + std::clamp<std::size_t>(word / 4, 1, batch_words)); word < end && n + 64 <= batch_rows; ++word)
      n += unpack(std::exchange(bits, of_use(word + 1)), 64 * word, rows + n);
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
  const auto* excerpt = shortcut.excerpt;
  beam nearest;
  nearest.reset(std::min(most, part.count()));
  float reach = shortcut.bound;
  float distances[batch_rows + key_margin] = {};
  // An insert moves all keys behind it, so for a wide beam they are gathered first.
  std::vector<double> keys(most / moves_per_key + batch_rows + key_margin);
  std::size_t gathered = 0;
  const auto measure = [&](std::span<const std::uint32_t> rows) {
    codes.distances_to(rows.data(), rows.size(), distances);
    gathered += nearest.keys_within(nearest.bound(), distances, rows.data(), rows.size(), &keys[gathered]);
    if (gathered >= nearest.size() / moves_per_key) nearest.insert(keys.data(), std::exchange(gathered, 0));
    if (nearest.size() >= shortcut.wanted) reach = std::min(reach, nearest[shortcut.wanted - 1].distance);
  };
  // The rows that a sketch leaves lie far apart: they wait while the sketch is read on, and memory is asked for them bit by bit.
  std::uint32_t waiting[batch_rows + key_margin] = {};
  std::size_t count = 0, asked = 0;
  const auto in_reach = [&](std::size_t group) {
    if (!sketch) return all_rows;
    if (asked < count) codes.prefetch(waiting + std::exchange(asked, asked + asked_at_once), asked_at_once);
    return sketch->in_reach(excerpt ? excerpt->sketch : sketch->whole(), group, reach);
  };
  const auto measured = in_batches(part, excerpt, in_reach, [&](std::span<const std::uint32_t> rows) {
    if (!sketch || reach == std::numeric_limits<float>::infinity()) return measure(rows);
    measure({waiting, count});
    std::ranges::copy(rows, waiting);
    count = rows.size(), asked = 0;
  });
  measure({waiting, count});
  nearest.insert(keys.data(), gathered);
  by_codes.resize(nearest.size());
  for (std::size_t i = 0; i < by_codes.size(); ++i) by_codes[i] = nearest[i];
  return measured;
}

}  // namespace waggle
