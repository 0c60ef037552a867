#include "storage/segment/space_rows.hpp"

#include <algorithm>

#include "base/time_slice.hpp"

namespace waggle {

std::vector<space_rows> rows_by_space(const segment_plan& plan, std::span<const picked_row> rows, bool with_default) {
  std::vector<space_rows> all;
  const auto add = [&all](const row_source* source, seq_no seq, const vector_view& v) {
    auto at = std::find_if(all.begin(), all.end(), [&v](const space_rows& one) {
      return one.space.name == v.name && one.space.layout == v.layout;
    });
    if (at == all.end()) at = all.insert(at, space_rows{{std::string(v.name), v.layout, {}}, false, {}});
    at->entries.push_back({seq.value, source, v.values, v.indices});
  };
  for (const auto& picked : rows) {
    const auto row = picked.source->keys(picked.number);
    if (with_default && !row.vector.empty())
      add(picked.source, row.seq, {"", default_layout(plan.measure, plan.dimension), row.vector, {}});
    for (const auto& v : row.vectors.named()) add(picked.source, row.seq, v);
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

}  // namespace waggle
