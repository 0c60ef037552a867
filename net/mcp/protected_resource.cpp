#include "net/mcp/protected_resource.hpp"

#include <string>
#include <string_view>
#include <vector>

#include "auth/oauth_scopes.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "base/text_out.hpp"
#include "config/protocol_settings.hpp"
#include "net/http/types.hpp"

namespace waggle::mcp {
namespace {

/// `highest` and the scopes below it: a client may ask for nothing but what a challenge names.
std::vector<std::string> scopes_up_to(std::string_view highest) {
  std::vector<std::string> names;
  for (const auto& scope : oauth_scopes) {
    names.emplace_back(scope.name);
    if (scope.name == highest) break;
  }
  return names;
}

/// The configuration's rules ensure that the resource ends with /mcp and needs no quoting.
std::string bearer_challenge(const oauth_settings& config, std::string_view error, std::string_view scope) {
  std::string out = "Bearer ";
  if (!error.empty()) out.append("error=\"").append(error).append("\", ");
  out.append("resource_metadata=\"").append(config.resource, 0, config.resource.rfind('/'));
  out.append("/.well-known/oauth-protected-resource/mcp\", scope=\"");
  for (const auto& name : scopes_up_to(scope)) out.append(name).push_back(' ');
  out.back() = '"';
  return out;
}

}  // namespace

std::string resource_metadata(const oauth_settings& config) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("resource", config.resource).member("resource_name", "Waggle");
  w.key("authorization_servers").begin_array().value(config.issuer).end_array();
  w.member("scopes_supported", scopes_up_to(config.requested_scope));
  w.key("bearer_methods_supported").begin_array().value("header").end_array().end_object();
  return out;
}

std::string scope_challenge(const oauth_settings& config, std::string_view scope) {
  return bearer_challenge(config, insufficient_scope, scope);
}

void add_challenge(const oauth_settings& config, const failure& why, http_response& response) {
  if (config.issuer.empty()) return;
  const bool lacks_scope = why.code == ec::forbidden && detail_of(why, "error") == insufficient_scope;
  if (response.status != 401 && !lacks_scope) return;
  std::string_view error = lacks_scope ? insufficient_scope : "invalid_token";
  if (why.code == ec::auth_missing_key) error = {};
  std::erase_if(response.headers, [](const http_header& header) { return header.name == "WWW-Authenticate"; });
  response.headers.push_back({"WWW-Authenticate", bearer_challenge(config, error, config.requested_scope)});
}

}  // namespace waggle::mcp
