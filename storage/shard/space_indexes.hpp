#pragma once
// Whether the vector spaces in a segment file are indexed as its shard's configuration wants. Pure; any thread.
#include "storage/shard/shard_config.hpp"

namespace waggle {

/// The configuration's spaces, and the default vector as one of them.
std::vector<vector_space> indexed_spaces(const shard_config& config);

struct space_index_state {
  bool any_graph = false;
  bool outdated = false;          ///< a graph is missing, or was built with other parameters
  bool lacks_codes = false;       ///< only a new build gives it the wanted quantization
  bool opened_otherwise = false;  ///< with another quantization
};
space_index_state state_of_spaces(const segment& file, const shard_config& config);
/// Whether the default column or a space was opened with another quantization.
bool has_other_codes(const segment& file, const shard_config& config);

}  // namespace waggle
