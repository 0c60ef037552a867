#pragma once
// What a write's embeddings cost its tenant (ADR 0087). Pure; any thread.
#include <cstddef>
#include <vector>

#include "base/error.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/model_usage.hpp"

namespace waggle {

/// Zeroes the items that have failed.
inline embedded_sizes without_failed(embedded_sizes sizes, const write_outcome& outcome) {
  for (std::size_t i = 0; i < sizes.size() && i < outcome.items.size(); ++i)
    if (outcome.items[i].code != ec::ok) sizes[i] = 0;
  return sizes;
}

/// `places` has each item's position in the request, in the order of the log entry. An entry without items pays for
/// all.
inline embedded_sizes in_entry_order(const embedded_sizes& sizes, const std::vector<std::size_t>& places) {
  if (sizes.empty() || places.empty()) return sizes;
  embedded_sizes ordered;
  ordered.reserve(places.size());
  for (const auto place : places) ordered.push_back(place < sizes.size() ? sizes[place] : 0);
  return ordered;
}

inline model_usage embedding_usage(const embedded_sizes& sizes) {
  model_usage used;
  for (const auto bytes : sizes)
    if (bytes > 0) used += {.embedded_texts = 1, .embedded_bytes = bytes};
  return used;
}

}  // namespace waggle
