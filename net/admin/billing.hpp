#pragma once
// An operator's routes for a tenant's account at HiveHub: its project, and the reconciliation of its figures.
#include "net/rest/routes.hpp"

namespace waggle {
class authenticator;
class hub_accounts;
class hub_api;
class tenant_roll;
}  // namespace waggle

namespace waggle::rest {

struct billing_route_services {
  authenticator& door;
  tenant_roll& roll;
  hub_accounts& accounts;
  hub_api* hub;  ///< null without HiveHub
};
using billing_context = context_with<billing_route_services>;
extern const route_group<billing_context> billing_routes;

}  // namespace waggle::rest
