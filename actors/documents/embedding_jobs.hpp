#pragma once
// Runs a job for each tenant that this node leads and that has chunks waiting for a model (ADR 0113). The chunks are
// the job's only record. Owned by the node; any thread.
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/jobs/job_runner.hpp"
#include "storage/apply/fwd.hpp"

namespace waggle {

class database;
class group_set;
class tenant_context;
class tenant_grants;
struct node_services;

class embedding_jobs {
 public:
  struct parts {
    node_services& node;
    const group_set& groups;
    database& db;
    const tenant_grants& grants;
    job_supervisor& jobs;
    std::function<bool(const tenant_id&)> may_embed;  ///< not while it is suspended, erased or restored
  };
  explicit embedding_jobs(parts with) : with_(std::move(with)) {}

  void start();
  /// The tenant has a backlog.
  void wake(const tenant_id& tenant);
  /// Why the collection's last round on this node has failed; "" if it has not.
  std::string stall_of(const tenant_id& tenant, collection_id collection) const;

  /// Of all collections that this node embeds, as of their last rounds.
  std::uint64_t waiting_chunks() const;
  /// The longest time for which one of them has failed in every round; 0 if none does.
  double stalled_seconds() const;

 private:
  struct backlog_status {
    std::uint64_t chunks = 0;
    std::string stall;  ///< "" unless the last round has failed
    std::int64_t stalled_since_us = 0;
  };
  using tenants = std::vector<tenant_id>;
  /// Those with work that no job has been started for.
  boost::asio::awaitable<tenants> scan();
  /// Those that have changed since they were last looked at. Blocking, as the next two.
  result<tenants> find_changed();
  result<void> refresh_candidates();
  /// Its collections that may have a backlog. For a distributed one only its shards know.
  result<std::vector<collection_record>> find_backlogs(const tenant_context& who) const;
  boost::asio::awaitable<result<void>> run(durable_job& job);
  /// False if it has left work.
  boost::asio::awaitable<bool> work_off(durable_job& job);
  bool may_work(const tenant_id& tenant) const;
  void look_again(const tenant_id& tenant);
  void note_round(const tenant_id& tenant, collection_id collection, std::uint64_t chunks, const failure* why);
  /// Those that are not among `backlogs` wait for nothing any more.
  void forget_others(const tenant_id& tenant, const std::vector<collection_record>& backlogs);

  const parts with_;
  mutable std::mutex lock_;
  /// Tenants that may have staged chunks, with a sum of their usage when they were last looked at.
  std::map<tenant_id, std::optional<std::uint64_t>> candidates_;
  std::map<tenant_id, std::map<collection_id, backlog_status>> statuses_;
  // Only the scan uses these.
  std::uint64_t news_ = 0;
  std::optional<std::int64_t> refreshed_us_;
};

}  // namespace waggle
