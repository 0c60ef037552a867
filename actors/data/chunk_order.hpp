#pragma once
// The order of a text's or a document's chunks, which their ids show only until it is edited. Pure; any thread.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/json.hpp"
#include "storage/apply/point_record.hpp"

namespace waggle {

inline std::optional<std::uint64_t> chunk_index_in(std::string_view payload) {
  thread_local json_parser parser;
  const auto parsed = parser.parse(payload);
  std::uint64_t index = 0;
  return parsed && (*parsed)["chunk_index"].get_uint64(index) ? std::optional(index) : std::nullopt;
}

/// Leaves the order as it is unless all have a `chunk_index`.
inline void sort_by_chunk_index(std::vector<point_record>& chunks) {
  std::vector<std::pair<std::uint64_t, std::size_t>> order;
  for (const auto& chunk : chunks) {
    const auto index = chunk_index_in(chunk.data.payload);
    if (!index) return;
    order.emplace_back(*index, order.size());
  }
  std::ranges::sort(order);
  std::vector<point_record> sorted;
  sorted.reserve(chunks.size());
  for (const auto& [index, place] : order) sorted.push_back(std::move(chunks[place]));
  chunks = std::move(sorted);
}

}  // namespace waggle
