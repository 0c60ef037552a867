#include "storage/shard/match_scan.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "storage/index/beam.hpp"
#include "storage/index/row_filter.hpp"
#include "storage/index/sketch_scan.hpp"
#include "storage/index/vector_codes.hpp"
#include "storage/shard/memory_lists.hpp"

namespace waggle {
namespace {

constexpr std::size_t batch_rows = measured_at_once;
// An insert moves all keys behind it, so for a wide beam keys are gathered until each costs no more moves than this.
constexpr std::size_t moves_per_key = 64;
// The rows that a sketch leaves lie far apart: memory is asked for so many of a batch before the first is measured, and by the kernel for the others.
constexpr std::size_t asked_first = 32;

const std::uint64_t* selected_in(const searched_part& part) { return part.selected ? part.selected->bits().data() : nullptr; }

/// use(rows) for all that are selected, `batch_rows` at a time at most.
template <class Use>
void in_batches(const searched_part& part, Use&& use) {
  std::uint32_t rows[batch_rows];
  if (part.selected && part.selected->is_list()) {
    for (auto left = part.selected->list(); !left.empty();) {
      const auto n = std::min(batch_rows, left.size());
      std::copy_n(left.begin(), n, rows);
      use(std::span(rows, n));
      left = left.subspan(n);
    }
    return;
  }
  for (std::uint32_t word = 0; 64 * std::size_t{word} < part.count();) {
    std::size_t n = 0;
    for (; 64 * std::size_t{word} < part.count() && n + 64 <= batch_rows; ++word)
      if (const auto bits = selected_of_word(selected_in(part), word, part.count())) n += unpack_rows(bits, 64 * word, rows + n);
    use(std::span(rows, n));
  }
}

/// The visible ones, at the beginning of `rows`. Stops at the work limit.
std::span<const std::uint32_t> keep_visible(const searched_part& part, std::span<std::uint32_t> rows) {
  work_limit::check();
  if (part.live() == part.count()) return rows;
  if (!part.rows().file()) return {rows.begin(), std::remove_if(rows.begin(), rows.end(), [&](auto row) { return !part.visible(row); })};
  const auto s = part.rows().stretch_at(0);
  return {rows.begin(), std::remove_if(rows.begin(), rows.end(), [&](auto row) { return !s.visible(row, part.as_of); })};
}

}  // namespace

std::size_t scan_matches(const searched_part& part, const prepared_query& query,
                         function_ref<void(std::span<const std::uint32_t>, const float*)> found) {
  std::uint32_t offsets[batch_rows];
  float distances[batch_rows];
  std::size_t measured = 0;
  in_batches(part, [&](std::span<std::uint32_t> selected) {
    const auto rows = keep_visible(part, selected);
    for (std::size_t first = 0, end = 0; first < rows.size(); first = end) {
      const auto s = part.rows().stretch_at(rows[first]);
      for (; end < rows.size() && rows[end] - s.first < s.block.count; ++end) offsets[end] = static_cast<std::uint32_t>(rows[end] - s.first);
      distances_to(s.block, query, offsets + first, end - first, distances + first);
    }
    found(rows, distances);
    measured += rows.size();
  });
  return measured;
}

std::size_t scan_codes(const searched_part& part, const row_distances& codes, const scan_shortcut& shortcut, std::size_t most, std::vector<neighbor>& by_codes) {
  const auto* excerpt = shortcut.sketch ? shortcut.excerpt : nullptr;
  beam nearest;
  nearest.reset(std::min(most, part.count()));
  std::uint32_t rows[batch_rows + key_margin] = {};
  float distances[batch_rows + key_margin] = {};
  std::vector<double> keys(most / moves_per_key + batch_rows + key_margin);
  std::size_t gathered = 0, measured = 0;
  const auto measure = [&](std::span<const std::uint32_t> places) {
    for (std::size_t i = 0; i < places.size(); ++i) rows[i] = excerpt ? excerpt->rows[places[i]] : places[i];
    const auto count = keep_visible(part, {rows, places.size()}).size();
    if (shortcut.sketch) codes.prefetch(rows, std::min(count, asked_first));
    codes.distances_to(rows, count, distances);
    measured += count;
    gathered += nearest.keys_within(nearest.bound(), distances, rows, count, &keys[gathered]);
    if (gathered >= nearest.size() / moves_per_key) nearest.insert(keys.data(), std::exchange(gathered, 0));
    return nearest.size() >= shortcut.wanted ? nearest[shortcut.wanted - 1].distance : std::numeric_limits<float>::infinity();
  };
  if (excerpt)
    scan_sketch(*shortcut.sketch, {excerpt->sketch, excerpt->rows.size()}, shortcut.wanted, std::ref(measure));
  else if (shortcut.sketch)
    scan_sketch(*shortcut.sketch, {shortcut.sketch->whole(), part.count(), selected_in(part)}, shortcut.wanted, std::ref(measure));
  else
    in_batches(part, measure);
  nearest.insert(keys.data(), gathered);
  by_codes.resize(nearest.size());
  for (std::size_t i = 0; i < by_codes.size(); ++i) by_codes[i] = nearest[i];
  return measured;
}

const coded_bounds* coded_bounds_of(const searched_part& part, const row_run::stretch& s) {
  if (const auto* file = part.rows().file()) return file->bounds();
  const auto& bounds = part.rows().lists()->bounds;
  return bounds.empty() ? nullptr : bounds[s.first / s.block.count].get();
}

bool has_four_bits(const row_codes& codes) {
  const auto* bytes = dynamic_cast<const vector_codes*>(&codes);
  return bytes && bytes->has_four_bits();
}

std::size_t scan_four_bits(const searched_part& part, const row_distances& codes, std::size_t wanted, std::size_t most, std::vector<neighbor>& by_codes) {
  const auto* fine = dynamic_cast<const coded_query*>(&codes);
  const auto coarse = fine ? fine->by_four_bits() : std::nullopt;
  if (!coarse) return 0;
  const auto measured = scan_codes(part, *coarse, {}, most + wanted, by_codes);
  const auto refined = by_codes.size();
  by_codes.resize(refine_candidates(codes, wanted, by_codes) ? std::min(most, refined) : 0);
  return measured + refined;
}

}  // namespace waggle
