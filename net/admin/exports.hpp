#pragma once
// The routes by which an operator downloads and deletes a tenant's exports.
#include "net/rest/routes.hpp"

namespace waggle {
class export_files;
}

namespace waggle::rest {

class node_state;

struct export_route_services {
  const node_state& node;
  export_files& exports;
};
using export_context = context_with<export_route_services>;
extern const route_group<export_context> export_routes;

}  // namespace waggle::rest
