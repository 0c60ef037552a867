#pragma once
// The steps that the pipeline adds for a request in another encoding (ADR 0075). A small message is translated where a
// handler would run, and a large one by a long job of its tenant. Lives in the request's coroutine.
#include <boost/asio/awaitable.hpp>
#include <cstddef>

#include "actors/runtime/runtime.hpp"
#include "net/http/request_codec.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

class encoded_request {
 public:
  /// `json_bytes_max`: the largest body that a route takes.
  encoded_request(const request_codec& codec, runtime& rt, std::size_t json_bytes_max)
      : codec_(codec), rt_(rt), json_bytes_max_(json_bytes_max) {}

  /// Reads and decodes the message, once, and gives `match` the names in its path.
  boost::asio::awaitable<result<void>> decode(http_request& request, sender from, tenant_id tenant,
                                              const route_table& table, route_match& match);
  boost::asio::awaitable<result<void>> encode(http_response& response, tenant_id tenant) const;

 private:
  boost::asio::awaitable<result<void>> decode_large(http_request& request, tenant_id tenant) const;

  const request_codec& codec_;
  runtime& rt_;
  const std::size_t json_bytes_max_;
  bool decoded_ = false;
};

}  // namespace waggle::rest
