#pragma once
// Finds and supervises the tenants' quota ledgers. A request starts its tenant's ledger, or restarts one that failed,
// from the counts that the last one left. An idle tenant has no ledger. Any thread. It must outlive the requests,
// which hold permits.
#include "actors/metering/in_flight_permit.hpp"
#include "actors/metering/quota_ledger.hpp"
#include "actors/protocol/call_context.hpp"

namespace waggle {

struct admission_options {
  activity kind = activity::request;  ///< a tool call has rate windows of its own, and is not billed again
  bool limited = true;                ///< false: it only counts as in flight
  /// The key's limits, which apply besides the tenant's; those of tool calls. None: it uses up no rate.
  std::optional<rate_limits> rates;
  std::optional<tenant_id> unless_moving;  ///< NOT_READY while this tenant moves to another group
  bool metered = true;                     ///< false: it is not billed, and the monthly quota does not apply
};

/// What is known of a request, admitted or not.
struct admission_ticket {
  in_flight_permit permit;
  tenant_limits limits;
  rate_verdict rate;
  bool moving = false;
};

/// RATE_LIMIT_EXCEEDED.
failure refusal_of(const rate_verdict& rate);

class quota_ledgers {
 public:
  explicit quota_ledgers(ledger_services with) : with_(std::move(with)) {}

  /// Applies the rate limits, then the monthly quota. Only a request that passes both is billed.
  boost::asio::awaitable<result<void>> admit(call_context& call, admission_options options, admission_ticket& out);
  in_flight_permit enter(const tenant_context& who, activity kind) { return enter(who.tenant(), kind, nullptr); }

  /// These three start no ledger.
  std::size_t in_flight(const tenant_id& tenant, activity kind);
  boost::asio::awaitable<result<rate_use>> use_of(tenant_id tenant);
  /// Tenants with a request since then.
  std::size_t active_since(std::int64_t unix_ms);

  /// Stops the ledgers that had no request since the last call. All usage counted before that call must be written.
  boost::asio::awaitable<void> stop_idle();
  /// Stops all ledgers; later requests fail with SHUTTING_DOWN.
  void stop();

 private:
  struct stripe {
    std::mutex lock;
    tenant_map<std::unique_ptr<ledger_slot>> slots;
    bool closed = false;
  };
  stripe& stripe_of(const tenant_id& tenant) { return stripes_[std::hash<tenant_id>{}(tenant) % stripes_.size()]; }
  /// `ledger`, unless null, receives the tenant's running ledger.
  in_flight_permit enter(const tenant_id& tenant, activity kind, quota_ledger_actor* ledger);
  boost::asio::awaitable<result<month_count>> load_account(tenant_id tenant);

  const ledger_services with_;
  std::array<stripe, 64> stripes_;
};

}  // namespace waggle
