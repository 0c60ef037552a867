#pragma once
// `/ui`: the web console's files. They are the same for every caller, so they need no credential. Any thread.
#include "net/rest/routes.hpp"

namespace waggle::console {

void add_routes(rest::route_table& table);

}  // namespace waggle::console
