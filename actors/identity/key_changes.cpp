#include "actors/identity/key_changes.hpp"

#include <algorithm>
#include <utility>

#include "actors/identity/account_scopes.hpp"
#include "actors/identity/key_bounds.hpp"
#include "actors/identity/key_lineage.hpp"
#include "base/limits.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

put_record_op put_key(const std::string& id, const key_record& record, std::uint64_t if_version) {
  return put_record_op{std::string(keys_space), id, encode_key(record), if_version};
}

put_record_op with_creator(const live_key& key, const std::string& creator) {
  auto record = key.record;
  record.user_id = creator;
  return put_key(key.id, record, key.version);
}

/// Who revoked the key meanwhile sees it gone; who changed it, that they were two.
failure changed_meanwhile(const failure& why) {
  return why.code == ec::conflict ? failure(ec::conflict, "The key was changed by a concurrent request; retry") : why;
}

/// A key that is limited to some collections knows of no key that reaches others.
bool is_within(const std::vector<collection_scope>& own, const wanted_grant& grant) {
  const auto has = [&](const auto& scope) { return std::ranges::count(own, scope.collection, &collection_scope::collection) > 0; };
  return grant.scopes && std::ranges::all_of(*grant.scopes, has);
}
}  // namespace

bool key_changes::sees(const principal& by, const key_record& key) const {
  if (by.scopes && !is_within(*by.scopes, key.grant)) return false;
  if (by.may.operator_scope && (!book_.policy().cluster_mode || !by.tenant)) return true;
  return by.tenant && key.tenant == by.tenant;
}

std::vector<live_key_ptr> key_changes::list(const principal& by) const {
  auto all = book_.keys();
  std::erase_if(all, [&](const auto& key) { return !sees(by, key->record); });
  return all;
}

result<live_key_ptr> key_changes::find(const principal& by, const std::string& id) const {
  auto key = book_.find_key(id);
  if (!key || !sees(by, key->record)) return failure(ec::key_not_found);
  return key;
}

/// Whose the new key is.
result<std::optional<tenant_id>> key_changes::tenant_for(const principal& by,
                                                         const std::optional<tenant_id>& wanted) const {
  const auto& policy = book_.policy();
  if (!policy.cluster_mode) {
    if (wanted) return failure::validation("tenant_id", "is accepted only in multi-tenant mode (cluster.enabled)");
    // A tenant's account stays within its tenant after a switch back to single-tenant mode.
    return by.may.operator_scope ? std::nullopt : by.tenant;
  }
  if (by.tenant && wanted && wanted != by.tenant) return failure(ec::forbidden);
  const auto tenant = by.tenant ? by.tenant : wanted;
  if (!policy.may_bind_tenants() && tenant)
    return policy.unless_undecided(failure(ec::forbidden, "Tenants' keys are issued by HiveHub; create the key there"));
  return tenant;
}

result<void> key_changes::may_give(const principal& by, const wanted_grant& grant) const {
  return may_grant(by, grant, book_.policy().read_write_manages_collections);
}

boost::asio::awaitable<result<void>> key_changes::end_if_orphaned(const principal& by, std::string id) {
  if (by.kind != principal_kind::local_key || book_.find_key(by.key_id)) co_return result<void>();
  const auto done = co_await revoke(by, std::move(id));
  co_return done ? failure(ec::auth_invalid_key) : done.error();
}

boost::asio::awaitable<result<made_key>> key_changes::create(const principal& by, key_request wanted) {
  if (auto may = may_give(by, wanted.grant); !may) co_return may.error();
  const auto tenant = tenant_for(by, wanted.tenant);
  if (!tenant) co_return tenant.error();
  if (book_.policy().may_bind_tenants() && !*tenant && !wanted.as_operator)
    co_return failure(ec::tenant_required, "tenant_id is required for a key in multi-tenant mode, or operator: true for one that acts for every tenant");
  if (auto said = check_new_owner(book_, *tenant, wanted.as_operator); !said) co_return said.error();
  std::vector<operation> changes;
  std::size_t of_tenant = 0;
  const auto all = book_.keys();
  for (const auto& key : all) {
    if (key->record.tenant != *tenant) continue;
    const bool replaced = !key->record.rotated_to.empty() && key->record.grace_until <= now_s();
    if (!replaced)
      ++of_tenant;
    else if (keys_created_by(all, *key).empty())  // else it stays, so that they can be revoked through it
      changes.push_back(erase_record_op{std::string(keys_space), key->id});
  }
  if (of_tenant >= limits::local_keys_per_tenant_max) co_return failure(ec::conflict, "The limit of " + std::to_string(limits::local_keys_per_tenant_max) + " keys is reached; revoke unused keys");
  const auto fresh = make_local_key();
  key_record record;
  record.name = std::move(wanted.name);
  record.digest = fresh.digest;
  record.kind = std::move(wanted.kind);
  record.grant = std::move(wanted.grant);
  record.user_id = by.key_id;  // of a token, its user's id
  record.tenant = *tenant;
  record.scope = scope_of_new_account(book_, by, *tenant);
  record.own_limits = wanted.own_limits;
  record.created_at = now_s();
  if (wanted.expires_in_s > 0) record.expires_at = record.created_at + wanted.expires_in_s;
  inherit_bounds(book_, by, record);
  if (auto may = check_bounds(book_, by, record); !may) co_return may.error();
  changes.push_back(put_key(fresh.id, record, 0));
  if (auto done = co_await records_.write(std::move(changes), true); !done) co_return done.error();
  auto key = book_.find_key(fresh.id);
  if (!key) co_return failure(ec::key_not_found);  // revoked already
  if (auto kept = co_await end_if_orphaned(by, fresh.id); !kept) co_return kept.error();
  co_return made_key{fresh.text, std::move(key)};
}

boost::asio::awaitable<result<live_key_ptr>> key_changes::change(const principal& by, std::string id,
                                                                 wanted_grant wanted) {
  const auto key = find(by, id);
  if (!key) co_return key.error();
  if (auto may = may_give(by, wanted); !may) co_return may.error();
  auto record = (*key)->record;
  if (auto may = check_bounds(book_, by, record); !may) co_return may.error();
  record.grant = std::move(wanted);
  std::vector<operation> changes;
  changes.push_back(put_key(id, record, (*key)->version));
  if (auto done = co_await records_.write(std::move(changes), true); !done) co_return changed_meanwhile(done.error());
  co_return find(by, id);
}

boost::asio::awaitable<result<rotated_key>> key_changes::rotate(const principal& by, std::string id) {
  const auto key = find(by, id);
  if (!key) co_return key.error();
  auto old = (*key)->record;
  // The new secret is shown to who rotates: it must not lift them up.
  if (auto may = may_give(by, old.grant); !may) co_return may.error();
  if (auto may = check_bounds(book_, by, old); !may) co_return may.error();
  if (!old.rotated_to.empty()) co_return failure(ec::conflict, "The key has already been rotated; rotate its replacement instead");
  const auto fresh = make_local_key();
  auto record = old;
  record.digest = fresh.digest;
  if (old.scope == account_scope::node_operator) record.scope = scope_of_new_account(book_, by, old.tenant);
  record.created_at = now_s();
  // A key that rotates learns the new secret, so the replacement descends from it.
  const auto rotator = book_.find_key(by.key_id);
  if (rotator && rotator->record.tenant == old.tenant) record.user_id = rotator->id;
  old.rotated_to = fresh.id;
  old.grace_until = record.created_at + rotation_grace_s_;
  std::vector<operation> changes;
  changes.push_back(put_key(fresh.id, record, 0));
  changes.push_back(put_key(id, old, (*key)->version));
  // A descendant that rotates its ancestor would become its own, and escape every revocation.
  const auto all = book_.keys();
  if (std::ranges::count(descendants_of(all, {*key}, by.key_id), by.key_id, &live_key::id) == 0)
    for (const auto& created : keys_created_by(all, **key)) changes.push_back(with_creator(*created, fresh.id));
  if (auto done = co_await records_.write(std::move(changes), true); !done) co_return changed_meanwhile(done.error());
  auto live = book_.find_key(fresh.id);
  if (!live) co_return failure(ec::key_not_found);
  if (auto kept = co_await end_if_orphaned(by, fresh.id); !kept) co_return kept.error();
  co_return rotated_key{{fresh.text, std::move(live)}, old.grace_until};
}

boost::asio::awaitable<result<std::vector<live_key_ptr>>> key_changes::revoke(const principal& by, std::string id) {
  const auto key = find(by, id);
  if (!key) co_return key.error();
  std::vector<live_key_ptr> revoked{*key};
  std::vector<operation> changes{erase_record_op{std::string(keys_space), id}};
  // Later rounds find the keys that were created while the one before was on its way.
  while (true) {
    for (const auto& one : descendants_of(book_.keys(), revoked, by.key_id)) {
      if (one->id == by.key_id) {
        changes.push_back(with_creator(*one, (*key)->record.user_id));  // a key may retire its creator
      } else {
        changes.push_back(erase_record_op{std::string(keys_space), one->id});
        revoked.push_back(one);
      }
    }
    if (changes.empty()) co_return revoked;
    for (const auto& one : revoked)
      if (one->id != by.key_id && !may_give(by, one->record.grant))
        co_return failure(ec::forbidden, "The caller cannot revoke key " + one->id + ", which has rights that the caller lacks; use a credential that has them");
    constexpr bool grows = false;  // a full disk keeps no key alive
    auto writing = records_.write(std::exchange(changes, {}), grows);
    if (auto done = co_await std::move(writing); !done) co_return changed_meanwhile(done.error());
  }
}

}  // namespace waggle
