#pragma once
// Local keys and users, all of it: who owns what.
//
//   log ─ take_records ─▶ identity_book ◀─ check ─ local_authenticator ◀─ every request
//    ▲                        ▲
//    └─ node_records ◀─ key_changes, user_changes, sessions ◀─ /auth routes (net/admin)
//
// One per node, owned by it. `book` may be used before `open`, to take what the log brings meanwhile.
#include <memory>
#include <string>

#include "actors/identity/account_scopes.hpp"
#include "actors/identity/identity_book.hpp"
#include "actors/identity/key_changes.hpp"
#include "actors/identity/sessions.hpp"
#include "actors/identity/user_changes.hpp"
#include "metrics/metrics.hpp"

namespace waggle {

struct settings;

local_identity_policy local_policy_of(const settings& config);

/// A list that is absent stays.
struct addresses_change {
  std::optional<std::vector<std::string>> allowlist, blocklist;
};

class local_identity {
 public:
  /// Reads the records, makes what a first start makes. Blocking; main's thread, when the log accepts writes. The failure
  /// says what is wrong with a file or a setting.
  static result<std::unique_ptr<local_identity>> open(identity_book& book, node_records records, runtime& rt,
                                                      const settings& config, const clock& time,
                                                      metric_registry& metrics);

  const identity_book& book() const { return book_; }
  sessions& log_ins() { return *sessions_; }
  key_changes& keys() { return keys_; }
  user_changes& users() { return users_; }
  account_scopes& scopes() { return scopes_; }
  /// From where the tenant's own clients may come, effective when answered; empty lists: from anywhere. VALIDATION_ERROR names
  /// the list that holds something else.
  boost::asio::awaitable<result<addresses_record>> change_addresses(tenant_id tenant, addresses_change change);
  /// Its keys, users and addresses.
  boost::asio::awaitable<result<void>> erase_all_of(tenant_id tenant);
  /// Failed credentials per client address, of keys and log-ins together.
  auth_failures& failures() { return failures_; }

 private:
  local_identity(identity_book& book, node_records records, runtime& rt, const settings& config, const clock& time);
  result<void> load();
  result<void> make_sessions(const settings& config, const clock& time);
  result<void> make_root(const settings& config, runtime& rt);
  void count(metric_registry& metrics);

  identity_book& book_;
  node_records records_;
  password_hasher hasher_;
  auth_failures failures_;
  login_guard guard_;
  key_changes keys_;
  user_changes users_;
  account_scopes scopes_;
  std::unique_ptr<sessions> sessions_;
};

}  // namespace waggle
