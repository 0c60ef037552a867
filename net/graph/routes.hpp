#pragma once
// The routes of the property graph.
#include <string>

#include "net/rest/routes.hpp"

namespace waggle::graph_front {

/// `version` is the node's.
void add_routes(rest::route_table& table, const std::string& version);

}  // namespace waggle::graph_front
