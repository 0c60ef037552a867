#include "storage/shard/key_counts.hpp"

#include "storage/payload/read_counters.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/stable_hash.hpp"
#include "storage/text/row_set.hpp"

namespace waggle {
namespace {

constexpr std::size_t counted_payloads_max = 10'000;

struct partly_indexed {
  searched_part part;
  std::vector<std::size_t> indexed_rows;  ///< by path
  std::size_t first_unindexed() const { return std::ranges::min(indexed_rows); }
};

std::size_t live_rows_with_values(const searched_part& part, const value_column& column) {
  auto bits = column.rows_with_values();
  // A mutable segment's column may be newer than the view.
  bits.resize((part.count() + 63) / 64);
  if (const auto used = part.count() % 64; used != 0) bits.back() &= (std::uint64_t{1} << used) - 1;
  if (part.live() == part.count()) return count_bits(bits);
  return count_bits(bits) - part.rows().dead_rows(part.count(), part.live(), part.as_of)->count_in(bits);
}

partly_indexed count_indexed(const searched_part& part, std::span<const payload_path> paths,
                             std::vector<std::uint64_t>& counts) {
  partly_indexed rest{part, std::vector<std::size_t>(paths.size())};
  for (std::size_t p = 0; p < paths.size(); ++p) {
    work_limit::check();
    const auto blocks = part.rows().values().built_columns(paths[p]);
    if (!blocks) continue;
    for (const auto& block : *blocks) counts[p] += live_rows_with_values(part, *block.values);
    rest.indexed_rows[p] = std::min<std::size_t>(blocks->back().end, part.count());
  }
  return rest;
}

/// One row stands for each `stride` rows. Its place among them varies, so that periodic data is not misjudged.
void count_unindexed(const partly_indexed& rest, std::size_t stride, std::span<const payload_path> paths,
                     std::vector<std::uint64_t>& counts) {
  const auto has_value = [](const json_value& value) {
    return any_element(value, [](const json_value& one) { return !one.is_null(); });
  };
  json_parser parser;
  for (auto first = rest.first_unindexed(); first < rest.part.count(); first += stride) {
    work_limit::check();
    const auto rows = std::min(stride, rest.part.count() - first);
    const auto row = first + finish_hash(first) % rows;
    if (!rest.part.visible(row)) continue;
    const auto fields = rest.part.rows().partial_row(row, row_parts::payload);
    const auto payload = fields.payload;
    if (payload.empty()) continue;
    count_payloads_parsed(1);
    const auto root = parser.parse_padded(payload);
    for (std::size_t p = 0; root && p < paths.size(); ++p)
      if (row >= rest.indexed_rows[p] && paths[p].any(*root, has_value)) counts[p] += rows;
  }
}

}  // namespace

std::vector<std::uint64_t> count_rows_with_values(shard_view::views shards, std::span<const payload_path> paths) {
  std::vector<std::uint64_t> counts(paths.size());
  if (paths.empty()) return counts;
  std::vector<partly_indexed> parts;
  std::uint64_t unindexed = 0, live = 0;
  for (const auto& view : shards)
    for (const auto& part : view->parts()) {
      parts.push_back(count_indexed({&part, view->as_of().value}, paths, counts));
      unindexed += std::min(part.live, part.count - parts.back().first_unindexed());
      live += part.live;
    }
  const auto stride = std::max<std::size_t>(1, (unindexed + counted_payloads_max - 1) / counted_payloads_max);
  for (const auto& rest : parts) count_unindexed(rest, stride, paths, counts);
  for (auto& count : counts) count = std::min(count, live);
  return counts;
}

}  // namespace waggle
