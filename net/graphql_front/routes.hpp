#pragma once
// /graphql and /graphiql.
#include "net/rest/routes.hpp"

namespace waggle {
class limits_source;
class usage_writer;
}  // namespace waggle

namespace waggle::rest {

class node_state;

struct graphql_services {
  const node_state& node;
  limits_source& limits;
  usage_writer& usage;
};
using graphql_context = context_with<graphql_services>;

extern const route_group<graphql_context> graphql_routes;
void add_graphql_routes(route_table& table, const graphql_services& services);

}  // namespace waggle::rest
