#include "actors/identity/jwt.hpp"

#include <algorithm>
#include <array>

#include "actors/identity/jws.hpp"
#include "base/json.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {
constexpr std::int64_t clock_skew_s = 60;
constexpr std::array<std::string_view, 1> login_algorithm{"HS256"};

bool read_text(const json_value& root, std::string_view name, std::string& out) {
  const auto v = root[name];
  if (!v.is_string()) return false;
  out = v.as_string();
  return true;
}
bool read_texts(const json_value& root, std::string_view name, std::vector<std::string>& out) {
  const auto v = root[name];
  if (!v.is_array()) return false;
  for (const auto element : v.as_array()) {
    const json_value text(element);
    if (!text.is_string()) return false;
    out.emplace_back(text.as_string());
  }
  return true;
}

std::optional<jwt_claims> read_claims(std::string_view payload) {
  json_parser parser;
  const auto root = parser.parse(payload);
  if (!root || !root->is_object()) return std::nullopt;
  jwt_claims c;
  std::string subject;
  const bool whole = read_text(*root, "sub", subject) && read_text(*root, "user_id", c.user_id) &&
                     read_text(*root, "username", c.username) && read_text(*root, "jti", c.id) &&
                     read_texts(*root, "roles", c.roles) && read_texts(*root, "scopes", c.scopes) &&
                     (*root)["gen"].get_uint64(c.generation) && (*root)["iat"].get_int64(c.issued_at) &&
                     (*root)["exp"].get_int64(c.expires_at);
  const bool tenant = (*root)["tenant_id"].missing() || read_text(*root, "tenant_id", c.tenant_id);
  if (!whole || !tenant || subject != c.user_id || c.id.empty()) return std::nullopt;
  return c;
}
}  // namespace

bool has_jwt_shape(std::string_view text) {
  return std::ranges::count(text, '.') == 2 && !text.starts_with('.') && !text.ends_with('.') &&
         text.find("..") == text.npos;
}

std::string sign_jwt(std::string_view payload, std::string_view secret) {
  return sign_jws(payload, hs256_jwk(secret), login_algorithm.front());
}

std::optional<std::string> open_jwt(std::string_view token, std::string_view secret) {
  return verify_jws(token, hs256_jwk(secret), login_algorithm);
}

std::string issue_jwt(const jwt_claims& c, std::string_view secret) {
  std::string payload;
  json_writer w(payload);
  w.begin_object().member("sub", c.user_id).member("user_id", c.user_id).member("username", c.username);
  w.member("roles", c.roles);
  if (!c.tenant_id.empty()) w.member("tenant_id", c.tenant_id);
  w.member("scopes", c.scopes);
  w.member("gen", c.generation).member("iat", c.issued_at).member("exp", c.expires_at).member("jti", c.id).end_object();
  return sign_jwt(payload, secret);
}

result<jwt_claims> check_jwt(std::string_view token, std::string_view secret, std::int64_t now_unix_s) {
  const auto payload = open_jwt(token, secret);
  if (!payload) return failure(ec::auth_invalid_key, "Invalid token");
  auto claims = read_claims(*payload);
  if (!claims || claims->issued_at > now_unix_s + clock_skew_s) return failure(ec::auth_invalid_key, "Invalid token");
  if (claims->expires_at <= now_unix_s) return failure(ec::auth_key_expired, "The token has expired; log in again");
  return std::move(*claims);
}

}  // namespace waggle
