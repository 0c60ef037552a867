#include "net/rest/operator_action.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

#include "base/json.hpp"
#include "base/uuid.hpp"
#include "net/rest/audit_trail.hpp"

namespace waggle::rest {
namespace {

struct action_name {
  std::string_view key, name;
};

/// By path. Any other action has the name of its route's function.
constexpr auto route_actions = std::to_array<action_name>({
    {"/hub/tenant/{id}/suspend", "tenant.suspend"},
    {"/hub/tenant/{id}/resume", "tenant.resume"},
    {"/hub/tenant/{id}/hibernate", "tenant.hibernate"},
    {"/hub/tenant/{id}/wake", "tenant.wake"},
    {"/hub/tenant/{id}/offload", "tenant.offload"},
    {"/hub/tenant/{id}/onload", "tenant.onload"},
    {"/hub/tenant/{id}/quota", "tenant.limits"},
    {"/hub/tenant/cleanup", "tenant.erase"},
    {"/cluster/tenants/{id}/move", "tenant.move"},
    {"/hub/migration/plan", "tenant.migration.plan"},
    {"/hub/migration/execute", "tenant.migration.execute"},
    {"/hub/migration/rollback", "tenant.migration.rollback"},
    {"/hub/migration/finish", "tenant.migration.finish"},
});

bool is_true(json_value value) { return value.is_bool() && value.as_bool(); }

std::string_view action_name_of(const route& to, json_value body) {
  if (is_true(body["dry_run"])) return "tenant.dry_run";
  if (const auto type = body["migration_type"]; to.function == "tenant.migrate" && type.is_string()) {
    if (type.as_string() == "export") return "tenant.export";
    if (type.as_string() == "clone" && !is_true(body["delete_source"])) return "tenant.clone";
    if (type.as_string() == "clone" || type.as_string() == "transfer_ownership") return "tenant.transfer";
  }
  const auto* const own = std::ranges::find(route_actions, to.path, &action_name::key);
  return own != route_actions.end() ? own->name : to.function;
}

void add_tenant(std::vector<tenant_id>& tenants, std::string_view text) {
  tenant_id tenant;
  if (parse_uuid(text, tenant.bytes) && !tenant.is_nil() && std::ranges::find(tenants, tenant) == tenants.end())
    tenants.push_back(tenant);
}

void add_members(std::vector<tenant_id>& tenants, json_value object) {
  for (const std::string_view name : {"tenant_id", "target_tenant_id", "owner_id"})
    if (const auto value = object[name]; value.is_string()) add_tenant(tenants, value.as_string());
}

/// The lists of the cluster's routes name bystanders; those of the routes under /hub name who is acted on.
void add_named(std::vector<tenant_id>& tenants, const route& to, json_value object) {
  if (!object.is_object()) return;
  add_members(tenants, object);
  if (!to.path.starts_with("/hub/")) return;
  for (const auto [name, member] : object.as_object())
    if (const json_value list(member); list.is_array())
      for (const auto item : list.as_array()) add_members(tenants, json_value(item));
}

/// Missing if the text is no JSON, or too long to parse on a connection's thread.
json_value parse_short(json_parser& parser, std::string_view text) {
  constexpr std::size_t bytes_max = std::size_t{1} << 20;
  if (text.empty() || text.size() > bytes_max) return {};
  const auto root = parser.parse(text);
  return root ? *root : json_value();
}

/// The route has accepted the body, so it holds only known names, numbers and a time.
std::string limits_named_in(json_value body) {
  constexpr std::size_t bytes_max = 1024;
  std::string text;
  const auto add = [&text](std::string_view name, json_value value) {
    text.append(text.empty() ? "" : " ").append(name).append("=");
    text.append(value.is_string() ? std::string(value.as_string()) : value.to_text());
  };
  if (const auto limits = body["limits"]; limits.is_object()) {
    for (const auto [name, value] : limits.as_object()) add(name, json_value(value));
  } else if (limits.present()) {
    add("limits", limits);
  }
  if (const auto expiry = body["expires_at"]; expiry.present()) add("expires_at", expiry);
  return text.substr(0, bytes_max);
}

}  // namespace

change_details change_details_of(const audited_request& what) {
  const auto* to = what.match.found;
  if (to == nullptr || what.status >= 400 || to->method == "GET") return {};
  if (to->path == "/hub/tenant/{id}/quota" || to->path == "/cluster/tenants") {
    json_parser parser;
    return {.reason = limits_named_in(parse_short(parser, what.http.body))};
  }
  const bool is_key = to->function == "auth.keys.create";
  if (!is_key && to->function != "auth.users.create") return {};
  json_parser parser;
  const auto name = is_key ? parse_short(parser, what.response)["id"] : parse_short(parser, what.http.body)["username"];
  return {.target = std::string(name.is_string() ? name.as_string() : "")};
}

operator_action operator_action_of(const audited_request& what) {
  const auto* who = what.who;
  if (who == nullptr || what.match.found == nullptr) return {};
  if (who->tenant ? !ops::is_operator_for_tenant(*who) : !who->may.operator_scope) return {};
  const auto& to = *what.match.found;
  operator_action action;
  if (who->tenant)
    action.tenants.push_back(*who->tenant);
  else if (to.path.starts_with("/hub/tenant/{id}") || to.path.starts_with("/cluster/tenants/{id}"))
    add_tenant(action.tenants, what.match.values.empty() ? "" : what.match.values.front());
  if (!is_recorded_first(to) || is_write(cluster_class(to))) return action;
  json_parser request_parser, response_parser;
  const auto body = parse_short(request_parser, what.http.body);
  add_named(action.tenants, to, body);
  if (what.status < 400) add_named(action.tenants, to, parse_short(response_parser, what.response));
  action.name = action_name_of(to, body);
  return action;
}

}  // namespace waggle::rest
