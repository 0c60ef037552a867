#pragma once
// What the pipeline admits and meters requests with; no handler sees it. Made by the node; members are thread-safe.
#include "actors/metering/growth_adviser.hpp"
#include "actors/metering/limits_source.hpp"
#include "actors/metering/operation_log.hpp"
#include "actors/metering/quota_ledgers.hpp"
#include "actors/metering/slow_searches.hpp"
#include "actors/metering/tenant_metrics.hpp"
#include "actors/metering/usage_meter.hpp"
#include "actors/tenancy/standing_book.hpp"

namespace waggle {
class account_board;
}

namespace waggle::rest {

struct tenant_services {
  limits_source& limits;
  account_board& accounts;
  usage_meter& meter;
  quota_ledgers& ledgers;
  tenant_metrics& metrics;
  const standing_book& standings;
  growth_adviser* adviser;    ///< none without hub.use_check_quota
  operation_log* operations;  ///< none without hub.logs.enabled
  slow_searches slow = {};
};

}  // namespace waggle::rest
