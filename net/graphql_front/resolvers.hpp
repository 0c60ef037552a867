#pragma once
// What the root fields of operations do: each counts as one native route. So rights, tenancy, quotas, the audit log and
// metrics are those of REST. On the handler's executor.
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
  /// Checks the arguments, and writes the body of a mutation; segments are made from `path`.
  result<void> (*ask)(const graphql::input& arguments, route_call& call);
  std::string_view part = "";  ///< the member of the route's answer that the field stands for; "" = all of it
  /// Decodes the arguments into a typed operation and runs it, once admitted; null: the route's handler does.
  answer (*run)(handler_context& c, const std::string& collection, const graphql::input& arguments) = nullptr;
};
const field_resolver& resolver_of(std::string_view field);

/// The call that a field stands for, or why it can't be made: names that mean another route, or what is not there yet. Refers to `arguments`.
result<route_call> call_of(const route_table& table, const field_resolver& resolver, const graphql::input& arguments);

/// Empty if a field's arguments name none.
std::string collection_named_by(const graphql::input& arguments);

}  // namespace waggle::rest
