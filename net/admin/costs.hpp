#pragma once
// The route that shows an operator what each tenant costs.
#include "net/rest/routes.hpp"

namespace waggle {
class peer_rpc;
class tenant_costs;
class tenant_roll;
}  // namespace waggle

namespace waggle::rest {

class node_state;

struct cost_route_services {
  const node_state& node;
  tenant_roll& roll;
  const tenant_costs& costs;
  peer_rpc* peers;  ///< null on a single node
};
using cost_context = context_with<cost_route_services>;
extern const route_group<cost_context> cost_routes;

}  // namespace waggle::rest
