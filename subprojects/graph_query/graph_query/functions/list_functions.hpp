#pragma once
// The arguments of `range`, which UNWIND steps through without making the list. Pure; any thread.
#include <cstdint>
#include <span>

#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

struct integer_range {
  /// Start, inclusive end and an optional step, none of them null.
  explicit integer_range(std::span<const value> arguments);

  value operator[](std::uint64_t i) const {
    return value::integer(static_cast<std::int64_t>(start + int128{step} * i));
  }

  std::int64_t start = 0;
  std::int64_t step = 1;
  std::uint64_t size = 0;
};

}  // namespace waggle::graph_query
