#pragma once
// Tells the leader which protocol the client of a forwarded request spoke.
#include <string_view>

namespace waggle {

inline constexpr std::string_view protocol_header = "X-Waggle-Protocol";
inline constexpr std::string_view grpc_protocol = "grpc";
inline constexpr std::string_view bolt_protocol = "bolt";
/// The request is a gRPC call as it came. With the other values it is that of the call's route, in JSON.
inline constexpr std::string_view grpc_message_protocol = "grpc-message";
/// Of a response that is a gRPC message.
inline constexpr std::string_view message_content_type = "application/grpc";

}  // namespace waggle
