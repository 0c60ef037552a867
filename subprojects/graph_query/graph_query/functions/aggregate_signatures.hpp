#pragma once
// The aggregating functions. Immutable.
#include <array>
#include <string_view>

#include "graph_query/syntax/expression.hpp"

namespace waggle::graph_query {

struct aggregate_signature {
  std::string_view name;
  aggregate_kind kind;
  type_set argument;
  type_set result;
  std::size_t argument_count = 1;
};

inline constexpr type_set summable = types::number | types::duration;
inline constexpr auto aggregate_signatures = std::to_array<aggregate_signature>({
    {"count", aggregate_kind::count, types::any, types::integer},
    {"sum", aggregate_kind::sum, summable, summable},
    {"avg", aggregate_kind::avg, summable, summable},
    {"min", aggregate_kind::min, types::any, types::any},
    {"max", aggregate_kind::max, types::any, types::any},
    {"collect", aggregate_kind::collect, types::any, types::list},
    {"stDev", aggregate_kind::stdev, types::number, types::floating},
    {"stDevP", aggregate_kind::stdev_population, types::number, types::floating},
    {"percentileCont", aggregate_kind::percentile_continuous, types::number, types::floating, 2},
    {"percentileDisc", aggregate_kind::percentile_discrete, types::number, types::number, 2},
});

}  // namespace waggle::graph_query
