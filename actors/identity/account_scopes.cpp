#include "actors/identity/account_scopes.hpp"

#include <algorithm>
#include <utility>

#include "actors/runtime/async_event.hpp"
#include "base/limits.hpp"
#include "base/log.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

record_change with_scope(const live_key& key, account_scope scope, const std::optional<tenant_id>& tenant = {}) {
  auto record = key.record;
  record.scope = scope;
  record.tenant = tenant;
  return {std::string(keys_space), key.id, encode_key(record), key.version};
}

record_change with_scope(const live_user& user, account_scope scope, const std::optional<tenant_id>& tenant = {}) {
  auto record = user.record;
  record.scope = scope;
  record.tenant = tenant;
  return {std::string(users_space), user.name, encode_user(record), user.version};
}

account_scope scope_for(const std::optional<tenant_id>& tenant) {
  return tenant ? account_scope::tenant : account_scope::node_operator;
}

bool has_expired(const key_record& key, std::int64_t now_s) {
  return (key.expires_at > 0 && now_s >= key.expires_at) || (!key.rotated_to.empty() && now_s >= key.grace_until);
}

}  // namespace

result<void> check_new_owner(const identity_book& book, const std::optional<tenant_id>& tenant, bool as_operator) {
  const auto& policy = book.policy();
  if (as_operator && !policy.cluster_mode)
    return failure::validation("operator", "is accepted only in multi-tenant mode (cluster.enabled)");
  if (as_operator && tenant) return failure::validation("operator", "can't be true for an account of a tenant");
  if (!policy.cluster_mode || as_operator || tenant) return {};
  if (policy.may_bind_tenants())
    return failure::validation("tenant_id", "is required, or operator: true for an account that acts for every tenant");
  return failure::validation("operator",
                             "must be true: HiveHub issues tenants' keys, so a local account acts for every tenant");
}

account_scope scope_of_new_account(const identity_book& book, const principal& creator,
                                   const std::optional<tenant_id>& tenant) {
  if (tenant || !book.policy().cluster_mode || !creator.may.operator_scope) return account_scope::tenant;
  const auto inherited = [](const auto& account) { return account ? account->record.scope : account_scope::tenant; };
  if (creator.kind == principal_kind::local_key) return inherited(book.find_key(creator.key_id));
  if (creator.kind == principal_kind::jwt) return inherited(book.find_user(creator.username));
  return account_scope::node_operator;
}

bool is_last_administrator(const identity_book& book, const user_record& user) {
  const auto administers = [&book](const user_record& one) {
    return is_administrator(one) && book.operates(one.tenant, one.scope);
  };
  return administers(user) && std::ranges::count_if(book.users(), administers, &live_user::record) == 1;
}

bool has_records_of(const identity_book& book, const tenant_id& tenant) {
  const auto is_bound = [&tenant](const auto& account) { return account->record.tenant == tenant; };
  return book.find_addresses(tenant) || std::ranges::any_of(book.keys(), is_bound) ||
         std::ranges::any_of(book.users(), is_bound);
}

std::vector<unsettled_account> account_scopes::unsettled() const {
  const auto is_unsettled = [](const auto& record) {
    return !record.tenant && record.scope != account_scope::node_operator;
  };
  std::vector<unsettled_account> found;
  for (const auto& key : book_.keys())
    if (const auto& record = key->record; is_unsettled(record) && !has_expired(record, time_.unix_ms() / 1000))
      found.push_back({"key", key->id, record.name, record.grant.permissions, record.scope, record.created_at});
  for (const auto& user : book_.users())
    if (const auto& record = user->record; is_unsettled(record))
      found.push_back({"user", user->name, user->name, record.roles, record.scope, record.created_at});
  return found;
}

result<void> account_scopes::check_binding(const std::optional<tenant_id>& present,
                                           const std::optional<tenant_id>& wanted) const {
  if (present && present != wanted)
    return failure(ec::conflict, "The account belongs to tenant " + to_string(*present) + "; create a new one instead");
  if (wanted && !book_.policy().may_bind_tenants())
    return book_.policy().unless_undecided(
        failure(ec::forbidden, "Tenants' keys are issued by HiveHub; create one there, and remove this account",
                R"({"reason":"keys_issued_by_hub"})"));
  return {};
}

boost::asio::awaitable<result<void>> account_scopes::replace(record_change record) {
  std::vector<operation> changes;
  changes.emplace_back(put_record_op{record.space, record.key, *record.value, record.version});
  constexpr bool grows = false;  // A full disk must not keep an account's rights alive.
  co_return co_await records_.write(std::move(changes), grows);
}

boost::asio::awaitable<result<void>> account_scopes::settle_key(const principal& by, std::string id,
                                                                std::optional<tenant_id> tenant) {
  const auto key = book_.find_key(id);
  if (!key) co_return failure(ec::key_not_found);
  if (auto may = may_grant(by, key->record.grant, book_.policy().read_write_manages_collections); !may) co_return may;
  if (auto may = check_binding(key->record.tenant, tenant); !may) co_return may;
  const auto is_sibling = [&](const auto& other) { return other->id != id && other->record.tenant == tenant; };
  if (tenant &&
      std::cmp_greater_equal(std::ranges::count_if(book_.keys(), is_sibling), limits::local_keys_per_tenant_max))
    co_return failure(ec::conflict, "The tenant has reached its limit of keys; revoke unused keys");
  auto changed = with_scope(*key, scope_for(tenant), tenant);
  co_return co_await replace(std::move(changed));
}

boost::asio::awaitable<result<void>> account_scopes::settle_user(const principal& by, std::string name,
                                                                 std::optional<tenant_id> tenant) {
  const auto user = book_.find_user(name);
  if (!user) co_return failure(ec::user_not_found);
  if (auto may = may_grant_roles(by, user->record.roles); !may) co_return may;
  if (auto may = check_binding(user->record.tenant, tenant); !may) co_return may;
  if (tenant && is_last_administrator(book_, user->record))
    co_return failure(ec::conflict, "The last administrator cannot be bound to a tenant; create another one first");
  auto changed = with_scope(*user, scope_for(tenant), tenant);
  co_return co_await replace(std::move(changed));
}

/// The administrator who needs the operator's grant because none has it: root, or else the oldest.
live_user_ptr account_scopes::first_operator(const std::string& root_name) const {
  auto users = book_.users();
  std::erase_if(users, [](const auto& user) { return !is_administrator(user->record); });
  const auto is_operator = [](const auto& user) { return user->record.scope == account_scope::node_operator; };
  if (!book_.policy().cluster_mode || users.empty() || std::ranges::any_of(users, is_operator)) return nullptr;
  const auto rank = [&](const auto& user) { return std::pair(user->name != root_name, user->record.created_at); };
  return *std::ranges::min_element(users, {}, rank);
}

boost::asio::awaitable<result<void>> account_scopes::settle_at_start(bool has_served_tenants, std::string root_name) {
  const auto keys = book_.keys();
  const auto users = book_.users();
  const auto is_bound = [](const auto& account) { return account->record.tenant.has_value(); };
  const bool switched = book_.policy().cluster_mode && (has_served_tenants || std::ranges::any_of(keys, is_bound) ||
                                                        std::ranges::any_of(users, is_bound));
  std::vector<record_change> decided;
  const auto root = first_operator(root_name);
  if (root) {
    decided.push_back(with_scope(*root, account_scope::node_operator));
    log_event(log_level::info, "auth", "the first administrator is now an operator", {{"user", root->name}});
  }
  if (!switched) {
    for (const auto& key : keys)
      if (key->record.scope == account_scope::unconfirmed) decided.push_back(with_scope(*key, account_scope::tenant));
    for (const auto& user : users)
      if (user->record.scope == account_scope::unconfirmed && !(root && root->name == user->name))
        decided.push_back(with_scope(*user, account_scope::tenant));
  }
  book_.amend(decided);
  // A switch of modes restarts a whole cluster. The node that completes the majority waits here for the election.
  constexpr std::int64_t election_wait_us = 15'000'000;
  constexpr std::chrono::milliseconds pause{200};
  const auto until_us = time_.steady_us() + election_wait_us;
  for (const auto& record : decided) {
    while (true) {
      const auto done = co_await replace(record);
      // A conflict means that another starting node, or an operator, was first.
      if (done || done.error().code == ec::conflict) break;
      if (time_.steady_us() >= until_us) co_return done;
      co_await sleep_for(pause);
    }
  }
  co_return result<void>();
}

}  // namespace waggle
