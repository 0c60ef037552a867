#pragma once
// `hnsw_config` and `quantization_config`, of a collection or of one vector. Pure; any thread.
#include <string>
#include <string_view>

#include "base/json.hpp"
#include "storage/vector_space.hpp"

namespace waggle::qdrant {

/// `m` and `ef_construct` of an hnsw_config in the place of what `graph` has.
result<void> read_graph(const json_value& hnsw, hnsw_params& graph);
/// What a quantization_config, or "Disabled", asks for, in the place of `quantization`.
result<void> read_quantization(const json_value& asked, std::string& quantization);
/// The quantization in force, with the hints of `asked` if that is of the same kind.
std::string shown_quantization(std::string_view quantization, const json_value& asked);
/// The encoding that stands in for one that only Qdrant has, by its bits per dimension; else "".
std::string_view substitute_quantization(const json_value& asked);

}  // namespace waggle::qdrant
