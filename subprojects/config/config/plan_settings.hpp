#pragma once
// The plans of the configuration. Values; copy freely.
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <string>

namespace waggle {

class config;

/// A limit that is absent is the node's default.
struct plan_settings {
  using limit = std::optional<std::uint64_t>;
  static constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max();

  limit collections, points, bytes;
  limit nodes, relationships, graph_bytes;
  limit per_month, per_minute, per_hour, per_day;
};

/// By name.
using plan_table = std::map<std::string, plan_settings, std::less<>>;

plan_table plans_of(const config& loaded);

}  // namespace waggle
