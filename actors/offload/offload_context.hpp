#pragma once
// What the parts of the offload service share. All of it outlives them; any thread.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <string>

#include "actors/client/ledger.hpp"
#include "actors/client/tenant_grants.hpp"
#include "actors/jobs/job_runner.hpp"
#include "actors/protocol/object_store.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/task_group.hpp"
#include "metrics/metrics.hpp"
#include "storage/apply/tier_record.hpp"

namespace waggle {

template <class T>
using offload_reply = boost::asio::awaitable<result<T>>;

class offload_context {
 public:
  offload_context(node_services& services, ledger& log, const tenant_grants& granted, job_supervisor& runners,
                  object_store* store, metric_registry& metrics);

  /// NOT_READY without `offload.s3`.
  result<object_store*> bucket() const;
  std::string object_name(const tenant_id& owner, const object_id& id) const;
  bool leads(const tenant_id& owner) const { return entries_.groups().leads(owner); }
  /// Durable and applied. A failure other than a refusal says nothing about whether it happened.
  offload_reply<void> enter(tenant_id owner, offload_op op);
  offload_reply<void> enter(tenant_id owner, offload_op::step what, object_id object);
  offload_reply<tier_record> tier_of(tenant_id owner, collection_id collection);
  /// Counts an offload, fetch, onload, lease or delete, and logs its failure.
  void note(std::string_view operation, const tenant_id& owner, const result<void>& outcome) const;

  node_services& node;
  const tenant_grants& grants;
  job_supervisor& jobs;
  const task_group tasks;
  std::atomic<bool> stopping = false;

 private:
  ledger& entries_;
  object_store* const bucket_;
  metric_family& operations_;
};

}  // namespace waggle
