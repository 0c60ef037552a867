#pragma once
// The routes by which an operator moves a tenant to the bucket and back, and sees where its collections are.
#include "net/rest/routes.hpp"

namespace waggle {
class offload_service;
class tenant_roll;
}  // namespace waggle

namespace waggle::rest {

struct offload_route_services {
  tenant_roll& roll;
  offload_service& offloads;
};
using offload_route_context = context_with<offload_route_services>;
extern const route_group<offload_route_context> offload_routes;

}  // namespace waggle::rest
