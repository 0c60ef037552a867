#include "net/admin/services.hpp"

#include "actors/backup/backup_service.hpp"
#include "actors/client/tenant_roll.hpp"
#include "actors/tenancy/tenant_census.hpp"
#include "actors/tenancy/tenant_keeper.hpp"
#include "net/identity/authenticator.hpp"
#include "storage/apply/annex.hpp"

namespace waggle::rest {

result<tenant_id> read_tenant_id(std::string_view text) {
  tenant_id tenant;
  if (!parse_uuid(text, tenant.bytes) || tenant.is_nil() || is_annex(tenant)) return failure(ec::invalid_user_id);
  return tenant;
}

boost::asio::awaitable<std::string_view> state_of_tenant(tenant_admin_context& c, tenant_id tenant) {
  std::vector<tenant_id> one{tenant};
  const auto awake = co_await c.keeper.awake(std::move(one));
  const auto account = co_await c.roll.account(tenant);
  const bool has_some = account && *account && (*account)->now.has_data();
  co_return state_name(c.keeper, c.door.suspended(tenant), tenant, awake && awake->front(), has_some ? 1 : 0);
}

boost::asio::awaitable<result<std::size_t>> count_backups(tenant_admin_context& c, tenant_id tenant) {
  if (!c.backups) co_return std::size_t{0};
  const auto all = co_await c.backups->catalog.list(tenant);
  if (!all) co_return all.error();
  co_return all->size();
}

}  // namespace waggle::rest
