#pragma once
// The actor that reports the usage of one replication group's tenants while this node leads the group. It owns the
// backlog, the reports in flight and the retries, and it alone advances its tenants' cursors. A report is begun in the
// log, so it survives a crash and every attempt sends the same bytes under the same key.
//
//   counted ─▶ frozen, from the store ─▶ begin_report ─▶ POST, until 2xx or 409 ─▶ end_report (the cursor moves)
#include "actors/client/ledger.hpp"
#include "actors/client/tenant_roll.hpp"
#include "actors/metering/hub_accounts.hpp"
#include "actors/metering/unacked_usage.hpp"
#include "actors/metering/usage_archive.hpp"
#include "actors/metering/usage_report.hpp"
#include "actors/protocol/hub_api.hpp"
#include "actors/runtime/async_semaphore.hpp"
#include "actors/runtime/task_group.hpp"
#include "config/settings.hpp"

namespace waggle {

/// How far a tenant's erasure has come; one that has come back holds something again.
enum class erasure : std::uint8_t { none, going_on, done };
using erasure_of = std::function<erasure(const tenant_id&)>;

inline constexpr std::chrono::seconds report_retry_delay{30};
inline constexpr std::size_t reports_in_flight_max = 8;  ///< per node

/// What a node's reporters share. It outlives them.
struct reporting_services {
  runtime& rt;
  hub_api& hub;
  ledger& book;
  tenant_roll& roll;
  const clock& time;
  const hub_settings& config;
  ledger_identity identity;
  erasure_of erased;
  unacked_usage& unacked;
  hub_accounts& at_hub;
  usage_archive& archive;
  async_semaphore lanes{reports_in_flight_max};
};

struct report_backlog {
  std::vector<tenant_roll::news> tenants;
  std::shared_ptr<owed_answer<bool>> done;  ///< given when each was tried, which can take longer than a request may
};
struct claim_report {};
struct report_finished {
  tenant_id tenant;
  std::optional<failure> failed;
};
struct retry_reports {};

usage_reporter_actor spawn_usage_reporter(reporting_services& with, const task_group& tasks);

}  // namespace waggle

WAGGLE_MESSAGE(waggle::report_backlog)
WAGGLE_MESSAGE(waggle::claim_report)
WAGGLE_MESSAGE(waggle::report_finished)
WAGGLE_MESSAGE(waggle::retry_reports)
