#pragma once
// The point of a graph's collection that counts the others (docs/internals/formats/graph.md). Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

inline constexpr std::string_view graph_header_id = "graph";
inline constexpr std::string_view graph_schema_id = "schema";
/// Stamps of commits have this bit. Those of restored graphs do not.
inline constexpr std::uint64_t commit_stamp_bit = std::uint64_t{1} << 63;

struct graph_header {
  std::uint64_t nodes = 0, relationships = 0;
  std::uint64_t next_node = 0, next_relationship = 0;
  std::uint64_t embeddings = 0;
  bool operator==(const graph_header&) const = default;
};

std::string encode_graph_header(const graph_header& header);
/// ec::corrupt_data, also for a later version.
result<graph_header> decode_graph_header(std::string_view payload);

}  // namespace waggle
