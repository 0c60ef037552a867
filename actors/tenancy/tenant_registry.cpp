#include "actors/tenancy/tenant_registry.hpp"

#include <array>
#include <chrono>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "actors/client/ledger.hpp"
#include "actors/client/node_records.hpp"
#include "actors/client/tenant_roll.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/async_event.hpp"
#include "base/crypto.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "storage/format_gate.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::size_t tenant_name_bytes_max = 128;

/// Characters that break a line, or reorder the text around them.
bool has_control_character(std::string_view text) {
  constexpr auto ranges =
      std::to_array<std::pair<std::string_view, std::string_view>>({{{"\0", 1}, "\x1f"},
                                                                    {"\x7f", "\x7f"},
                                                                    {"\xc2\x80", "\xc2\x9f"},
                                                                    // U+2028 to U+202E, and U+2066 to U+2069.
                                                                    {"\xe2\x80\xa8", "\xe2\x80\xae"},
                                                                    {"\xe2\x81\xa6", "\xe2\x81\xa9"}});
  for (; !text.empty(); text.remove_prefix(1))
    for (const auto& [first, last] : ranges)
      if (const auto next = text.substr(0, first.size()); first <= next && next <= last) return true;
  return false;
}

failure taken_by(const tenant_id& holder, std::string_view reason, std::string message) {
  std::string details;
  json_writer(details).begin_object().member("reason", reason).member("tenant_id", to_string(holder)).end_object();
  return {ec::conflict, std::move(message), std::move(details)};
}

/// Equal for a request and its retries; "" if they cannot be told from another request.
std::string fingerprint_of(const new_tenant& wanted) {
  if (!wanted.id && wanted.request_key.empty()) return "";
  tenant_standing content;
  content.name = wanted.name;
  content.limits = wanted.limits;
  return sha256_hex((wanted.id ? "id " + to_string(*wanted.id) : "key " + wanted.request_key) + "\n" +
                    encode_standing(content));
}

/// `edit` sees the status before it gets the name, and may refuse.
tenant_registry::reply<void> write_name(const tenant_registry& registry, tenant_id tenant, std::string name,
                                        std::function<result<void>(tenant_standing&)> edit) {
  if (!registry.node.all_speak(format_gate::release_0_4)) co_return format_gate::not_finalized("A tenant's name");
  // Keys of records are not encrypted, so many names share one lock.
  const auto lock = sha256_hex(name).substr(0, 2);
  constexpr int attempts_max = 16;
  for (int attempt = 0; attempt < attempts_max; ++attempt) {
    // Read first: whoever takes the name after this point has also changed the lock.
    const auto lock_version = registry.standings.name_lock_version(lock);
    auto known = registry.standings.find(tenant);
    if (auto may = edit(known.standing); !may) co_return may;
    for (const auto& holder : registry.standings.named(name))
      if (holder != tenant)
        co_return taken_by(holder, "name_taken", "Tenant " + to_string(holder) + " has that name; choose another");
    known.standing.name = name;
    std::vector<operation> changes;
    changes.emplace_back(
        put_record_op{std::string(standings_space), to_string(tenant), encode_standing(known.standing), known.version});
    changes.emplace_back(put_record_op{std::string(name_locks_space), lock, "{}", lock_version});
    auto written = co_await registry.records.write(std::move(changes), true);
    if (written || written.error().code != ec::conflict) co_return written;
  }
  co_return failure(ec::not_ready, "Too many tenants are being named at once; retry");
}

/// Statistics, moves and cluster backups know a tenant by its account, which an entry without usage opens.
tenant_registry::reply<void> open_account(const tenant_registry& registry, tenant_id tenant) {
  const auto account = co_await registry.roll.account(tenant);
  if (!account && account.error().code != ec::no_quorum) co_return account.error();
  if (account && *account) co_return result<void>();
  // The name is taken already, so the caller could not simply ask again after a change of the group's leader.
  constexpr std::int64_t patience_us = 5'000'000;
  constexpr std::chrono::milliseconds pause(50);
  for (const auto until_us = registry.node.time.steady_us() + patience_us;;) {
    count_reads_op no_usage;
    no_usage.lines.emplace_back().tenant = tenant;
    const request_id none;  // a repetition counts nothing
    const auto group = registry.book.groups().home_of(tenant).id;
    const auto entered = co_await registry.book.enter_reads(group, std::move(no_usage), none);
    if (entered) co_return result<void>();
    if (entered.error().code != ec::no_quorum || registry.node.time.steady_us() >= until_us) co_return entered.error();
    co_await sleep_for(pause);
  }
}
}  // namespace

result<void> check_tenant_name(std::string_view name) {
  if (name.empty() || name.size() > tenant_name_bytes_max)
    return failure::validation("name", "must have 1 to " + std::to_string(tenant_name_bytes_max) + " bytes");
  if (has_control_character(name)) return failure::validation("name", "must not contain control characters");
  if (name.starts_with(' ') || name.ends_with(' '))
    return failure::validation("name", "must not begin or end with a space");
  if (tenant_id id; parse_uuid(name, id.bytes))
    return failure::validation("name", "must not be a UUID, which commands would take for a tenant's ID");
  return {};
}

tenant_registry::reply<tenant_id> tenant_registry::create(new_tenant wanted) const {
  const auto fingerprint = fingerprint_of(wanted);
  const auto made_before = [&]() -> std::optional<tenant_id> {
    for (const auto& one : wanted.id ? std::vector{*wanted.id} : standings.named(wanted.name))
      if (!fingerprint.empty() && standings.find(one).standing.creation == fingerprint) return one;
    return std::nullopt;
  };
  tenant_id tenant;
  tenant.bytes = wanted.id ? wanted.id->bytes : random_uuid_v4();
  auto begin = [&](tenant_standing& s) -> result<void> {
    if (wanted.id_is_taken || !s.name.empty() || s.state == tenant_state::deleting)
      return taken_by(tenant, "tenant_exists",
                      "Tenant " + to_string(tenant) + " exists; omit tenant_id, or rename that tenant");
    s.created_ms = node.time.unix_ms();
    s.creation = fingerprint;
    s.limits = wanted.limits;
    return {};
  };
  const auto written = co_await write_name(*this, tenant, wanted.name, std::move(begin));
  if (!written) {
    const auto first = written.error().code == ec::conflict ? made_before() : std::nullopt;
    if (!first) co_return written.error();
    tenant = *first;
  }
  if (const auto opened = co_await open_account(*this, tenant); !opened) co_return opened.error();
  co_return tenant;
}

tenant_registry::reply<void> tenant_registry::rename(tenant_id tenant, std::string name) const {
  auto unless_erased = [](const tenant_standing& s) {
    return s.state == tenant_state::deleting ? failure(ec::tenant_not_found) : result<void>();
  };
  if (auto written = co_await write_name(*this, tenant, std::move(name), unless_erased); !written) co_return written;
  co_return co_await open_account(*this, tenant);
}

}  // namespace waggle
