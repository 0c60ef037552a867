#pragma once
// What a request is answered with that a quota, or apply, refused as a whole. Pure; any thread.
#include <algorithm>
#include <string_view>

#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle {

/// "vector_count": the label and the JSON value.
std::string_view name_of(quota_type type);
failure refusal_of(const quota_refusal& quota);
/// For an outcome whose code is not ok. QUOTA_EXCEEDED says which quota, how much of it is used, and how many bytes are.
failure refusal_of(const write_outcome& outcome);

/// Nothing was written, because a cutover has given new versions to the points that the write selected (ADR 0073).
inline failure stale_selection() {
  failure f(ec::not_ready, failure_reason::stale_selection);
  f.retry_after_seconds = 1;
  return f;
}

struct growth {
  std::uint64_t collections = 0, points = 0, bytes = 0;
  std::uint64_t largest = 0;  ///< the points of the largest whole collection among them
  growth& operator+=(const growth& more) {
    return *this = {collections + more.collections, points + more.points, bytes + more.bytes, std::max(largest, more.largest)};
  }
};
/// A graph counts as no collection, and its points as no vectors.
inline growth growth_by(const collection_config& config, std::uint64_t points, std::uint64_t bytes) {
  return config.is_graph() ? growth{0, 0, bytes} : growth{1, points, bytes, points};
}
/// For work of several entries, so that nothing is begun that can't end well. The entries themselves decide exactly. QUOTA_EXCEEDED.
result<void> check_room(const quota_limits& limits, const usage_mark& now, const growth& more, const growth& less = {});

}  // namespace waggle
