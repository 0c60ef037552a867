#pragma once
// What operators do with all that a tenant has (contract tenancy.md §8, `migrate`). Coroutines; any worker's. One per node.
// The node that leads the tenant does all of it.
//
//   request ─▶ plan: names taken? room? ─▶ job on record ─▶ one collection after the other (collection_copier) ─▶ outcome on record ─▶ answer
//
// A job outlives the request and the node: whoever leads the tenant goes on with it, and the same request waits for it again.
#include <functional>

#include "actors/client/node_records.hpp"
#include "actors/client/tenant_grants.hpp"
#include "actors/jobs/job_runner.hpp"
#include "actors/tenancy/ended_points.hpp"
#include "actors/tenancy/standing_book.hpp"
#include "actors/transfer/collection_copier.hpp"
#include "metrics/metrics.hpp"
#include "storage/backup/copy_job.hpp"
#include "storage/backup/export_folder.hpp"

namespace waggle {

class tenant_copies {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// All of it outlives this.
  struct parts {
    node_services& node;
    ledger& book;
    node_records& records;
    limits_source& limits;
    const standing_book& standings;
    ended_points& ending;
    metric_registry& metrics;
    std::filesystem::path exports;               ///< directory of all exports on this node
    std::function<void(const copy_job&)> ended;  ///< told of each job on the node that ended it; after a crash perhaps twice
    job_supervisor& jobs;
    const tenant_grants& grants;
  };
  explicit tenant_copies(parts with);

  /// What would become of each collection as things are now. QUOTA_EXCEEDED when the target has no room for all that it would get; CONFLICT
  /// when this node can't reach both tenants' data, or there is an export of that name.
  reply<copy_job> plan(tenant_id from, copy_wish wish);
  /// The outcome. DEADLINE_EXCEEDED: it goes on, and the same wish waits for it again. CONFLICT: another job of this tenant is at work.
  reply<copy_job> run(tenant_id from, copy_wish wish, int deadline_ms);

  /// Where an export's files are.
  std::filesystem::path directory_of(const copy_job& job) const { return export_folder(with_.exports, job).path(); }

  /// Before `start`.
  void archive_snapshots_in(snapshot_archive& archive) { archive_ = &archive; }
  void start();

 private:
  reply<std::optional<copy_job>> load(tenant_id from);
  reply<copy_job> begin(tenant_id from, const copy_wish& wish);
  reply<void> write_down(const copy_job& job, bool moves);
  reply<void> write_moves(const copy_job& job);
  reply<void> forget(const copy_job& job);
  /// Its output is the `copy_job` as it is recorded at the end.
  reply<void> run_job(durable_job& attempt);
  reply<copy_job> run_to_the_end(durable_job& attempt);
  /// Why it has to end now.
  result<void> may_go_on(const durable_job& attempt, const copy_job& job) const;
  reply<void> finish(copy_job& job);
  reply<void> copy_all(durable_job& attempt, tenant_context from, copy_job& job);
  reply<void> copy_one(durable_job& attempt, collection_copier& copier, const copy_job& job, const tenant_view& view, collection_move& move);
  reply<void> export_all(durable_job& attempt, tenant_context from, copy_job& job);
  reply<void> write_files(durable_job& attempt, tenant_context from, copy_job& job, export_folder& folder);
  reply<void> fill_folder(durable_job& attempt, const copy_job& job, const tenant_view& view, const std::vector<const viewed_collection*>& what,
                          export_folder& folder);
  reply<void> write_to_the_end(durable_job& attempt, const copy_job& job, export_folder& folder);
  boost::asio::awaitable<std::vector<tenant_id>> look_after_jobs();

  const parts with_;
  metric_family& ended_;
  tenant_entries entries_;
  const job_body body_ = [this](durable_job& attempt) { return run_job(attempt); };
  snapshot_archive* archive_ = nullptr;
};

/// Code and sentence, for people.
std::string text_of(const failure& why);

}  // namespace waggle
