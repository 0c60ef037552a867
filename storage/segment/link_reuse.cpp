#include "storage/segment/link_reuse.hpp"

#include <algorithm>
#include <numeric>
#include <string_view>

#include "base/time_slice.hpp"
#include "storage/segment/segment.hpp"
#include "storage/stable_hash.hpp"

namespace waggle {
namespace {

/// The part of `file` that has a graph of this space with its parameters, or null.
const segment* part_with_graph(const segment& file, bool default_graph, const vector_space& space) {
  if (default_graph && file.graph() != nullptr && is_default_space(space.name, space.layout)) return &file;
  for (const auto& part : file.spaces()) {
    const auto& was = part->space();
    if (part->graph() != nullptr && was.name == space.name && was.layout == space.layout &&
        was.hnsw.m == space.hnsw.m && was.hnsw.ef_construction == space.hnsw.ef_construction)
      return part.get();
  }
  return nullptr;
}

/// Repairing the links to lost rows lowers recall a little each time, and files do not record how often it was done.
/// A pseudo-random limit makes a rebuild as likely as the loss is large, so that small losses do not add up.
std::size_t losses_to_rebuild(std::size_t rows, std::uint64_t seed) {
  constexpr std::size_t lost_one_of = 8;
  return 1 + finish_hash(seed) % std::max<std::size_t>(rows / lost_one_of, 1);
}

/// Valid until the next call with the same buffer.
std::string_view vector_bytes(const vector_block& block, std::uint32_t row, std::vector<float>& buffer) {
  return {reinterpret_cast<const char*>(block.read_row(row, buffer)), block.dimension * sizeof(float)};
}

struct hashed_row {
  std::size_t hash = 0;
  std::uint32_t row = 0;
  auto operator<=>(const hashed_row&) const = default;
};

void sort_by_vector(std::vector<hashed_row>& rows, const vector_block& block) {
  std::vector<float> buffer;
  for (auto& [hash, row] : rows) {
    end_slice_if_over();
    hash = std::hash<std::string_view>()(vector_bytes(block, row, buffer));
  }
  std::ranges::sort(rows);
}

/// For each row of `old` the row of `block` with its seq, else another one with its vector, else `no_row`.
std::vector<std::uint32_t> match_rows(const segment& old, std::span<const std::uint64_t> seqs,
                                      const vector_block& block) {
  std::vector<std::uint32_t> places(old.rows(), no_row);
  std::vector<hashed_row> gone, added;
  std::uint32_t next = 0;
  for (std::uint32_t was = 0; was < places.size(); ++was) {
    const auto seq = old.seqs()[was];
    while (next < seqs.size() && seqs[next] < seq) added.push_back({0, next++});
    if (next < seqs.size() && seqs[next] == seq)
      places[was] = next++;
    else
      gone.push_back({0, was});
  }
  while (next < seqs.size()) added.push_back({0, next++});
  if (gone.empty() || added.empty()) return places;

  auto old_block = old.vectors();
  if (old.paged() == nullptr) old_block.reader = nullptr;  // the mapping is faster
  std::vector<float> was_buffer, heir_buffer;
  sort_by_vector(gone, old_block);
  sort_by_vector(added, block);
  // Rows with one hash pair up in order, so duplicates and collisions cost one comparison each.
  auto heir = added.begin();
  for (const auto& [hash, was] : gone) {
    end_slice_if_over();
    while (heir != added.end() && heir->hash < hash) ++heir;
    if (heir != added.end() && heir->hash == hash &&
        vector_bytes(old_block, was, was_buffer) == vector_bytes(block, heir->row, heir_buffer))
      places[was] = (heir++)->row;
  }
  old.drop_pages();
  return places;
}

void unpack_links(graph_view& graph, aligned_array<std::uint32_t>& level0) {
  level0.resize(graph.level0.size());
  for (std::uint32_t row = 0; row < graph.count; ++row)
    graph.packed->unpack(row, level0.data() + std::size_t{row} * graph.stride);
  graph.level0 = level0;
  graph.packed = nullptr;
}

}  // namespace

std::optional<earlier_graph> link_reuse::find(const vector_space& space, std::span<const std::uint64_t> seqs,
                                              const vector_block& block) {
  std::optional<earlier_graph> best;
  donor* chosen = nullptr;
  std::size_t best_kept = 0;
  for (auto& one : donors_) {
    const auto* old = part_with_graph(*one.file, one.default_graph, space);
    if (old == nullptr || old->rows() == 0 || old->graph()->m != space.hnsw.m) continue;
    const auto to_beat = std::max(best_kept, old->rows() - losses_to_rebuild(old->rows(), seqs.back()));
    if (std::min<std::size_t>(old->rows(), block.count) <= to_beat) continue;
    earlier_graph candidate{*old->graph(), match_rows(*old, seqs, block)};
    const auto kept = candidate.rows_in_block();
    if (kept <= to_beat) continue;
    best = std::move(candidate);
    best_kept = kept;
    chosen = &one;
  }
  if (chosen != nullptr) chosen->used = true;
  if (chosen != nullptr && chosen->file->paged() != nullptr) unpack_links(best->graph, unpacked_);
  rows_without_links_ += block.count - best_kept;
  return best;
}

bool link_reuse::used(const segment& file) const {
  return std::ranges::any_of(donors_, [&file](const donor& one) { return one.file == &file && one.used; });
}

std::optional<graph_data> renumbered(const earlier_graph& earlier, std::size_t count) {
  const auto& old = earlier.graph;
  if (old.count != count || earlier.rows_in_block() != count || old.upper_offsets.empty() || earlier.unrefined != 0)
    return std::nullopt;
  // The old graph is mapped and may be damaged at any time. The build is discarded then, but must stay in bounds.
  const std::vector<std::uint32_t> old_offsets(old.upper_offsets.begin(), old.upper_offsets.end());
  if (!std::ranges::is_sorted(old_offsets) || std::size_t{old_offsets.back()} * old.m != old.upper.size())
    return std::nullopt;
  const auto new_number = [&](std::uint32_t was) { return was < count ? earlier.rows[was] : no_row; };

  aligned_array<std::uint32_t> level0(old.level0.size(), no_row), offsets(count + 1, 0),
      upper(old.upper.size(), no_row);
  for (std::size_t was = 0; was < count; ++was)
    offsets[earlier.rows[was] + 1] = old_offsets[was + 1] - old_offsets[was];
  std::partial_sum(offsets.begin(), offsets.end(), offsets.begin());
  for (std::uint32_t was = 0; was < count; ++was) {
    end_slice_if_over();
    const std::size_t row = earlier.rows[was], m = old.m;
    std::ranges::transform(std::span(old.level0_list(was), old.stride), level0.data() + row * old.stride, new_number);
    std::ranges::transform(old.upper.subspan(old_offsets[was] * m, (offsets[row + 1] - offsets[row]) * m),
                           upper.data() + offsets[row] * m, new_number);
  }
  return graph_data(old.m, new_number(old.entry_point), old.max_level, std::move(level0), std::move(offsets),
                    std::move(upper));
}

}  // namespace waggle
