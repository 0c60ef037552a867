#pragma once
// URLs (RFC 3986), with percent-encoding by Boost.URL. Pure; any thread.
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

struct url_parts {
  bool tls = false;
  std::string host;  ///< without the brackets of IPv6
  std::string port;  ///< "" or 1 to 65535
  std::string rest;  ///< path and query, as written
};

/// An http or https URL without credentials. The failure's message continues a sentence about it: "has no host".
result<url_parts> split_url(std::string_view text);

/// Decodes %XX once. False if an escape is malformed, or the result holds NUL or is not UTF-8.
bool percent_decode(std::string_view text, bool plus_is_space, std::string& out);

/// All but letters, digits, -._~ and the characters of `also_plain` as %XX.
std::string percent_encode(std::string_view text, const char* also_plain = "");

}  // namespace waggle
