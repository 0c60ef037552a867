#include "actors/identity/local_identity.hpp"

#include <algorithm>
#include <filesystem>
#include <future>

#include "actors/identity/first_start.hpp"
#include "actors/identity/password.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/crypto.hpp"
#include "base/log.hpp"
#include "config/settings.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

std::filesystem::path node_directory(const settings& config) { return std::filesystem::path(config.data_dir) / "_node"; }

/// Who the node itself is while it makes its first administrator.
principal first_start_principal() {
  principal node;
  node.may = {permission_set{permission::admin}, std::nullopt, true};
  return node;
}

bool has_administrator(const identity_book& book) {
  const auto users = book.users();
  return std::any_of(users.begin(), users.end(), [](const auto& user) { return is_administrator(user->record); });
}

/// An exception breaks the promise, so the start fails instead of hanging.
/// When a cluster restarts with authentication, its nodes wait for an election, and then only one of them succeeds.
task_group::task create_user(user_changes& users, const identity_book& book, principal by, user_request wanted, std::promise<result<void>> done) {
  constexpr int attempts = 30;
  constexpr std::chrono::milliseconds pause{500};
  failure why(ec::not_ready);
  for (int attempt = 0; attempt < attempts && !has_administrator(book); ++attempt) {
    const auto user = co_await users.create(by, wanted);
    if (user) break;
    why = user.error();
    if (why.code == ec::validation_error || why.code == ec::storage_full || book.find_user(wanted.username)) break;
    co_await sleep_for(pause);
  }
  done.set_value(has_administrator(book) ? result<void>() : result<void>(why));
}
}  // namespace

local_identity_policy local_policy_of(const settings& config) {
  local_identity_policy policy;
  policy.cluster_mode = config.cluster.enabled;
  policy.local_trust = config.cluster.enabled && !config.hub.enabled;
  policy.key_limits = config.auth.key_limits;
  policy.read_write_manages_collections = config.auth.read_write_manages_collections;
  return policy;
}

local_identity::local_identity(identity_book& book, node_records records, runtime& rt, const settings& config,
                               const clock& time)
    : book_(book),
      records_(std::move(records)),
      hasher_(rt),
      failures_(config.auth.failures),
      guard_(failures_, config.auth.failures),
      keys_(book_, records_, time, config.auth.rotation_grace_seconds),
      users_(book_, records_, hasher_, time),
      scopes_(book_, records_, time) {}

result<std::unique_ptr<local_identity>> local_identity::open(identity_book& book, node_records records, runtime& rt,
                                                             const settings& config, const clock& time,
                                                             metric_registry& metrics) {
  std::unique_ptr<local_identity> made(new local_identity(book, std::move(records), rt, config, time));
  if (auto loaded = made->load(); !loaded) return loaded.error();
  if (auto opened = made->make_sessions(config, time); !opened) return opened.error();
  if (!has_administrator(book))
    if (auto root = made->make_root(config, rt); !root) return root.error();
  made->count(metrics);
  return made;
}

boost::asio::awaitable<result<addresses_record>> local_identity::change_addresses(tenant_id tenant, addresses_change change) {
  const auto known = book_.find_addresses(tenant);
  auto wanted = known ? known->record : addresses_record();
  if (change.allowlist) wanted.allowlist = *change.allowlist;
  if (change.blocklist) wanted.blocklist = *change.blocklist;
  for (const auto& [name, list] : {std::pair{"allowlist", &wanted.allowlist}, {"blocklist", &wanted.blocklist}})
    if (!parse_networks(*list)) co_return failure::validation(name, "must hold at most 1000 addresses or networks (10.0.0.0/8)");
  const bool none = wanted.allowlist.empty() && wanted.blocklist.empty();
  if (none && !known) co_return wanted;
  std::vector<operation> changes;
  // Also before an erase, which has no condition of its own.
  changes.push_back(put_record_op{std::string(addresses_space), to_string(tenant), encode_addresses(wanted), known ? known->version : 0});
  if (none) changes.push_back(erase_record_op{std::string(addresses_space), to_string(tenant)});
  const auto done = co_await records_.write(std::move(changes), !none);
  if (done) co_return wanted;
  co_return done.error().code == ec::conflict ? failure(ec::conflict, "The tenant's IP rules were changed by a concurrent request; retry") : done.error();
}

boost::asio::awaitable<result<void>> local_identity::erase_all_of(tenant_id tenant) {
  std::vector<operation> changes;
  for (const auto& key : book_.keys())
    if (key->record.tenant == tenant) changes.push_back(erase_record_op{std::string(keys_space), key->id});
  for (const auto& user : book_.users())
    if (user->record.tenant == tenant) changes.push_back(erase_record_op{std::string(users_space), user->name});
  if (book_.find_addresses(tenant)) changes.push_back(erase_record_op{std::string(addresses_space), to_string(tenant)});
  if (changes.empty()) co_return result<void>();
  co_return co_await records_.write(std::move(changes), false);
}

result<void> local_identity::load() {
  for (const auto space : {keys_space, users_space, revoked_tokens_space, addresses_space}) {
    const auto list = records_.read(space);
    if (!list) return list.error();
    book_.take(*list);
  }
  return {};
}

result<void> local_identity::make_sessions(const settings& config, const clock& time) {
  auto secret = token_secret(config.auth.jwt_secret, node_directory(config));
  if (!secret) return secret.error();
  auto other = hash_password(random_alphanumeric(limits::password_bytes_max));
  if (!other) return other.error();
  session_settings made{std::move(*secret), config.auth.jwt_expiration_seconds, std::move(*other)};
  sessions_ = std::make_unique<sessions>(book_, records_, hasher_, guard_, time, std::move(made));
  return {};
}

result<void> local_identity::make_root(const settings& config, runtime& rt) {
  const auto directory = node_directory(config);
  auto root = choose_root(config.auth.root_user, config.auth.root_password, directory);
  if (!root) return root.error();
  const auto node = first_start_principal();
  user_request wanted{root->username, root->password, {"Admin"}, std::nullopt, config.cluster.enabled};
  std::promise<result<void>> done;
  auto created = done.get_future();
  const task_group tasks(rt, "local_identity");
  tasks.spawn(create_user(users_, book_, node, std::move(wanted), std::move(done)));
  const auto outcome = created.get();
  if (!outcome) {
    auto why = outcome.error();
    why.log_text = "the first administrator can't be made: " + why.message;
    return why;
  }
  const auto user = book_.find_user(root->username);
  if (root->written && user && !password_fits(root->password, user->record.password)) {  // Another node was first.
    std::error_code ignored;
    std::filesystem::remove(directory / ".root_credentials", ignored);
    return {};
  }
  log_event(log_level::warn, "identity", "first start: an administrator was made",
            {{"username", root->username},
             {"credentials", root->written ? (directory / ".root_credentials").string() : "as configured"}});
  return {};
}

void local_identity::count(metric_registry& metrics) {
  const auto counter = [&metrics](std::string_view name, std::string_view help, std::function<double()> read) {
    metrics.family(metric_kind::counter, name, help).sampled({}, std::move(read));
  };
  counter("waggle_auth_key_digests_total", "Digests computed to check local keys",
          [this] { return static_cast<double>(book_.digests_total()); });
  counter("waggle_auth_password_hashes_total", "Argon2id hashes computed",
          [this] { return static_cast<double>(hasher_.hashes_total()); });
  counter("waggle_auth_lockouts_total", "User names locked for too many failed log-ins",
          [this] { return static_cast<double>(guard_.lockouts_total()); });
}

}  // namespace waggle
