#include "net/admin/offload.hpp"

#include "actors/client/tenant_roll.hpp"
#include "actors/offload/offload_service.hpp"
#include "base/text_out.hpp"
#include "net/admin/services.hpp"

namespace waggle::rest {
namespace {
offload_reply<tenant_id> tenant_with_account(offload_route_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto tenant = read_tenant_id(c.scope.path_value(0));
  if (!tenant) co_return tenant.error();
  const auto account = co_await c.roll.account(*tenant);
  if (!account) co_return account.error();
  if (!*account) co_return failure(ec::tenant_not_found);
  co_return tenant;
}

wait_time time_to_wait(const offload_route_context& c) { return std::chrono::milliseconds(c.scope.deadline_ms() / 2); }

answer tiers_answer(offload_route_context& c, tenant_id tenant, std::optional<bool> done) {
  const auto tiers = co_await c.offloads.tiers(tenant);
  if (!tiers) co_return tiers.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("tenant_id", to_string(tenant));
  if (done) w.member("done", *done);
  w.key("collections").begin_array();
  for (const auto& one : *tiers) {
    w.begin_object().member("name", one.record.config.is_graph() ? "(graph)" : one.record.config.name);
    w.member("tier", one.record.offloaded() ? "bucket" : "disk").member("vectors", one.counters.points);
    w.member("storage_bytes", one.counters.bytes).member("object_bytes", one.object_bytes);
    if (!one.stays_because.empty()) w.member("reason", one.stays_because);
    w.end_object();
  }
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

answer show_tiers(offload_route_context& c) {
  const auto tenant = co_await tenant_with_account(c);
  if (!tenant) co_return tenant.error();
  co_return co_await tiers_answer(c, *tenant, std::nullopt);
}

answer offload_tenant(offload_route_context& c) {
  const auto tenant = co_await tenant_with_account(c);
  if (!tenant) co_return tenant.error();
  const auto done = co_await c.offloads.offload_tenant(*tenant, time_to_wait(c));
  if (!done) co_return done.error();
  co_return co_await tiers_answer(c, *tenant, *done);
}

answer onload_tenant(offload_route_context& c) {
  const auto tenant = co_await tenant_with_account(c);
  if (!tenant) co_return tenant.error();
  const auto done = co_await c.offloads.onload_tenant(*tenant, time_to_wait(c));
  if (!done) co_return done.error();
  co_return co_await tiers_answer(c, *tenant, *done);
}
}  // namespace

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): constinit runs it at compile time
constinit const route_group<offload_route_context> offload_routes = {
    {"GET", "/hub/tenant/{id}/tiers", needs::node_operator, "tenant.tiers", show_tiers,
     "List a tenant's collections on disk and in the bucket", ""},
    {"POST", "/hub/tenant/{id}/offload", needs::node_operator, "tenant.lifecycle", offload_tenant,
     "Move a tenant's collections to the bucket", ""},
    {"POST", "/hub/tenant/{id}/onload", needs::node_operator, "tenant.lifecycle", onload_tenant,
     "Move a tenant's collections back from the bucket", ""},
};

}  // namespace waggle::rest
