#include "tools/waggled/listener_options.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "config/settings.hpp"
#include "net/http/server.hpp"

namespace waggle {

http_options http_options_of(const settings& config, std::string_view listener) {
  http_options options;
  const auto& server = config.server;
  options.host = server.host;
  options.port = server.port;
  options.tls = {server.tls_enabled, server.tls_cert_path, server.tls_key_path, server.tls_client_ca_path};
  // Open loopback: a web page must not get through by a name that points here.
  options.site.check_host = !config.cluster.enabled && !config.auth.enabled;
  options.site.allowed_hosts = server.allowed_hosts;
  options.site.allowed_origins = server.cors_allowed_origins;
  options.site.mcp_origins = config.mcp.allowed_origins;
  options.site.forwarding = config.security.forwarding;
  options.proxy_protocol = std::ranges::count(config.security.proxy_protocol, listener) > 0;
  options.site.ip = config.security.ip;
  options.body_bytes_max = server.body_bytes_max;
  options.unproven_body_bytes_max = std::max(options.unproven_body_bytes_max, server.body_bytes_max);
  options.connections_max = server.max_connections;
  options.streams_max = config.limits.streams_max;
  options.request_timeout_ms = server.request_timeout_ms;
  options.keepalive_ms = server.keepalive_seconds * 1000;
  return options;
}

http_options http_options_at(const std::string& listen, const settings& config, std::string_view listener) {
  auto options = http_options_of(config, listener);
  const auto colon = listen.rfind(':');
  options.host = listen.substr(0, colon);
  if (options.host.starts_with('[')) options.host = options.host.substr(1, options.host.size() - 2);
  options.port = static_cast<std::uint16_t>(std::strtoul(listen.c_str() + colon + 1, nullptr, 10));
  return options;
}

}  // namespace waggle
