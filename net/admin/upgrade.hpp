#pragma once
// The routes that show, hold and finalize an upgrade. The node that is asked answers them.
#include "net/rest/routes.hpp"

namespace waggle {
class upgrade_service;
}

namespace waggle::rest {

struct upgrade_route_services {
  upgrade_service& upgrade;
};
using upgrade_context = context_with<upgrade_route_services>;
extern const route_group<upgrade_context> upgrade_routes;

}  // namespace waggle::rest
