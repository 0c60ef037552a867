#pragma once
// What the cluster keeps about its tenants' accounts at HiveHub, as node records
// (docs/internals/formats/hub-accounts.md). They are read from the store when needed, so an idle tenant takes no
// memory. Before the upgrade from release 0.3.0 is finalized nothing is kept. One per node; any thread.
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/client/node_records.hpp"
#include "actors/protocol/hub_memory.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/tenant_map.hpp"

namespace waggle {

class hub_accounts final : public hub_memory {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  struct stored_projects {
    std::optional<hub_uuid> chosen, noted;  ///< by an operator; from the gateway or HiveHub's list
  };
  struct reconciliation {
    bool graph = false;
    std::uint64_t version = 0;
  };
  struct report_state {
    std::optional<record_claims> claims;  ///< none: no report has kept any yet
    std::optional<reconciliation> requested;
  };

  hub_accounts(runtime& rt, ledger& book, node_records& records, const clock& time);

  boost::asio::awaitable<hub_meanings> meanings() override;
  void learn(limit_scope scope) override;
  void learn(usage_meaning meaning) override;
  reply<std::vector<hub_uuid>> projects(tenant_id user) override;
  void note_project(const tenant_id& user, const hub_uuid& project) override;

  reply<stored_projects> projects_on_record(tenant_id user);
  /// None removes the operator's choice.
  reply<void> choose_project(tenant_id user, std::optional<hub_uuid> project);

  reply<report_state> state_of(tenant_id user);
  /// Writes what differs from `state`, and updates that.
  reply<void> keep_claims(tenant_id user, report_state& state, const record_claims& claims);
  /// Makes a report due that takes all of the user's figures at HiveHub for this database's.
  reply<void> request_reconciliation(tenant_id user, bool graph);
  /// Fails if another was requested meanwhile.
  reply<void> end_reconciliation(tenant_id user, reconciliation done);

  reply<lost_period> last_restore();

 private:
  reply<std::vector<record_change>> read(std::string key_prefix);
  reply<void> write(operation change);
  task_group::task store_meaning(std::string name, std::string word);
  task_group::task store_project(tenant_id user, hub_uuid project);

  runtime& rt_;
  ledger& book_;
  node_records& records_;
  const clock& time_;
  std::atomic<limit_scope> vector_limit_{limit_scope::unknown};
  std::atomic<usage_meaning> vector_usage_{usage_meaning::unknown};
  std::mutex lock_;
  tenant_map<std::vector<hub_uuid>> noted_;  ///< since `noted_since_us_`, the newest first
  std::int64_t noted_since_us_ = 0;
  const task_group tasks_;
};

}  // namespace waggle
