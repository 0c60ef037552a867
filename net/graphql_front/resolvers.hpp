#pragma once
// What the root fields of operations do: each is a call of one native route. So rights, tenancy, quotas, the audit log and
// metrics are those of REST. On the connection's thread.
#include <string>

#include "graphql/plan.hpp"
#include "net/rest/handler.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::rest {

/// /graphql and /graphiql.
void add_graphql_routes(route_table& table);

struct field_resolver {
  std::string_view field;
  std::string_view method, path;  ///< of the route, as the table has it
  /// Body and parameters; segments are made from `path`.
  result<void> (*ask)(const graphql::input& arguments, route_call& call);
  std::string_view part = "";  ///< the member of the route's answer that the field stands for; "" = all of it
  /// Makes the field's value where the route's answer has none; null: the answer is the value.
  std::string (*value)(const graphql::input& arguments, json_value answer) = nullptr;
};
const field_resolver& resolver_of(std::string_view field);

/// The call that a field stands for, or why it can't be made: names that mean another route, or what is not there yet.
result<route_call> call_of(const route_table& table, const field_resolver& resolver, const graphql::input& arguments);

}  // namespace waggle::rest
