#include "net/identity/access_token.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "auth/oauth_scopes.hpp"
#include "auth/principal.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/json.hpp"
#include "base/uuid.hpp"
#include "config/protocol_settings.hpp"
#include "net/http/types.hpp"

namespace waggle {
namespace {

constexpr double not_before_skew_s = 60;
constexpr std::size_t subject_bytes_max = 255;  // OpenID Connect's limit, within which the audit log shows it whole

failure invalid_token(std::string why) { return {ec::auth_invalid_key, std::move(why)}; }

std::string_view string_claim(const json_value& claim) { return claim.is_string() ? claim.as_string() : ""; }

/// Of a claim that is a string or an array of them.
std::vector<std::string_view> strings_of_claim(const json_value& claim) {
  if (!claim.is_array()) return {string_claim(claim)};
  std::vector<std::string_view> all;
  for (const auto element : claim.as_array()) all.push_back(string_claim(json_value(element)));
  return all;
}

/// A client may name the URL that it was given, with its `?tools=core`. Scheme and host have no case.
bool names_resource(std::string_view audience, std::string_view resource) {
  audience = audience.substr(0, audience.find('?'));
  if (audience.ends_with('/')) audience.remove_suffix(1);
  const auto path = resource.find('/', resource.find("://") + 3);
  return equals_ignoring_case(audience, resource) && audience.substr(path) == resource.substr(path);
}

permission_set permission_of_scopes(const json_value& claim) {
  std::string granted = " ";
  for (const auto text : strings_of_claim(claim)) granted.append(text).push_back(' ');
  permission_set highest;
  for (const auto& scope : oauth_scopes)
    if (granted.find(std::string(" ").append(scope.name).append(" ")) != std::string::npos) highest = {scope.grants};
  return highest;
}

result<void> check_lifetime(const json_value& claims, double now_s) {
  const auto expires = claims["exp"];
  const auto not_before = claims["nbf"];
  if (!expires.is_number()) return invalid_token("The access token has no exp claim");
  if (not_before.present() && (!not_before.is_number() || not_before.as_double() > now_s + not_before_skew_s))
    return invalid_token("The access token is not valid yet");
  if (expires.as_double() <= now_s) return failure(ec::auth_key_expired, "The access token has expired; refresh it");
  return {};
}

}  // namespace

result<principal> read_access_token(std::string_view payload, const oauth_settings& config, std::int64_t now_unix_ms) {
  json_parser parser;
  const auto parsed = parser.parse(payload);
  const auto claims = parsed ? *parsed : json_value();
  if (string_claim(claims["iss"]) != config.issuer)
    return invalid_token("The access token's issuer is not " + config.issuer);
  const auto is_ours = [&config](std::string_view audience) { return names_resource(audience, config.resource); };
  if (std::ranges::none_of(strings_of_claim(claims["aud"]), is_ours))
    return invalid_token("The access token's audience is not " + config.resource);
  // Its holder would have to prove a key (RFC 9449, RFC 8705), and the node does not check that.
  if (claims["cnf"].present()) return invalid_token("The access token is bound to a key; request a bearer token");
  principal who;
  who.kind = principal_kind::oauth;
  who.key_id = string_claim(claims["sub"]);
  if (who.key_id.empty() || who.key_id.size() > subject_bytes_max)
    return invalid_token("The access token needs a sub claim of 1 to 255 bytes");
  if (const auto alive = check_lifetime(claims, static_cast<double>(now_unix_ms) / 1000); !alive) return alive.error();
  if (const auto named = claims[config.tenant_claim]; !named.missing()) {
    tenant_id tenant;
    if (!parse_uuid(string_claim(named), tenant.bytes) || tenant.is_nil())
      return invalid_token("The access token's " + config.tenant_claim + " claim is not a tenant's UUID");
    who.tenant = tenant;
  }
  who.may.permissions = permission_of_scopes(claims[config.scope_claim]);
  return who;
}

}  // namespace waggle
