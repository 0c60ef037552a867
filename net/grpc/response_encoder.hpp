#pragma once
// The JSON of a REST response becomes the response message. Pure; any thread.
#include <string>

#include "base/json.hpp"
#include "net/grpc/schema.hpp"

namespace waggle::grpc {

/// Leaves out a member for which the message has no field, or none of its type: a collection keeps the tuning options
/// that a REST client gave it as they were written.
std::string encode_response(const message& type, const json_value& json);

}  // namespace waggle::grpc
