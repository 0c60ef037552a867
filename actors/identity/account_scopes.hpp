#pragma once
// Decides whom the local keys and users without a tenant may act for (ADR 0085). One per node; any worker's coroutine.
#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>
#include <vector>

#include "actors/client/node_records.hpp"
#include "actors/identity/identity_book.hpp"
#include "base/clock.hpp"

namespace waggle {

/// An account that has neither a tenant nor an operator's grant.
struct unsettled_account {
  std::string_view kind;  ///< key or user
  std::string id;         ///< a key's id, or a user's name
  std::string name;
  std::vector<std::string> permissions;  ///< or a user's roles
  account_scope scope = account_scope::tenant;
  std::int64_t created_at = 0;
};

/// In multi-tenant mode a new account has a tenant, or is an operator's because the request says so.
result<void> check_new_owner(const identity_book& book, const std::optional<tenant_id>& tenant, bool as_operator);

/// The scope of an account that `creator` makes. Only a confirmed operator passes on the operator's grant.
account_scope scope_of_new_account(const identity_book& book, const principal& creator,
                                   const std::optional<tenant_id>& tenant);

/// Whether no other user could administer the node in its present mode.
bool is_last_administrator(const identity_book& book, const user_record& user);

/// Whether a key, a user or an IP rule names the tenant.
bool has_records_of(const identity_book& book, const tenant_id& tenant);

class account_scopes {
 public:
  account_scopes(identity_book& book, node_records& records, const clock& time)
      : book_(book), records_(records), time_(time) {}

  /// Expired keys are left out.
  std::vector<unsettled_account> unsettled() const;

  /// These two bind an account without a tenant to `tenant`, or make it an operator's if there is none.
  boost::asio::awaitable<result<void>> settle_key(const principal& by, std::string id, std::optional<tenant_id> tenant);
  boost::asio::awaitable<result<void>> settle_user(const principal& by, std::string name,
                                                   std::optional<tenant_id> tenant);

  /// Records what a starting node can tell about unconfirmed accounts, and ensures that multi-tenant mode has an
  /// operator. If the write fails, the decisions still hold in this process.
  boost::asio::awaitable<result<void>> settle_at_start(bool has_served_tenants, std::string root_name);

 private:
  result<void> check_binding(const std::optional<tenant_id>& present, const std::optional<tenant_id>& wanted) const;
  live_user_ptr first_operator(const std::string& root_name) const;
  /// `record.version` is that of the record it replaces.
  boost::asio::awaitable<result<void>> replace(record_change record);

  identity_book& book_;
  node_records& records_;
  const clock& time_;
};

}  // namespace waggle
