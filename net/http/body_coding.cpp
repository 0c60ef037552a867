#include "net/http/body_coding.hpp"

#include <algorithm>
#include <cstdlib>

#include "net/http/types.hpp"

namespace waggle {
namespace {
std::string_view trimmed(std::string_view text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  return text;
}
}  // namespace

result<body_coding> parse_content_encoding(std::string_view value) {
  value = trimmed(value);
  if (value.empty() || equals_ignoring_case(value, "identity")) return body_coding::identity;
  if (equals_ignoring_case(value, "gzip") || equals_ignoring_case(value, "x-gzip")) return body_coding::gzip;
  if (equals_ignoring_case(value, "deflate")) return body_coding::deflate;
  return failure(ec::unsupported_media_type, "Content-Encoding must be gzip, deflate or identity");
}

body_coding choose_response_coding(std::string_view accept) {
  double gzip = -1, deflate = -1, any = -1;
  while (!accept.empty()) {
    const auto end = std::min(accept.find(','), accept.size());
    auto item = trimmed(accept.substr(0, end));
    accept.remove_prefix(std::min(end + 1, accept.size()));
    double weight = 1;
    if (const auto semicolon = item.find(';'); semicolon != std::string_view::npos) {
      const auto parameter = trimmed(item.substr(semicolon + 1));
      item = trimmed(item.substr(0, semicolon));
      if (parameter.starts_with("q=") || parameter.starts_with("Q="))
        weight = std::strtod(std::string(parameter.substr(2)).c_str(), nullptr);
    }
    if (equals_ignoring_case(item, "gzip") || equals_ignoring_case(item, "x-gzip"))
      gzip = weight;
    else if (equals_ignoring_case(item, "deflate"))
      deflate = weight;
    else if (item == "*")
      any = weight;
  }
  if (gzip < 0) gzip = any;
  if (deflate < 0) deflate = any;
  if (gzip > 0 && gzip >= deflate) return body_coding::gzip;
  return deflate > 0 ? body_coding::deflate : body_coding::identity;
}

bool is_compressible(std::string_view type) {
  return type.starts_with("application/json") || type.ends_with("+json") || type.starts_with("text/") ||
         type.starts_with("application/openmetrics-text");
}

std::string_view to_string(body_coding coding) {
  switch (coding) {
    case body_coding::gzip: return "gzip";
    case body_coding::deflate: return "deflate";
    case body_coding::identity: break;
  }
  return "identity";
}

}  // namespace waggle
