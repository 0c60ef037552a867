#include "storage/segment/space_rows.hpp"

#include "base/work_limit.hpp"
#include "storage/segment/segment.hpp"

namespace waggle {
namespace {

/// For each of `old_seqs` its place among the entries, or `no_row`. Returns how many have one.
std::size_t map_rows(std::span<const std::uint64_t> old_seqs, const space_rows& rows,
                     std::vector<std::uint32_t>& places) {
  places.assign(old_seqs.size(), no_row);
  std::size_t kept = 0, at = 0;
  for (std::size_t old = 0; old < old_seqs.size(); ++old) {
    while (at < rows.entries.size() && rows.entries[at].seq < old_seqs[old]) ++at;
    if (at == rows.entries.size() || rows.entries[at].seq != old_seqs[old]) continue;
    places[old] = static_cast<std::uint32_t>(at);
    ++kept;
  }
  return kept;
}

}  // namespace

std::vector<space_rows> rows_by_space(const segment_plan& plan, std::span<const picked_row> rows, bool with_default) {
  std::vector<space_rows> all;
  const auto add = [&all](seq_no seq, const vector_view& v) {
    auto at = std::find_if(all.begin(), all.end(), [&v](const space_rows& one) {
      return one.space.name == v.name && one.space.layout == v.layout;
    });
    if (at == all.end()) at = all.insert(at, space_rows{{std::string(v.name), v.layout, {}}, false, {}});
    at->entries.push_back({seq.value, v.values, v.indices});
  };
  for (const auto& picked : rows) {
    const auto row = picked.source->row(picked.number);
    if (with_default && !row.vector.empty())
      add(row.seq, {"", default_layout(plan.measure, plan.dimension), row.vector, {}});
    for (const auto& v : row.vectors.named()) add(row.seq, v);
    if (picked.number % 256 == 0) end_slice_if_over();
  }
  for (auto& one : all)
    for (const auto& wanted : plan.indexed) {
      if (wanted.name != one.space.name || wanted.layout != one.space.layout) continue;
      one.space = wanted;
      one.has_graph = wanted.layout.kind == vector_kind::dense && one.entries.size() >= plan.graph_rows_min;
    }
  return all;
}

std::optional<earlier_graph> graph_to_continue(const segment_plan& plan, const space_rows& rows) {
  std::optional<earlier_graph> best;
  std::size_t best_kept = 0;
  for (const auto* file : plan.sources)
    for (const auto& old : file->spaces()) {
      const auto &was = old->space(), &is = rows.space;
      if (old->graph() == nullptr || was.name != is.name || was.layout != is.layout || was.hnsw.m != is.hnsw.m ||
          was.hnsw.ef_construction != is.hnsw.ef_construction)
        continue;
      std::vector<std::uint32_t> places;
      const auto kept = map_rows(old->seqs(), rows, places);
      if (kept <= best_kept || 2 * kept <= old->rows()) continue;
      best = earlier_graph{*old->graph(), std::move(places)};
      best_kept = kept;
    }
  return best;
}

}  // namespace waggle
