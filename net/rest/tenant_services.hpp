#pragma once
// What the front end knows of tenants beside their data: limits, accounts, usage. Made by the node; members are thread-safe.
#include "actors/client/tenant_roll.hpp"
#include "actors/metering/growth_adviser.hpp"
#include "actors/metering/limits_source.hpp"
#include "actors/metering/operation_log.hpp"
#include "actors/metering/slow_searches.hpp"
#include "actors/metering/tenant_metrics.hpp"
#include "actors/metering/usage_meter.hpp"
#include "actors/metering/usage_writer.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/tenancy/hub_events.hpp"
#include "actors/transfer/tenant_migration.hpp"
#include "net/rest/tenant_gates.hpp"

namespace waggle {
class authenticator;
class backup_keeper;
class cluster_keeper;
class tenant_copies;
}

namespace waggle::rest {

struct tenant_services {
  limits_source& limits;
  account_board& accounts;
  usage_meter& meter;
  usage_writer& writer;
  tenant_roll& roll;
  tenant_metrics& metrics;
  tenant_keeper& keeper;
  hub_events* events;  ///< none without HiveHub
  tenant_migration& migration;
  growth_adviser* adviser;    ///< none without hub.use_check_quota
  operation_log* operations;  ///< none without hub.logs.enabled
  tenant_gates gates = {};
  tenant_gates streams = {};    ///< answers that are sent while they are made
  tenant_gates listeners = {};  ///< those of them that only wait for news
  slow_searches slow = {};
  backup_keeper* backups = nullptr;  ///< none without backup.enabled
  tenant_copies* copies = nullptr;   ///< in cluster mode
  cluster_keeper* cluster_backups = nullptr;  ///< none without backup.enabled
};

struct handler_context;
/// INVALID_USER_ID for what is no tenant's: also for the implicit tenant's.
result<tenant_id> read_tenant_id(std::string_view text);
/// "active", "hibernated", "suspended", "quarantined", "deleting", "deleted": what keeps a tenant out wins over what it does.
std::string_view state_name(const tenant_keeper& keeper, authenticator& door, const tenant_id& tenant, bool awake,
                            std::uint64_t collections);
boost::asio::awaitable<std::string_view> state_of_tenant(handler_context& c, tenant_id tenant);
// net/backups:
boost::asio::awaitable<result<std::size_t>> count_backups(handler_context& c, tenant_id tenant);

}  // namespace waggle::rest
