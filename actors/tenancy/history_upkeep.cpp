#include "actors/tenancy/history_upkeep.hpp"

#include <algorithm>

#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::int64_t upkeep_pause_factor = 20;
constexpr std::int64_t busy_pause_us = 10'000, pause_us = 500'000, idle_pause_us = 10'000'000;
}  // namespace

void history_upkeep::start() { tasks_.supervise([this] { return run(); }); }

bool history_upkeep::is_due(const kept_history& past) const {
  if (past.window_ms != wanted_.window_ms) return true;
  if (past.window_ms != 0 && !past.extended) return true;
  if (past.first == past.next) return false;
  const auto age_ms = node_.time.unix_ms() - past.first_ms;
  return age_ms >= static_cast<std::int64_t>(past.window_ms) || past.exceeds(wanted_.bytes_max);
}

result<std::optional<tenant_id>> history_upkeep::find_kept(const std::optional<tenant_id>& after) const {
  std::optional<tenant_id> next;
  result<void> bad;
  auto [begin, end] = history_keys::mirrors();
  if (after) begin = history_keys::mirror(*after) + '\0';
  const auto scanned = node_.kv.scan(kv_family::meta, begin, end, [&](std::string_view key, std::string_view value) {
    const auto past = decode_history(value);
    if (!past) bad = past.error();
    const auto tenant = tenant_keyspace::owner_of(key.substr(sizeof(tenant_id) + 1));
    if (past && is_due(*past) && may_work_for(tenant)) next = tenant;
    return past && !next;
  });
  if (!scanned) return scanned.error();
  return bad ? result<std::optional<tenant_id>>(next) : bad.error();
}

result<std::optional<tenant_id>> history_upkeep::find_new(const std::optional<tenant_id>& after) const {
  std::optional<tenant_id> next;
  result<void> bad;
  std::string known;
  const auto visited = visit_accounts(node_.kv, after, [&](const tenant_id& tenant, const tenant_record& account) {
    // Nothing begins for a tenant who has nothing, or was erased.
    if (!account.now.has_data() || !may_work_for(tenant)) return true;
    const auto found = node_.kv.get(kv_family::meta, history_keys::mirror(tenant), known);
    if (!found) bad = found.error();
    if (found && !*found) next = tenant;
    return found && !next;
  });
  if (!visited) return visited.error();
  return bad ? result<std::optional<tenant_id>>(next) : bad.error();
}

boost::asio::awaitable<void> history_upkeep::run() {
  std::optional<tenant_id> after;
  bool kept = true;  ///< those who have a past come first, then those who should have one
  std::int64_t looked_us = 0;
  bool busy = false;  ///< in this round there was something to do, and there may be more
  while (!tasks_.cancelled()) {
    const auto began_us = node_.time.steady_us();
    auto look = [this, after, kept] { return kept ? find_kept(after) : find_new(after); };
    const auto next = co_await run_in(node_.rt, work_class::maintenance, tenant_id{}, std::move(look));
    looked_us += node_.time.steady_us() - began_us;
    if (!next) log_event(log_level::warn, "tenants", "the upkeep of point-in-time recovery data failed", {{"why", next.error().log_text}});
    after = next ? *next : std::nullopt;
    if (after) {
      log_entry entry;
      entry.owner = *after;
      auto policy = wanted_;
      policy.extended = true;
      entry.parts.push_back({shard_id{}, {set_policy(policy)}});
      // What is refused comes again in the next round.
      const auto done = co_await book_.enter(std::move(entry), false);
      busy = busy || done;
    } else if (kept && next && wanted_.window_ms != 0) {
      kept = false;
    } else {
      kept = true;
      const auto idle_us = wanted_.window_ms == 0 ? idle_pause_us : pause_us;
      const wait_time pause(std::max(std::exchange(busy, false) ? busy_pause_us : idle_us, upkeep_pause_factor * std::exchange(looked_us, 0)));
      co_await tasks_.sleep(pause);
    }
  }
}

}  // namespace waggle
