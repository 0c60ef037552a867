#pragma once
// A usage report under hub.protocol: sdk. It holds totals, so it can be repeated at any time.
#include "actors/metering/usage_reporter.hpp"

namespace waggle {

/// Completes the report that has begun in `account`, with the newest totals: HiveHub may never take the earlier ones.
/// Fails if this node stops leading the tenant meanwhile.
hub_api::reply<void> report_changed_totals(const reporting_services& with, tenant_id tenant,
                                           const tenant_record& account, usage_history::sent_report& sent);
/// Repeats an idle tenant's totals, which repairs an update that arrived out of order.
hub_api::reply<void> report_idle_totals(const reporting_services& with, const tenant_roll::idle& idle);

}  // namespace waggle
