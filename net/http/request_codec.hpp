#pragma once
// A request that stands for one route, but comes in another encoding than its JSON, such as a gRPC call (ADR 0075).
// The connection owns the codec. One thread at a time: the connection's, or a job's.
#include <boost/asio/awaitable.hpp>
#include <cstddef>

#include "base/error.hpp"
#include "net/http/types.hpp"

namespace waggle {

class request_codec {
 public:
  /// Replaces the body with the route's JSON, and fills in the target, its segments and its parameters.
  /// PAYLOAD_TOO_LARGE if the JSON would exceed `json_bytes_max`; then the request is unchanged.
  virtual result<void> decode(http_request& request, std::size_t json_bytes_max) const = 0;
  /// Replaces the route's response with the client's. An error response stays as it is.
  virtual result<void> encode(http_response& response) const = 0;

 protected:
  ~request_codec() = default;
};

class codec_handler {
 public:
  /// As `http_handler::handle`. The request's method and segments name the route; a `{}` of its path is still empty.
  virtual boost::asio::awaitable<http_response> handle_encoded(http_request& request, const request_codec& codec) = 0;

 protected:
  ~codec_handler() = default;
};

}  // namespace waggle
