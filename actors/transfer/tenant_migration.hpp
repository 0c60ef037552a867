#pragma once
// The collections of the implicit tenant become those of tenants, after a standalone node was switched to cluster mode (contract
// tenancy.md §8). Coroutines; any worker's. One per node.
//
//   plan ─▶ planned ─▶ execute ─▶ executed ─▶ finish ─▶ finished: the sources are gone
//                         ▲           ├─▶ execute again, for what has failed
//                         └───────────┘└─▶ rollback ─▶ rolled_back: the copies are gone
//
// The sources are not touched before `finish`: they are the backup. There is one plan; the next one takes its place. What it says is
// in node records, so a job that was interrupted goes on with the next start.
#include <map>

#include "actors/client/node_records.hpp"
#include "actors/client/tenant_grants.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/jobs/job_runner.hpp"
#include "actors/tenancy/standing_book.hpp"
#include "actors/transfer/collection_copier.hpp"

namespace waggle {

class tenant_migration {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  struct wish {
    tenant_id default_owner;
    std::map<std::string, tenant_id> owners;  ///< by name, of those that don't go to `default_owner`
    bool dry_run = false;                     ///< nothing is written down
  };
  struct overview {
    std::vector<stored_collection> collections;  ///< of nobody
    std::optional<migration_plan> plan;
  };
  tenant_migration(node_services& node, ledger& book, node_records& records, limits_source& limits, const standing_book& standings,
                   job_supervisor& jobs, const tenant_grants& grants)
      : node_(node), book_(book), records_(records), limits_(limits), standings_(standings), jobs_(jobs), grants_(grants) {}

  reply<overview> scan();
  /// Who gets what, and what would be refused as things are now. CONFLICT while a plan is neither finished nor rolled back.
  reply<migration_plan> plan(wish what);
  /// ROUTE_NOT_FOUND.
  reply<migration_plan> find(std::string id);
  /// These three answer when the job is done, or with how far it got by the deadline; it goes on. Asking again while it goes on, or
  /// after it, does no harm. CONFLICT where the picture above has no such arrow.
  reply<migration_plan> execute(std::string id, int deadline_ms);
  reply<migration_plan> rollback(std::string id, int deadline_ms);
  reply<migration_plan> finish(std::string id, int deadline_ms);

  /// A tenant's collection becomes another's, and its summary is the new one's. CONFLICT while a migration is at work, or when the collection
  /// was written to meanwhile; DEADLINE_EXCEEDED: it goes on.
  reply<collection_summary> hand_over(collection_move move, int deadline_ms);

  /// Before `start`.
  void archive_snapshots_in(snapshot_archive& archive) { archive_ = &archive; }
  /// Goes on with what was interrupted.
  void start();

 private:
  struct kept {
    migration_plan plan;
    std::uint64_t version = 0;  ///< of the plan's own record
  };
  reply<std::optional<kept>> load();
  reply<std::vector<collection_move>> moves_for(const wish& what);
  reply<migration_plan> begin(std::string id, migration_phase phase, int deadline_ms);
  reply<void> change_owner(durable_job& attempt, collection_move move);
  reply<void> run(durable_job& attempt);
  reply<void> work_on(durable_job& attempt, kept job);
  reply<void> work_on_one(durable_job& attempt, tenant_context from, const migration_plan& plan, collection_move& move);
  reply<void> give(durable_job& attempt, tenant_context from, const std::string& plan, collection_move& move);
  reply<void> take_back(durable_job& attempt, tenant_context from, const std::string& plan, collection_move& move);
  /// The capability of a tenant that this node can copy to.
  reply<tenant_context> grant_target(tenant_id owner);
  reply<void> write_down(collection_move move);
  reply<void> write_down(const migration_plan& plan, std::uint64_t version);

  node_services& node_;
  ledger& book_;
  node_records& records_;
  limits_source& limits_;
  const standing_book& standings_;
  job_supervisor& jobs_;
  const tenant_grants& grants_;
  snapshot_archive* archive_ = nullptr;
};

}  // namespace waggle
