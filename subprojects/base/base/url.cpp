#include "base/url.hpp"

#include <algorithm>
#include <boost/url/encode.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <charconv>
#include <cstdint>

#include "base/names.hpp"

namespace waggle {
namespace urls = boost::urls;

// Not Boost's parse_uri: in 1.81 it takes the host of http://127.0.0.1.example.org for 127.0.0.1.
result<url_parts> split_url(std::string_view text) {
  const auto invalid = [](const char* why) { return failure(ec::validation_error, why); };
  const bool tls = text.starts_with("https://");
  if (!tls && !text.starts_with("http://")) return invalid("must begin with http:// or https://");
  if (std::ranges::any_of(text, [](unsigned char c) { return c <= ' ' || c == 127; }))
    return invalid("must not hold spaces or control characters");
  text.remove_prefix(text.find('/') + 2);
  const auto authority = text.substr(0, text.find_first_of("/?#"));
  if (authority.find('@') != text.npos) return invalid("must not hold a user name");
  const bool ipv6 = authority.starts_with('[') && authority.find(']') != text.npos;
  const auto host = ipv6 ? authority.substr(1, authority.find(']') - 1) : authority.substr(0, authority.find(':'));
  if (host.empty() || host.find_first_of("[]") != text.npos) return invalid("has no host");
  auto port = authority.substr(host.size() + (ipv6 ? 2 : 0));
  if (!port.empty()) {
    std::uint16_t number = 0;
    const char* const end = port.data() + port.size();
    if (port.front() != ':' || std::from_chars(port.data() + 1, end, number).ptr != end || number == 0)
      return invalid("must have a port from 1 to 65535, and an IPv6 address in [ ]");
    port.remove_prefix(1);
  }
  return url_parts{tls, std::string(host), std::string(port),
                   std::string(text.substr(0, text.find('#')).substr(authority.size()))};
}

bool percent_decode(std::string_view text, bool plus_is_space, std::string& out) {
  // Nearly every part of a request's target is plain, and is not worth the decoder's three passes.
  if (std::ranges::all_of(text, [](signed char c) { return c > '+'; })) {
    out.assign(text);
    return true;
  }
  const auto encoded = urls::make_pct_string_view(text);
  if (!encoded) return false;
  urls::encoding_opts options;
  options.space_as_plus = plus_is_space;
  encoded->decode(options, urls::string_token::assign_to(out));
  return out.find('\0') == std::string::npos && is_utf8(out);
}

std::string percent_encode(std::string_view text, const char* also_plain) {
  return urls::encode(text, urls::unreserved_chars + urls::grammar::lut_chars(also_plain));
}

}  // namespace waggle
