#pragma once
// A request message becomes the REST request that means the same. Pure; any thread.
#include <cstddef>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "net/grpc/methods.hpp"

namespace waggle::grpc {

struct rest_request {
  std::string target;  ///< the method's route, with each name percent-encoded as one segment, and the query
  std::string body;    ///< JSON; empty for a GET
};

/// VALIDATION_ERROR names the field at fault. PAYLOAD_TOO_LARGE if the body would exceed `json_bytes_max`.
result<rest_request> decode_request(const method& called, std::string_view bytes, std::size_t json_bytes_max);

}  // namespace waggle::grpc
