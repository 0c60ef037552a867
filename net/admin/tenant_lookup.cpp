// Tells a tenant from a mistyped UUID, without creating, loading or metering it.
#include "actors/client/tenant_roll.hpp"
#include "actors/identity/account_scopes.hpp"
#include "actors/tenancy/standing_book.hpp"
#include "base/text_out.hpp"
#include "net/admin/handlers.hpp"
#include "net/http/target.hpp"
#include "net/identity/authenticator.hpp"

namespace waggle::rest {

boost::asio::awaitable<result<bool>> is_known_tenant(tenant_admin_context& c, tenant_id tenant) {
  if (c.standings.find(tenant).version > 0 || (c.identities && has_records_of(*c.identities, tenant))) co_return true;
  const auto account = co_await c.roll.account(tenant);
  if (!account) co_return account.error();
  if (*account) co_return true;
  // After a loss of the data directory, its backups may be all that is left of a tenant.
  const auto backups = co_await count_backups(c, tenant);
  if (backups && *backups > 0) co_return true;
  if (!c.config.hub.enabled) co_return backups ? result<bool>(false) : result<bool>(backups.error());
  const auto at_hub = co_await c.door.tenant_exists(tenant, trace_parent(c.http()));
  if (at_hub) co_return at_hub.value();
  if (at_hub.error().code == ec::tenant_not_found) co_return false;  // This hub cannot look up users.
  co_return at_hub.error();
}

answer tenant_existence(tenant_admin_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto tenant = read_tenant_id(c.scope.path_value(0));
  if (!tenant) co_return tenant.error();
  const auto known = co_await is_known_tenant(c, *tenant);
  if (!known) co_return known.error();
  std::string out;
  json_writer(out).begin_object().member("tenant_id", to_string(*tenant)).member("exists", *known).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
