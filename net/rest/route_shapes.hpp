#pragma once
// The request shapes of the native routes, derived once from their schemas. Immutable; any thread.
#include <optional>

#include "net/rest/request_shape.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

struct route_shape {
  request_shape parameters;
  std::optional<request_shape> body;  ///< absent when the body is a file
  bool reads_body = false;
  std::vector<std::string> owner_parameters = {};  ///< those that the route itself reads
};

/// Null for the routes of other protocols, which have their own rules.
std::shared_ptr<const route_shape> shape_of(const route& to);

/// Checks the query parameters, and a body that the handler will not read. `read_body` checks all other bodies.
boost::asio::awaitable<result<void>> check_unread_input(handler_context& c, const route_shape& shape);

/// Names the request's ignored members in the header X-Waggle-Ignored, and in `warnings` of a JSON response.
void add_warnings(http_response& response, const route& to, request_scope& scope);

}  // namespace waggle::rest
