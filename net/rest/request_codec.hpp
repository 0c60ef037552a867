#pragma once
// A request that stands for one route, but comes in another encoding than its JSON, such as a gRPC call (ADR 0075,
// 0110). The call owns its codec. One thread at a time: the connection's, the handler's or a job's.
#include <boost/asio/awaitable.hpp>
#include <cstddef>

#include "base/error.hpp"
#include "net/http/types.hpp"

namespace waggle::rest {

struct handler_context;

/// The body that the route would get. Limits and reservations go by it.
struct json_form {
  std::size_t bytes = 0, values = 0;
};

class request_codec {
 public:
  /// Checks the body, and fills in the target, its segments and its parameters.
  virtual result<json_form> check(http_request& request, std::size_t json_bytes_max) = 0;
  /// Whether `serve` takes the checked request.
  [[nodiscard]] virtual bool can_serve(const http_request& request) const = 0;
  /// Replaces the checked body with the route's JSON.
  virtual void translate(http_request& request) = 0;
  /// In place of the route's handler, for a body that has not been translated. The response is in either encoding.
  virtual boost::asio::awaitable<result<http_response>> serve(handler_context& context) = 0;
  /// Replaces the route's response with the client's. An error response stays as it is.
  virtual result<void> encode(const http_request& request, http_response& response) const = 0;

 protected:
  ~request_codec() = default;
};

class codec_handler {
 public:
  /// As `http_handler::handle`. The request's method and segments name the route; a `{}` of its path is still empty.
  virtual boost::asio::awaitable<http_response> handle_encoded(http_request& request, request_codec& codec) = 0;

 protected:
  ~codec_handler() = default;
};

}  // namespace waggle::rest
