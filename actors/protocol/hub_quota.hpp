#pragma once
// HiveHub's answers about a user's limits. Plain values.
#include <cstdint>
#include <optional>
#include <string>

namespace waggle {

/// A limit as HiveHub gives it: not at all (then the configured one holds), without end, or a number.
struct said_limit {
  bool said = false;
  std::optional<std::uint64_t> most;
};
struct hub_quota {
  said_limit collections, points, bytes, per_minute, per_hour, per_day, per_month;
  said_limit nodes, relationships, graph_bytes;
  said_limit collection_points;
  std::int64_t said_ms = 0;         ///< 0: it was not asked
  std::int64_t expires_ms = 0;      ///< of its lease; 0: it gave none
  std::int64_t refresh_ms = 0;      ///< when HiveHub is due to be asked again
  std::optional<std::string> plan;  ///< none: the answer has no such member
};
/// What HiveHub thinks of growth that the node itself would allow.
struct growth_opinion {
  bool allowed = true;
  std::optional<std::uint64_t> limit, remaining;  ///< where it says so
};

}  // namespace waggle
