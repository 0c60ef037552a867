#pragma once
// The route that shows an operator the damage on every node.
#include "net/rest/routes.hpp"

namespace waggle {
class damage_monitor;
class peer_rpc;
}  // namespace waggle

namespace waggle::rest {

class node_state;

struct damage_route_services {
  const node_state& node;
  const damage_monitor& monitor;
  peer_rpc* peers;  ///< null on a single node
};
using damage_context = context_with<damage_route_services>;
extern const route_group<damage_context> damage_routes;

}  // namespace waggle::rest
