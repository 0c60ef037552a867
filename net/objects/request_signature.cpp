#include "net/objects/request_signature.hpp"

#include <algorithm>
#include <cctype>

#include "base/crypto.hpp"
#include "base/datetime.hpp"
#include "base/url.hpp"

namespace waggle::objects {
namespace {
constexpr std::string_view algorithm = "AWS4-HMAC-SHA256";

std::string lower(std::string_view text) {
  std::string out(text);
  std::ranges::transform(out, out.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return out;
}

/// Without spaces around it, and with single ones inside.
std::string plain(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool space = c == ' ' || c == '\t';
    if (!space) out += c;
    if (space && !out.empty() && out.back() != ' ') out += ' ';
  }
  while (out.ends_with(' ')) out.pop_back();
  return out;
}

std::vector<http_header> sorted(const std::vector<http_header>& headers) {
  std::vector<http_header> out;
  for (const auto& one : headers) out.push_back({lower(one.name), plain(one.value)});
  std::ranges::sort(out, {}, &http_header::name);
  return out;
}

std::string names_of(const std::vector<http_header>& headers) {
  std::string out;
  for (const auto& one : headers) out.append(out.empty() ? "" : ";").append(one.name);
  return out;
}
}  // namespace

std::string query_of(std::vector<std::pair<std::string, std::string>> query) {
  for (auto& [name, value] : query) {
    name = percent_encode(name);
    value = percent_encode(value);
  }
  std::ranges::sort(query);
  std::string out;
  for (const auto& [name, value] : query) out.append(out.empty() ? "" : "&").append(name).append("=").append(value);
  return out;
}

std::string canonical_request(const signed_parts& of) {
  const auto headers = sorted(of.headers);
  std::string out(of.method);
  out.append("\n").append(of.path).append("\n").append(query_of(of.query)).append("\n");
  for (const auto& one : headers) out.append(one.name).append(":").append(one.value).append("\n");
  return out.append("\n").append(names_of(headers)).append("\n").append(of.payload_sha256);
}

std::string authorization(const signed_parts& of, const signing_key& key, std::string_view date) {
  const auto day = date.substr(0, 8);
  std::string scope(day);
  scope.append("/").append(key.region).append("/s3/aws4_request");
  std::string text(algorithm);
  text.append("\n").append(date).append("\n").append(scope).append("\n").append(sha256_hex(canonical_request(of)));
  auto secret = hmac_sha256(std::string("AWS4").append(key.secret_access_key), day);
  for (const std::string_view step : {key.region, std::string_view("s3"), std::string_view("aws4_request")}) secret = hmac_sha256(secret, step);
  std::string out(algorithm);
  out.append(" Credential=").append(key.access_key_id).append("/").append(scope);
  out.append(",SignedHeaders=").append(names_of(sorted(of.headers)));
  return out.append(",Signature=").append(hmac_sha256_hex(secret, text));
}

std::string date_of(std::int64_t unix_ms) { return format_instant("%Y%m%dT%H%M%SZ", {unix_ms / 1000}); }

}  // namespace waggle::objects
