#include "tools/wagglectl/endpoint.hpp"

#include <algorithm>
#include <cctype>

namespace waggle::ctl {
namespace {
command_failure bad(std::string_view why) {
  return {exit_code::usage, "The endpoint is not valid: " + std::string(why),
          "write it as http://HOST:PORT or https://HOST:PORT"};
}
bool host_characters_valid(std::string_view host) {
  return std::all_of(host.begin(), host.end(), [](unsigned char c) {
    return std::isalnum(c) || c == '.' || c == '-' || c == '_' || c == ':' || c == '%';
  });
}
bool path_characters_valid(std::string_view path) {
  return std::all_of(path.begin(), path.end(), [](unsigned char c) { return c > 0x20 && c < 0x7f; });
}
}  // namespace

std::string endpoint::authority() const {
  std::string out = host.find(':') == std::string::npos ? host : "[" + host + "]";
  return out + ":" + port;
}

std::string endpoint::text() const { return (tls ? "https://" : "http://") + authority() + base_path; }

bool endpoint::loopback() const {
  if (host == "localhost" || host == "::1") return true;
  // Only a dotted-quad 127.x.y.z counts: "127.example.org" is somebody's name.
  return host.rfind("127.", 0) == 0 && std::count(host.begin(), host.end(), '.') == 3 &&
         std::all_of(host.begin(), host.end(), [](unsigned char c) { return std::isdigit(c) || c == '.'; });
}

outcome<endpoint> parse_endpoint(std::string_view url) {
  // Credentials in a URL end up in shell history and process lists.
  if (url.find('@') < url.find('/', url.find("//") + 2)) return bad("credentials belong in --token-file or WAGGLE_TOKEN");
  auto parts = split_url(url);
  if (!parts) return bad("it " + parts.error().message);
  if (url.find_first_of("?#") != url.npos) return bad("it must have no query and no fragment");
  if (!host_characters_valid(parts->host)) return bad("no usable host name");
  if (!path_characters_valid(parts->rest)) return bad("the path holds a character that must be percent-encoded");
  while (parts->rest.ends_with('/')) parts->rest.pop_back();
  return endpoint{parts->tls, parts->host, !parts->port.empty() ? parts->port : parts->tls ? "443" : "15002", parts->rest};
}

}  // namespace waggle::ctl
