#pragma once
// The retention of request ids. A pure value; any thread.
#include <cstdint>

namespace waggle {

/// How a tenant's request ids are kept (ADR 0087). Entries carry it, so replicas agree whatever their configuration.
struct request_retention {
  std::uint32_t seconds = 0;  ///< 0: for `dedup_window_entries`, the rule below peer protocol 18
  std::uint64_t bytes_max = 0;
  bool by_time() const { return seconds != 0; }
  std::int64_t ms() const { return std::int64_t{1000} * seconds; }
};

}  // namespace waggle
