#include "net/http/https_proxy.hpp"

#include <algorithm>
#include <cstdlib>
#include <string_view>

#include "auth/ip_address.hpp"
#include "base/crypto.hpp"
#include "base/url.hpp"

namespace waggle {
namespace {
std::string first_variable(const char* preferred, const char* other) {
  for (const char* name : {preferred, other})
    if (const char* value = std::getenv(name); value != nullptr && *value != '\0') return value;
  return {};
}

bool is_in_domain(std::string_view host, std::string_view domain) {
  if (host.size() > domain.size() && host[host.size() - domain.size() - 1] == '.')
    host.remove_prefix(host.size() - domain.size());
  return equals_ignoring_case(host, domain);
}

bool matches_exception(std::string_view entry, const http_client_url& target) {
  if (entry == "*") return true;
  if (!ip_network::parse(entry) && entry.ends_with(":" + target.port)) entry.remove_suffix(target.port.size() + 1);
  if (entry.starts_with('[') && entry.ends_with(']')) entry = entry.substr(1, entry.size() - 2);
  if (const auto address = ip_address::parse(target.host)) {
    const auto network = ip_network::parse(entry);
    return network && network->contains(*address);
  }
  entry.remove_prefix(std::min(entry.find_first_not_of("*."), entry.size()));
  return !entry.empty() && is_in_domain(target.host, entry);
}

std::string basic_authorization(std::string credentials) {
  if (credentials.find(':') == std::string::npos) credentials += ':';
  return "Basic " + base64_encode(credentials);
}

failure invalid_proxy() {
  failure f(ec::io_error, "HTTPS_PROXY must have the form http://[user:password@]host[:port]");
  f.log_text = "proxy: " + f.message;
  return f;
}
}  // namespace

https_proxy https_proxy::from_environment() {
  return {first_variable("https_proxy", "HTTPS_PROXY"), first_variable("no_proxy", "NO_PROXY")};
}

bool https_proxy::applies_to(const http_client_url& target) const {
  if (url.empty() || !target.tls) return false;
  const auto address = ip_address::parse(target.host);
  if (address ? address->is_loopback() : is_in_domain(target.host, "localhost")) return false;
  for (std::string_view rest = exceptions; !rest.empty();) {
    const auto entry = rest.substr(0, rest.find_first_of(", "));
    if (matches_exception(entry, target)) return false;
    rest.remove_prefix(std::min(entry.size() + 1, rest.size()));
  }
  return true;
}

result<proxy_server> https_proxy::server() const {
  constexpr std::string_view scheme = "http://";
  std::string_view rest = url;
  if (rest.starts_with(scheme)) rest.remove_prefix(scheme.size());
  if (rest.find("://") != std::string_view::npos) return invalid_proxy();
  proxy_server out;
  if (const auto at = rest.rfind('@'); at != std::string_view::npos) {
    std::string credentials;
    if (!percent_decode(rest.substr(0, at), false, credentials)) return invalid_proxy();
    out.authorization = basic_authorization(std::move(credentials));
    rest.remove_prefix(at + 1);
  }
  auto parsed = parse_http_url(std::string(scheme).append(rest));
  if (!parsed) return invalid_proxy();
  out.url = std::move(*parsed);
  return out;
}

}  // namespace waggle
