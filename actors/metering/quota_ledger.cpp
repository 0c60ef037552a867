#include "actors/metering/quota_ledger.hpp"

#include <caf/typed_event_based_actor.hpp>

#include "actors/protocol/account_board.hpp"
#include "actors/runtime/direct_call.hpp"
#include "actors/runtime/fault_injection.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {

/// Not `tenanted`: a rejection must not queue behind the work that causes it.
class quota_ledger final : public quota_ledger_actor::base, public answers_now<ledger_decision, admit_request> {
 public:
  quota_ledger(caf::actor_config& cfg, const ledger_services& with, ledger_slot& slot, std::mutex& lock)
      : quota_ledger_actor::base(cfg), with_(with), slot_(slot), slot_lock_(lock), counts_(std::move(slot.saved)) {}

  behavior_type make_behavior() override {
    fault_ = fault_injection::add_kill(name(), address());
    return {
        [this](const admit_request& m) -> result<ledger_decision> { return decide(m); },
        [this](const read_rate_use&) -> result<rate_use> { return counts_.requests.use(with_.time.unix_ms()); },
        [this](const hibernate&) {
          if (slot_.in_use) return;
          counts_.month = {};  // the account has all of it
          quit();
        },
    };
  }

  void on_exit() override {
    fault_ = nullptr;
    if (fail_state() && fail_state() != caf::exit_reason::user_shutdown) {
      log_event(log_level::error, "supervisor", "an actor failed and is restarted",
                {{"service", name()}, {"why", system().render(fail_state())}});
      with_.rt.count_task_failure(name());
    }
    const std::lock_guard guard(slot_lock_);
    slot_.saved = std::move(counts_);
    slot_.actor = nullptr;
  }

  const char* name() const override { return "quota_ledger"; }

 private:
  std::optional<result<ledger_decision>> answer_now(const admit_request& m) override { return decide(m); }

  ledger_decision decide(const admit_request& m) {
    const auto now_ms = with_.time.unix_ms();
    ledger_decision out;
    if (m.kind == activity::tool_call) {
      if (!counts_.tool_calls) counts_.tool_calls = std::make_unique<rate_windows>();
      out.rate = counts_.tool_calls->admit(*m.rates, now_ms);
    } else {
      const auto& limits = m.limits ? m.limits : limits_in_force(m.who.tenant(), now_ms);
      if (!limits) return {ledger_decision::needs_limits};
      out.limits = *limits;
      if (m.rates) out.rate = counts_.requests.admit(lower_of(limits->rates, *m.rates), now_ms);
      slot_.last_request_ms.store(counts_.requests.last_ms(), std::memory_order_relaxed);
      if (out.rate.admitted) out.verdict = count(m, limits->quota.requests_per_month, utc_month(now_ms));
      out.month_requests = counts_.month.used();
    }
    if (!out.rate.admitted) out.verdict = ledger_decision::rate_limited;
    return out;
  }

  /// Also resolved once a second, which keeps a busy tenant in HiveHub's cache and bounds the effect of a clock step.
  const std::optional<tenant_limits>& limits_in_force(const tenant_id& tenant, std::int64_t now_ms) {
    const std::pair stamp(with_.limits.version(), now_ms / 1000);
    if (!limits_ || stamp != limits_stamp_ || now_ms >= limits_->valid_until_ms) limits_ = with_.limits.known(tenant);
    limits_stamp_ = stamp;
    return limits_;
  }

  ledger_decision::verdict_kind count(const admit_request& m, std::optional<std::uint64_t> limit, std::uint32_t month) {
    const auto& tenant = m.who.tenant();
    // Whoever led the tenant meanwhile has counted too: in another term, or in another group.
    const auto leadership =
        limit && with_.move_epoch ? with_.move_epoch(tenant) << 32 | with_.groups.home_of(tenant).status->term : 0;
    const bool outdated = limit && !counts_.month.knows(month, leadership);
    // Every response shows the storage used, so the account is needed without a limit too.
    if (!m.written && (outdated || !with_.accounts.bytes_of(tenant))) return ledger_decision::needs_account;
    if (outdated) counts_.month.load(month, leadership, *m.written, with_.meter.unwritten_requests(tenant));
    if (!m.metered) return ledger_decision::admitted;
    if (!counts_.month.admit(month, limit)) return ledger_decision::month_used_up;
    with_.meter.count_request(tenant);
    return ledger_decision::admitted;
  }

  const ledger_services& with_;
  ledger_slot& slot_;
  std::mutex& slot_lock_;
  std::optional<tenant_limits> limits_;
  std::pair<std::uint64_t, std::int64_t> limits_stamp_;
  ledger_counts counts_;
  fault_injection::registration fault_;
};

}  // namespace

quota_ledger_actor spawn_quota_ledger(const ledger_services& with, ledger_slot& slot, std::mutex& lock) {
  // Lazily, because scheduling it could run other actors here, under the lock.
  return with.rt.system().spawn<quota_ledger, caf::lazy_init>(std::cref(with), std::ref(slot), std::ref(lock));
}

}  // namespace waggle
