#include "net/admin/billing.hpp"

#include <optional>
#include <string>
#include <utility>

#include "actors/client/tenant_roll.hpp"
#include "actors/metering/hub_accounts.hpp"
#include "actors/protocol/hub_api.hpp"
#include "base/text_out.hpp"
#include "net/admin/services.hpp"
#include "net/admin/usage_shapes.hpp"
#include "net/http/target.hpp"
#include "net/identity/authenticator.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {
namespace {

/// A mistyped ID must not become an account whose reports HiveHub rejects for ever.
boost::asio::awaitable<result<tenant_id>> billed_tenant(billing_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto tenant = read_tenant_id(c.scope.path_value(0));
  if (!tenant) co_return tenant.error();
  if (c.hub == nullptr) co_return failure(ec::conflict, "This node reports to no HiveHub; see hub.enabled");
  const auto account = co_await c.roll.account(*tenant);
  if (!account) co_return account.error();
  if (*account) co_return tenant;
  const auto exists = co_await c.door.tenant_exists(*tenant, trace_parent(c.http()));
  if (!exists) co_return exists.error();
  if (!*exists) co_return failure(ec::tenant_not_found, "Tenant " + to_string(*tenant) + " is unknown; check the ID");
  co_return tenant;
}

http_response project_answer(const tenant_id& tenant, const hub_accounts::stored_projects& projects) {
  const auto text = [](const std::optional<hub_uuid>& id) { return id ? format_uuid(*id) : std::string(); };
  std::string out;
  json_writer w(out);
  w.begin_object().member("tenant_id", to_string(tenant));
  write_text_or_null(w, "project_id", text(projects.chosen));
  write_text_or_null(w, "observed_project_id", text(projects.noted));
  w.end_object();
  return json_response(std::move(out));
}

answer show_project(billing_context& c) {
  const auto tenant = co_await billed_tenant(c);
  if (!tenant) co_return tenant.error();
  const auto projects = co_await c.accounts.projects_on_record(*tenant);
  if (!projects) co_return projects.error();
  co_return project_answer(*tenant, *projects);
}

answer set_project(billing_context& c) {
  const auto tenant = co_await billed_tenant(c);
  if (!tenant) co_return tenant.error();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto given = body->root()["project_id"];
  std::optional<hub_uuid> project;
  if (!given.is_null() && !(given.is_string() && parse_uuid(given.as_string(), project.emplace())))
    co_return failure::validation("project_id", "must be a UUID, or null to remove it");
  auto projects = co_await c.accounts.projects_on_record(*tenant);
  if (!projects) co_return projects.error();
  if (const auto chosen = co_await c.accounts.choose_project(*tenant, project); !chosen) co_return chosen.error();
  c.hub->forget_quota(*tenant);  // HiveHub may reveal the vector limit only for a project
  projects->chosen = project;
  co_return project_answer(*tenant, *projects);
}

answer reconcile_tenant(billing_context& c) {
  const auto tenant = co_await billed_tenant(c);
  if (!tenant) co_return tenant.error();
  auto body = co_await read_body(c, true);
  if (!body) co_return body.error();
  decoder d(body->root());
  const bool graph = d.boolean({"graph"}, false);
  if (d.failed()) co_return d.fault();
  if (const auto due = co_await c.accounts.request_reconciliation(*tenant, graph); !due) co_return due.error();
  std::string out;
  json_writer(out).begin_object().member("tenant_id", to_string(*tenant)).member("scheduled", true).end_object();
  co_return json_response(std::move(out));
}

}  // namespace

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): constinit runs it at compile time
constinit const route_group<billing_context> billing_routes = {
    {"GET", "/hub/tenant/{id}/project", needs::node_operator, "tenant.project", show_project,
     "Show the HiveHub project that a tenant's collections are registered in", ""},
    {"PUT", "/hub/tenant/{id}/project", needs::node_operator, "tenant.project", set_project,
     "Set the HiveHub project that a tenant's collections are registered in",
     R"({"project_id":"77777777-7777-4777-8777-777777777777"})"},
    {"POST", "/hub/tenant/{id}/reconcile", needs::node_operator, "tenant.reconcile", reconcile_tenant,
     "Make all of a tenant's figures at HiveHub equal what it stores here", R"({"graph":false})"},
};

}  // namespace waggle::rest
