#pragma once
// Pure; any thread.
#include <string_view>

#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

/// As in `p.latitude`. Fails if the point has no such component.
value component_of(const spatial_point& p, std::string_view name);

}  // namespace waggle::graph_query
