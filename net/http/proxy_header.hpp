#pragma once
// The header with which a TCP proxy names its client: HAProxy's PROXY protocol, versions 1 and 2. Pure; any thread.
#include <cstddef>
#include <optional>
#include <string_view>

#include "auth/ip_address.hpp"

namespace waggle {

struct proxy_header {
  /// At least so many more bytes belong to it. Whoever reads no more than that leaves the client's bytes in the socket.
  std::size_t missing_bytes = 0;
  /// None if the proxy speaks for itself, as in a health check, or its client has no IP address.
  std::optional<ip_address> client = std::nullopt;
};

/// `bytes` are the first of a connection, as many as were missing so far. None if they are malformed.
std::optional<proxy_header> parse_proxy_header(std::string_view bytes);

}  // namespace waggle
