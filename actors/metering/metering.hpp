#pragma once
// A node's limits, admission, usage and reports. Built, started and stopped on the main thread.
#include "actors/metering/growth_adviser.hpp"
#include "actors/metering/hub_accounts.hpp"
#include "actors/metering/operation_log.hpp"
#include "actors/metering/usage_archive.hpp"
#include "actors/metering/usage_recount.hpp"
#include "actors/metering/usage_rounds.hpp"
#include "actors/protocol/services.hpp"

namespace waggle {

class metering {
 public:
  struct parts {
    node_services& node;
    ledger& book;
    node_records& records;
    tenant_roll& roll;
    const override_source& overrides;
    plan_registry& hub_plans;
    const settings& config;
    metric_registry& metrics;
    decltype(ledger_services::move_epoch) move_epoch;
    peer_rpc* peers = nullptr;  ///< null on a single node
  };
  explicit metering(const parts& with);
  /// Before `start`, and after the log is replayed.
  void connect(hub_api& hub, const ledger_identity& identity, const erasure_of& erased);
  result<void> start();
  /// Writes and reports what is left. Call `ledgers.stop()` once no listener accepts requests.
  void stop();

  limits_source limits;
  usage_meter meter;
  quota_ledgers ledgers;
  usage_writer writer;
  hub_accounts at_hub;
  usage_archive archive;
  std::unique_ptr<growth_adviser> adviser;    ///< null without hub.use_check_quota
  std::unique_ptr<operation_log> operations;  ///< null without hub.logs.enabled
  std::unique_ptr<unacked_usage> unacked;     ///< null without HiveHub

 private:
  const parts with_;
  usage_recount recount_;
  std::optional<usage_rounds> rounds_;
};

}  // namespace waggle
