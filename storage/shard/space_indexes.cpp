#include "storage/shard/space_indexes.hpp"

#include "storage/segment/segment.hpp"

namespace waggle {

std::vector<vector_space> indexed_spaces(const shard_config& config) {
  auto all = config.spaces;
  // A build looks at the quantization only to decide on product codes.
  if (config.dimension != 0)
    all.push_back({"", default_layout(config.measure, config.dimension), config.hnsw,
                   config.vectors_as == encoding::pq ? "pq" : "none"});
  return all;
}

space_index_state state_of_spaces(const segment& file, const shard_config& config) {
  space_index_state state;
  for (const auto& part : file.spaces()) {
    const auto& stored = part->space();
    const hnsw_params* wanted = is_default_space(stored.name, stored.layout) ? &config.hnsw : nullptr;
    for (const auto& declared : config.spaces)
      if (declared.name == stored.name && declared.layout == stored.layout) wanted = &declared.hnsw;
    if (wanted == nullptr || stored.layout.kind != vector_kind::dense) continue;
    const bool has_graph = part->graph() != nullptr;
    const auto vectors_as = encoding_for(stored, config.vectors_as, config.spaces);
    state.any_graph |= has_graph;
    state.outdated |= has_graph ? stored.hnsw.m != wanted->m || stored.hnsw.ef_construction != wanted->ef_construction
                                : part->rows() >= config.bounds.graph_rows_min;
    state.lacks_codes |= !part->opens_as(vectors_as);
    state.opened_otherwise |= part->vectors_as() != vectors_as;
  }
  return state;
}

bool has_other_codes(const segment& file, const shard_config& config) {
  return file.vectors_as() != config.vectors_as || state_of_spaces(file, config).opened_otherwise;
}

}  // namespace waggle
