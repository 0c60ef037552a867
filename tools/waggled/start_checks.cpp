#include "tools/waggled/start_checks.hpp"

#include <algorithm>
#include <future>
#include <string_view>

#include "actors/client/tenant_roll.hpp"
#include "actors/identity/local_identity.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/log.hpp"
#include "net/http/tls.hpp"
#include "storage/apply/account.hpp"
#include "tools/waggled/keeping.hpp"

namespace waggle {
namespace {

/// True also if the other nodes cannot say: an outage must not lock out a cluster's operators.
boost::asio::awaitable<bool> may_have_served_tenants(tenant_roll& roll) {
  constexpr int attempts = 10;
  constexpr std::chrono::milliseconds pause{500};
  const tenant_id implicit_tenant;
  auto tenants = co_await roll.page_here(implicit_tenant, 1);
  if (tenants && !tenants->empty()) co_return true;
  for (int attempt = 0; attempt < attempts; ++attempt) {
    tenants = co_await roll.page(implicit_tenant, 1);
    if (tenants) co_return !tenants->empty();
    co_await sleep_for(pause);
  }
  co_return true;
}

task_group::task settle_accounts(account_scopes& scopes, tenant_roll& roll, const settings& config,
                                 std::promise<result<void>> done) {
  bool has_served_tenants = config.cluster.enabled;
  if (has_served_tenants &&
      std::ranges::count(scopes.unsettled(), account_scope::unconfirmed, &unsettled_account::scope) > 0)
    has_served_tenants = co_await may_have_served_tenants(roll);
  std::string root = config.auth.root_user.empty() ? "root" : config.auth.root_user;
  auto settled = co_await scopes.settle_at_start(has_served_tenants, std::move(root));
  done.set_value(std::move(settled));
}

}  // namespace

result<void> check_key_material(const settings& config) {
  const auto& server = config.server;
  if (!server.tls_enabled) return {};
  const auto context = make_tls_context({true, server.tls_cert_path, server.tls_key_path, server.tls_client_ca_path});
  if (!context) return context.error();
  return {};
}

result<void> check_open_start(const settings& config, const keeping& kept, const node_records& records,
                              const kv_store& kv) {
  if (config.auth.enabled || config.cluster.enabled || kept.states_auth) return {};
  const auto refusal = [&config](const std::string& what, const std::string& key) {
    return failure(ec::conflict,
                   "the data in '" + config.data_dir + "' has " + what +
                       ", but no authentication is configured; start the node with its configuration, or set " + key +
                       ": false to open it to every local process");
  };
  const auto users = records.read(users_space);
  if (!users) return users.error();
  if (!users->empty()) return refusal("accounts", "auth.enabled");
  if (kept.states_tenancy) return {};
  bool has_tenants = false;
  const auto visited = visit_accounts(kv, tenant_id(), [&has_tenants](const tenant_id&, const tenant_record&) {
    has_tenants = true;
    return false;
  });
  if (!visited) return visited.error();
  if (has_tenants) return refusal("tenants", "hub.enabled");
  return {};
}

result<void> check_accounts(local_identity* identity, tenant_roll& roll, runtime& rt, const settings& config) {
  if (!identity) return {};
  std::promise<result<void>> done;
  auto settling = done.get_future();
  const task_group tasks(rt, "local_identity");
  tasks.spawn(settle_accounts(identity->scopes(), roll, config, std::move(done)));
  if (const auto settled = settling.get(); !settled)
    log_event(log_level::error, "auth",
              "the scopes of accounts could not be stored; run `wagglectl doctor` after the next start",
              {{"why", settled.error().message}});
  if (!config.cluster.enabled) return {};
  for (const auto& account : identity->scopes().unsettled()) {
    const std::string_view warning =
        account.scope == account_scope::unconfirmed
            ? "this account has no tenant and can act for every tenant; run `wagglectl accounts settle`"
            : "this account is from single-tenant mode and gets 403; run `wagglectl accounts settle`";
    log_event(log_level::warn, "auth", warning,
              {{account.kind == "key" ? "key_id" : "user", account.id}, {"name", account.name}});
  }
  return {};
}

}  // namespace waggle
