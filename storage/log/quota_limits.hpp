#pragma once
// A tenant's quotas, as log entries carry them. Pure values; any thread.
#include <cstdint>
#include <optional>

namespace waggle {

/// What a tenant's graph may have; absent = unlimited.
struct graph_limits {
  std::optional<std::uint64_t> nodes, relationships, bytes;
  bool operator==(const graph_limits&) const = default;
};

/// What a tenant may have; absent = unlimited. An entry carries it, so that every replica decides alike.
struct quota_limits {
  std::optional<std::uint64_t> collections;
  std::optional<std::uint64_t> points;
  std::optional<std::uint64_t> bytes;
  std::optional<std::uint64_t> requests_per_month;  ///< refused at the door, not in apply
  std::int64_t said_ms = 0;                         ///< when HiveHub said so; 0: it never did
  std::int64_t expires_ms = 0;                      ///< how long its word holds; 0: it did not say
  bool no_growth = false;                           ///< its word is too old to grow on
  graph_limits graph = {};
  std::optional<std::uint64_t> collection_points = {};  ///< in each collection; only beside `points`
  bool operator==(const quota_limits&) const = default;
};

}  // namespace waggle
