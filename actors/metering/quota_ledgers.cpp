#include "actors/metering/quota_ledgers.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <caf/send.hpp>

#include "actors/client/refusal.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/runtime/ask.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {
constexpr int ledger_attempts_max = 16;

/// A ledger replies from its handler, so a message that ended with the ledger was not handled and can be sent again.
bool ledger_ended(const failure& why) { return why.code == ec::tenant_unavailable || why.code == ec::not_ready; }

/// Another worker holds the ledger for less time than a message would take.
std::optional<result<ledger_decision>> decide_now(runtime& rt, const quota_ledger_actor& ledger,
                                                  const admit_request& request) {
  constexpr int spins_max = 32;
  for (int spin = 0; spin < spins_max; ++spin)
    if (auto decided = ask_now<ledger_decision>(rt, ledger, request)) return decided;
  return std::nullopt;
}

result<void> conclude(const ledger_services& with, call_context& call, const ledger_decision& decided) {
  if (decided.verdict == ledger_decision::rate_limited) return refusal_of(decided.rate);
  const auto& quota = decided.limits.quota;
  const bool admitted = decided.verdict == ledger_decision::admitted;
  if (quota.requests_per_month) call.saw_quota(quota_type::requests_per_month, admitted);
  if (admitted) return {};
  quota_refusal why{quota_type::requests_per_month, *quota.requests_per_month, decided.month_requests, 1};
  why.bytes_limit = quota.bytes.value_or(0);
  why.bytes_used = with.accounts.bytes_of(call.who().tenant()).value_or(0);
  why.resets_at_ms = next_utc_month_ms(with.time.unix_ms());
  return refusal_of(why);
}

bool is_obsolete(const ledger_slot& slot, std::int64_t now_ms) {
  return !slot.actor && std::ranges::all_of(slot.in_flight, [](const auto& count) { return count == 0; }) &&
         slot.saved.requests.forgotten(now_ms) && (!slot.saved.tool_calls || slot.saved.tool_calls->forgotten(now_ms));
}
}  // namespace

failure refusal_of(const rate_verdict& rate) {
  failure why(ec::rate_limit_exceeded);
  why.retry_after_seconds = rate.retry_after_seconds;
  json_writer details(why.details);
  details.begin_object().member("window", rate.window).member("limit", rate.limit);
  details.member("reset_at", format_rfc3339(1000 * rate.reset_unix_s)).end_object();
  return why;
}

in_flight_permit quota_ledgers::enter(const tenant_id& tenant, activity kind, quota_ledger_actor* ledger) {
  auto& part = stripe_of(tenant);
  const std::lock_guard guard(part.lock);
  auto found = part.slots.find(tenant);
  if (found == part.slots.end()) found = part.slots.emplace(tenant, std::make_unique<ledger_slot>()).first;
  auto& slot = *found->second;
  if (ledger != nullptr && !part.closed) {
    slot.in_use.store(true, std::memory_order_relaxed);
    if (!slot.actor) slot.actor = spawn_quota_ledger(with_, slot, part.lock);
    *ledger = slot.actor;
  }
  auto& count = slot.in_flight[static_cast<std::size_t>(kind)];
  return {decltype(in_flight_permit::held)(&count), ++count};
}

boost::asio::awaitable<result<void>> quota_ledgers::admit(call_context& call, admission_options options,
                                                          admission_ticket& out) {
  const auto& tenant = call.who().tenant();
  admit_request request{.who = call.who(), .kind = options.kind, .rates = options.rates, .metered = options.metered};
  for (int attempt = 0; attempt < ledger_attempts_max; ++attempt) {
    quota_ledger_actor ledger;
    if (auto permit = enter(tenant, options.kind, options.limited ? &ledger : nullptr); !out.permit.held) {
      out.permit = std::move(permit);
      // Checked after entering: a move that found nothing in flight a moment ago does not wait for this request.
      out.moving = options.unless_moving && with_.groups.door_of(*options.unless_moving) != group_set::door::open;
      if (out.moving) break;
    }
    if (!options.limited) co_return result<void>();
    if (!ledger) co_return failure(ec::shutting_down);
    auto reply = decide_now(with_.rt, ledger, request);
    if (!reply) {
      auto asking = ask<ledger_decision>(with_.rt, ledger, request, limits::ask_deadline_ms_max);
      reply = co_await std::move(asking);
      if (!*reply && ledger_ended(reply->error())) continue;
      if (!*reply) co_return reply->error();
    }
    const auto& decided = **reply;
    if (decided.verdict == ledger_decision::needs_limits) {
      out.permit = {};  // a slow HiveHub must not use up the tenant's concurrency
      request.limits = co_await with_.limits.find(tenant, call.traceparent());
      continue;
    }
    out.limits = decided.limits;
    if (request.rates) out.rate = decided.rate;
    if (decided.verdict == ledger_decision::admitted && !options.metered) co_return result<void>();
    if (decided.verdict != ledger_decision::needs_account) co_return conclude(with_, call, decided);
    const auto written = co_await load_account(tenant);
    if (!written && out.limits.quota.requests_per_month) co_return written.error();
    request = {call.who(), options.kind, std::nullopt, out.limits, written ? *written : month_count(), options.metered};
  }
  co_return failure(ec::not_ready);
}

boost::asio::awaitable<result<month_count>> quota_ledgers::load_account(tenant_id tenant) {
  auto account = with_.accounts.find(tenant);
  if (!account) {
    const auto stored = co_await with_.roll.account(tenant);
    if (!stored) co_return stored.error();
    account = with_.accounts.put_if_absent(tenant, stored->value_or(tenant_record{}));
  }
  co_return month_count{account->month, account->month_requests};
}

std::size_t quota_ledgers::in_flight(const tenant_id& tenant, activity kind) {
  auto& part = stripe_of(tenant);
  const std::lock_guard guard(part.lock);
  const auto found = part.slots.find(tenant);
  return found == part.slots.end() ? 0 : found->second->in_flight[static_cast<std::size_t>(kind)].load();
}

boost::asio::awaitable<result<rate_use>> quota_ledgers::use_of(tenant_id tenant) {
  auto& part = stripe_of(tenant);
  for (int attempt = 1;; ++attempt) {
    std::unique_lock guard(part.lock);
    const auto found = part.slots.find(tenant);
    if (found == part.slots.end()) co_return rate_use();
    const auto ledger = found->second->actor;
    if (!ledger) co_return found->second->saved.requests.use(with_.time.unix_ms());
    guard.unlock();
    auto asking = ask<rate_use>(with_.rt, ledger, read_rate_use(), limits::ask_deadline_ms_max);
    auto use = co_await std::move(asking);
    if (use || !ledger_ended(use.error()) || attempt == ledger_attempts_max) co_return use;
  }
}

std::size_t quota_ledgers::active_since(std::int64_t unix_ms) {
  std::size_t active = 0;
  for (auto& part : stripes_) {
    const std::lock_guard guard(part.lock);
    for (const auto& [tenant, slot] : part.slots) active += slot->last_request_ms >= unix_ms;
  }
  return active;
}

boost::asio::awaitable<void> quota_ledgers::stop_idle() {
  const auto executor = co_await boost::asio::this_coro::executor;
  for (auto& part : stripes_) {
    std::vector<quota_ledger_actor> idle;
    std::unique_lock guard(part.lock);
    erase_if(part.slots, [&idle, now_ms = with_.time.unix_ms()](const auto& entry) {
      auto& slot = *entry.second;
      if (slot.in_use.exchange(false)) return false;
      if (slot.actor) idle.push_back(slot.actor);
      slot.saved.month = {};
      return is_obsolete(slot, now_ms);
    });
    guard.unlock();
    for (const auto& ledger : idle) caf::anon_send(ledger, hibernate());
    // They ran on this worker, so its sockets get a turn.
    if (!idle.empty()) co_await boost::asio::post(executor, boost::asio::use_awaitable);
  }
}

void quota_ledgers::stop() {
  std::vector<quota_ledger_actor> running;
  for (auto& part : stripes_) {
    const std::lock_guard guard(part.lock);
    part.closed = true;
    for (const auto& [tenant, slot] : part.slots)
      if (slot->actor) running.push_back(slot->actor);
  }
  for (const auto& ledger : running) caf::anon_send_exit(ledger, caf::exit_reason::user_shutdown);
}

}  // namespace waggle
