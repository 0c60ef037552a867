#include "net/identity/configured_key.hpp"

#include "base/crypto.hpp"
#include "net/identity/credentials.hpp"

namespace waggle {

configured_key::configured_key(std::string secret, principal owner)
    : secret_(std::move(secret)), owner_(std::make_shared<const principal>(std::move(owner))) {}

bool configured_key::equals(std::string_view shown) const { return is_set() && constant_time_equal(secret_, shown); }

principal_ptr configured_key::admit(const ip_address& client, bool blocked) const {
  constexpr std::size_t addresses_max = 1024;
  const auto from = failure_key(client);
  const std::scoped_lock hold(mutex_);
  if (admitted_.contains(from)) return owner_;
  if (blocked) return nullptr;
  if (admitted_.size() == addresses_max) admitted_.clear();
  admitted_.insert(from);
  return owner_;
}

principal metrics_collector() {
  principal who;
  who.kind = principal_kind::service;
  who.key_id = "metrics.scrape_token";
  who.may = {permission_set{permission::admin}, function_list({"metrics"}), true};
  return who;
}

principal qdrant_key_owner() {
  principal who;
  who.kind = principal_kind::local_key;
  who.key_id = "qdrant.api_key";
  who.tenant = tenant_id{};
  who.may.permissions = {permission::read_write};
  who.may.classes = "PARWDC";
  who.may.operator_scope = true;
  who.may.granted = function_list({"metrics", "cluster.health"});
  return who;
}

}  // namespace waggle
