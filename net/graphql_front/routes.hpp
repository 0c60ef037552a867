#pragma once
// /graphql and /graphiql.
#include "net/rest/quota_sections.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

class node_state;

struct graphql_services {
  const node_state& node;
  std::function<ops::reply<quota_sections>(handler_context&)> quotas;
};
using graphql_context = context_with<graphql_services>;

extern const route_group<graphql_context> graphql_routes;
void add_graphql_routes(route_table& table, const graphql_services& services);

}  // namespace waggle::rest
