#pragma once
// Tells HiveHub each hour what tenants hold that did nothing in it (contract hub.md §6). Goes through them by id, a page at a time,
// from the store: nobody is woken, and nothing is remembered but the place, which is in the log, too. So a restart goes on there;
// what it sends again has the same bytes and the same key.
//
// Owned by the usage reporter and run by it between its rounds: a tenant's reports come one after the other.
#include <atomic>
#include <functional>

#include "actors/client/node_records.hpp"
#include "actors/client/tenant_roll.hpp"
#include "actors/metering/usage_report.hpp"
#include "net/hub/hub_client.hpp"

namespace waggle {

/// How far a tenant's erasure has come; one that has come back holds something again.
enum class erasure : std::uint8_t { none, going_on, done };
using erasure_of = std::function<erasure(const tenant_id&)>;

class gauge_reports {
 public:
  gauge_reports(hub_client& hub, node_records& records, tenant_roll& roll, const clock& time, const ledger_identity& identity,
                const hub_settings& config, const erasure_of& erased)
      : hub_(hub), records_(records), roll_(roll), time_(time), identity_(identity), erased_(erased),
        hour_ms_(1000 * config.usage_gauge_interval_seconds), per_collection_(config.usage_per_collection) {}

  /// Reads the place. Blocking: before the first `go_on`.
  result<void> open();
  /// Until all were told in this hour, the time (`clock::steady_us`) is over, HiveHub is silent, or `stopping`.
  boost::asio::awaitable<void> go_on(std::int64_t until_us, const std::atomic<bool>& stopping);

 private:
  struct place {
    std::int64_t hour_ms = 0;        ///< when the hour began whose reports these are
    std::optional<tenant_id> after;  ///< told, and all before it
    bool done = true;
  };
  struct page {
    std::vector<tenant_roll::idle> tenants;
    std::size_t next = 0;
    bool silent = false;  ///< HiveHub did not take one
  };
  boost::asio::awaitable<void> tell_next(std::shared_ptr<page> queue);
  /// False: HiveHub is silent.
  boost::asio::awaitable<bool> tell(const tenant_roll::idle& one);
  boost::asio::awaitable<void> keep_place();

  hub_client& hub_;
  node_records& records_;
  tenant_roll& roll_;
  const clock& time_;
  const ledger_identity& identity_;
  const erasure_of& erased_;
  const std::int64_t hour_ms_;
  const bool per_collection_;
  place place_;
};

}  // namespace waggle
