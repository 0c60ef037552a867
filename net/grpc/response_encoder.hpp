#pragma once
// The JSON of a REST response becomes the response message. Pure; any thread.
#include <string>

#include "base/json.hpp"
#include "net/grpc/schema.hpp"
#include "net/http/protocol_header.hpp"

namespace waggle::grpc {

/// Qdrant's clients before 1.16 read a vector only from the deprecated fields of VectorOutput.
enum class vector_fields : std::uint8_t { current, also_deprecated };
vector_fields vector_fields_for(std::string_view user_agent);

failure too_deep_for_grpc();

/// Leaves out a member for which the message has no field, or none of its type: a collection keeps the tuning options
/// that a REST client gave it as they were written.
std::string encode_response(const message& type, const json_value& json, vector_fields fields = vector_fields::current);

}  // namespace waggle::grpc
