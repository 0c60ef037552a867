// Makes the node an OAuth resource server, if an issuer is configured.
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <string_view>
#include <utility>

#include "actors/identity/account_scopes.hpp"
#include "actors/tenancy/tenant_standing.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "net/identity/issuer_keys.hpp"
#include "net/identity/oauth_authenticator.hpp"
#include "tools/waggled/node.hpp"
#include "tools/waggled/subsystems.hpp"

namespace waggle {
namespace {

/// Only an operator makes a tenant. A token can neither create one nor bring a deleted one back.
boost::asio::awaitable<bool> is_local_tenant(const control_records& records, tenant_id tenant) {
  const auto found = records.standings.find(tenant);
  // An erasure removes the name, so a deleted tenant that has one was created again.
  const bool erased = found.standing.state == tenant_state::deleted && found.standing.name.empty();
  co_return (found.version > 0 && !erased) || has_records_of(*records.identities, tenant);
}

}  // namespace

result<void> node::open_oauth() {
  const auto& oauth = config_.mcp.oauth;
  if (oauth.issuer.empty()) return {};
  oauth_authenticator::tenant_check is_active;
  if (access_->hub)
    is_active = [this](tenant_id tenant, std::string_view trace) { return access_->hub->is_active(tenant, trace); };
  else if (config_.cluster.enabled)
    is_active = [this](tenant_id tenant, std::string_view) { return is_local_tenant(known_, tenant); };
  access_->oauth_keys = std::make_unique<issuer_keys>(*runtime_, oauth, metrics_);
  access_->door = std::make_unique<oauth_authenticator>(std::move(access_->door), *access_->oauth_keys, oauth,
                                                        std::move(is_active), clock_);
  state_.oauth_fault = [this] { return access_->oauth_keys->fault(); };
  return {};
}

}  // namespace waggle
