#pragma once
// Checks a request message against its table, and translates it into the REST request that means the same. Pure; any
// thread.
#include <cstddef>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "net/grpc/json_sink.hpp"
#include "net/grpc/methods.hpp"

namespace waggle::grpc {

struct checked_request {
  std::string target;  ///< the method's route, with each name percent-encoded as one segment, and the query
  json_size body;
};

/// VALIDATION_ERROR names the field at fault. PAYLOAD_TOO_LARGE if the body would exceed `json_bytes_max`.
result<checked_request> check_request(const method& called, std::string_view bytes, std::size_t json_bytes_max);

/// Appends the JSON body of a checked request; nothing for a GET.
void translate_request(const method& called, std::string_view bytes, std::string& out);
/// The JSON of a message inside a checked request.
std::string translate_part(const message& type, std::string_view bytes);

}  // namespace waggle::grpc
