#pragma once
// A gRPC call is forwarded as its route's request. This header tells the leader which protocol to audit.
#include <string_view>

namespace waggle {

inline constexpr std::string_view protocol_header = "X-Waggle-Protocol";
inline constexpr std::string_view grpc_protocol = "grpc";

}  // namespace waggle
