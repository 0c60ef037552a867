#pragma once
// A gRPC call or a Bolt message is forwarded as its route's request. This header tells the leader which protocol to
// audit.
#include <string_view>

namespace waggle {

inline constexpr std::string_view protocol_header = "X-Waggle-Protocol";
inline constexpr std::string_view grpc_protocol = "grpc";
inline constexpr std::string_view bolt_protocol = "bolt";

}  // namespace waggle
