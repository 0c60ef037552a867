#pragma once
// Idle tenants in a bucket (ADR 0123): what the node, its requests and its operators call. One per node; any thread.
#include <memory>

#include "actors/client/offload_access.hpp"
#include "actors/offload/offload_sweeper.hpp"

namespace waggle {

class offload_service final : public offload_access {
 public:
  /// All of it outlives the service.
  struct parts {
    node_services& node;
    ledger& entries;
    database& db;
    const tenant_grants& grants;
    job_supervisor& jobs;
    metric_registry& metrics;
    object_store* bucket;       ///< null without offload.s3
    std::int64_t idle_ms;       ///< 0: only an operator offloads
    std::int64_t retention_ms;  ///< how long an object stays after its last use
    std::function<bool()> is_paused;
    std::function<std::int64_t(const tenant_id&)> erased_ms;  ///< when the tenant was last erased; 0: never
  };
  explicit offload_service(parts given);
  ~offload_service() override;
  offload_service(const offload_service&) = delete;
  offload_service& operator=(const offload_service&) = delete;

  void start();
  void stop();

  offload_reply<std::shared_ptr<const collection_reader>> open(call_context& scope, const collection_record& record,
                                                               bool views) override;
  offload_reply<void> onload(call_context& scope, const collection_record& record) override;

  /// These two return false if the work goes on after `patience`.
  offload_reply<bool> offload_tenant(tenant_id owner, wait_time patience);
  offload_reply<bool> onload_tenant(tenant_id owner, wait_time patience);
  offload_reply<std::vector<collection_tier>> tiers(tenant_id owner);
  offload_reply<void> delete_garbage(tenant_id owner) { return sweeper_.delete_garbage(owner); }

 private:
  task_group::task fetch_later(tenant_id owner, collection_id collection, object_descriptor object);

  offload_context with_;
  fetch_cache cache_;
  offloader offloads_;
  onloader onloads_;
  offload_sweeper sweeper_;
};

}  // namespace waggle
