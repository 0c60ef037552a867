#pragma once
// The actor that admits one tenant's requests. It owns the limits in force, the rate windows and the month's count.
// Only its supervisor, `quota_ledgers`, spawns it and sends to it.
#include <array>
#include <atomic>
#include <mutex>

#include "actors/metering/limits_source.hpp"
#include "actors/metering/month_quota.hpp"
#include "actors/metering/usage_meter.hpp"
#include "actors/protocol/groups.hpp"

namespace waggle {

/// What a tenant has in flight. A listener is a stream that only waits for events.
enum class activity : std::uint8_t { request, tool_call, stream, listener };

struct admit_request {
  tenant_context who;
  activity kind;
  std::optional<rate_limits> rates;     ///< as in `admission_options`
  std::optional<tenant_limits> limits;  ///< these two answer an earlier `needs_limits` or `needs_account`
  std::optional<month_count> written;
  bool metered = true;  ///< as in `admission_options`
};
struct ledger_decision {
  /// Nothing was counted for `needs_limits`, and only the rate for `needs_account`.
  enum verdict_kind : std::uint8_t { admitted, rate_limited, month_used_up, needs_limits, needs_account };
  verdict_kind verdict = admitted;
  tenant_limits limits;
  rate_verdict rate;
  std::uint64_t month_requests = 0;
};
struct read_rate_use {};

/// What must outlive an incarnation of the ledger, because no store has it.
struct ledger_counts {
  month_quota month;
  rate_windows requests;
  std::unique_ptr<rate_windows> tool_calls;
};

/// A tenant's entry at the supervisor. The supervisor's lock guards what is not atomic.
struct ledger_slot {
  quota_ledger_actor actor;
  std::array<std::atomic<std::uint32_t>, 4> in_flight{};  ///< by activity
  std::atomic<std::int64_t> last_request_ms{0};           ///< published by the ledger
  std::atomic<bool> in_use{true};                         ///< since the last look for idle tenants
  ledger_counts saved;                                    ///< valid while there is no actor
};

struct ledger_services {
  runtime& rt;
  const clock& time;
  const group_set& groups;
  limits_source& limits;
  account_board& accounts;
  tenant_roll& roll;
  usage_meter& meter;
  /// Changes when the tenant moves to another group. Null on a single node.
  std::function<std::uint64_t(const tenant_id&)> move_epoch;
};

/// Call it with `lock` held. The ledger takes `slot.saved`. However it terminates, it puts its counts back and clears
/// `slot.actor` before it rejects any message.
quota_ledger_actor spawn_quota_ledger(const ledger_services& with, ledger_slot& slot, std::mutex& lock);

}  // namespace waggle

WAGGLE_MESSAGE(waggle::admit_request)
WAGGLE_MESSAGE(waggle::read_rate_use)
