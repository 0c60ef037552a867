#pragma once
// What a route's handler gets and gives. A handler is a coroutine that may change threads (ADR 0068): decode, ask the actors,
// write the answer. It throws nothing; a failure becomes the contract's error body in the pipeline.
#include <boost/asio/awaitable.hpp>

#include "actors/operations/context.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "net/rest/request_scope.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {

class route_caller;
struct request_shape;
struct route;

/// The request, and the caller's own data. Any other service comes with the route's group (`context_with`).
struct handler_context : ops::context {
  request_scope& scope;
  route_caller& routes;  ///< for handlers that speak another protocol
  const request_shape* body_shape = nullptr;  ///< set by the pipeline; null = members are not checked
  const route* called = nullptr;              ///< set by the pipeline

  http_request& http() { return scope.http(); }
};

template <class Services>
struct context_with : handler_context, Services {};

using answer = boost::asio::awaitable<result<http_response>>;

/// A JSON body, parsed. The parser's memory lives as long as this object.
class body_json {
 public:
  /// An empty body counts as `{}` when `optional`. A member that is given twice at the top is refused.
  static result<body_json> parse(const http_request& request, bool optional = false);
  /// The same, with the members checked against the route's (request_shape.hpp).
  static result<body_json> parse(handler_context& c, bool optional = false);
  json_value root() const { return root_; }

 private:
  std::unique_ptr<json_parser> parser_;
  json_value root_;
};

/// `body_json::parse` of the request; of a large one beside the workers, whose other requests would wait.
boost::asio::awaitable<result<body_json>> read_body(handler_context& c, bool optional = false);
/// Of a public route: at once, because nothing bounds how many of those would wait. PAYLOAD_TOO_LARGE beyond 1 MiB.
result<body_json> read_body_of_anybody(handler_context& c, bool optional = false);

/// An integer of the query string, at least `least`; anything else is a fault that names it.
result<std::uint64_t> query_number(const http_request& http, std::string_view name, std::uint64_t otherwise,
                                   std::uint64_t least = 0);

http_response json_response(std::string body, int status = 200);
/// `type`: static storage.
http_response text_response(std::string body, int status = 200, std::string_view type = "text/plain; charset=utf-8");

}  // namespace waggle::rest
