#include "net/admin/new_owner.hpp"

#include "actors/client/tenant_roll.hpp"
#include "actors/tenancy/standing_book.hpp"
#include "net/http/target.hpp"
#include "net/identity/authenticator.hpp"

namespace waggle::rest {

boost::asio::awaitable<result<void>> check_owner_exists(transfer_context& c, tenant_id owner) {
  if (!c.config.hub.enabled) co_return result<void>();  // A copy may create its target.
  const auto exists = co_await c.door.tenant_exists(owner, trace_parent(c.http()));
  if (exists && *exists) co_return result<void>();
  if (exists)
    co_return failure(ec::tenant_not_found, "The new owner " + to_string(owner) +
                                                " is not a HiveHub user; check the ID, or create the user first");
  const auto account = co_await c.roll.account(owner);
  if (!account) co_return account.error();
  if (!*account) co_return exists.error();
  co_return result<void>();
}

boost::asio::awaitable<result<void>> check_new_owner(transfer_context& c, tenant_id owner) {
  const auto exists = co_await check_owner_exists(c, owner);
  if (!exists) co_return exists.error();
  const auto state = c.standings.state_of(owner);
  if (state == tenant_state::deleting)
    co_return failure(ec::tenant_not_found, "The target tenant " + to_string(owner) + " is being erased");
  if (state == tenant_state::suspended || c.door.suspended(owner))
    co_return failure(ec::tenant_suspended, "The target tenant " + to_string(owner) + " is suspended; resume it first");
  co_return result<void>();
}

}  // namespace waggle::rest
