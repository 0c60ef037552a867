#pragma once
// The request shapes of the routes, derived once from their schemas. Immutable; any thread.
#include <optional>

#include "net/rest/request_shape.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

struct route_shape {
  request_shape parameters;
  std::optional<request_shape> body;  ///< absent for a file, and where another protocol's decoder checks the body
  bool reads_body = false;
  bool reads_user_id = false;  ///< of the URL; elsewhere it must name the caller
};

/// Null for a route that takes no input at all, such as a page or a probe, and for HiveHub's events.
std::shared_ptr<const route_shape> shape_of(const route& to);

/// Refuses a DELETE whose path ends with a slash, and a GET with a body. It reads no body.
result<void> check_method(const route& to, const http_request& request);

/// Checks the query parameters, and a body that the handler will not read. `read_body` checks all other bodies.
boost::asio::awaitable<result<void>> check_unread_input(handler_context& c, const route_shape& shape);

}  // namespace waggle::rest
