#pragma once
// The steps that the pipeline adds for a request in another encoding (ADR 0075, 0110). A small message is read where a
// handler would run, and a large one by a long job of its tenant. Lives in the request's coroutine.
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <functional>

#include "actors/runtime/runtime.hpp"
#include "net/rest/request_codec.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

class encoded_request {
 public:
  /// `json_bytes_max`: the largest body that a route takes.
  encoded_request(http_request& request, request_codec& codec, runtime& rt, std::size_t json_bytes_max)
      : request_(request), codec_(codec), rt_(rt), json_bytes_max_(json_bytes_max) {}

  /// Reads and checks the message, once, and gives `match` the names in its path.
  boost::asio::awaitable<result<void>> decode(sender from, tenant_id tenant, const route_table& table,
                                              route_match& match);
  /// Replaces the message with its route's JSON, once.
  boost::asio::awaitable<result<void>> translate();
  bool needs_translation() const { return !translated_ && !codec_.can_serve(request_); }
  std::size_t message_bytes() const { return message_bytes_; }
  const json_form& json() const { return json_; }

  /// The codec, if it serves the request in place of the route's handler.
  request_codec* server() const { return translated_ ? nullptr : &codec_; }
  boost::asio::awaitable<result<void>> encode(http_response& response, tenant_id tenant);

 private:
  enum class direction : std::uint8_t { decode, encode };
  boost::asio::awaitable<result<void>> run_step(direction what, std::size_t bytes, std::function<result<void>()> step);
  result<void> check();

  http_request& request_;
  request_codec& codec_;
  runtime& rt_;
  const std::size_t json_bytes_max_;
  tenant_id tenant_;
  json_form json_;
  std::size_t message_bytes_ = 0;
  bool decoded_ = false, translated_ = false;
};

}  // namespace waggle::rest
