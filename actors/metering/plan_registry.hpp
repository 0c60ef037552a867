#pragma once
// The plan that HiveHub names for each tenant. While the configuration has plans it is kept in node records, so it
// holds through an outage, after a restart and on every node. Owned by the node; any thread.
#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "actors/metering/plan_record.hpp"
#include "actors/protocol/plan_memory.hpp"
#include "actors/runtime/task_group.hpp"
#include "storage/apply/record_change.hpp"

namespace waggle {

class node_records;

class plan_registry final : public plan_memory {
 public:
  /// Changes from the log; also before `open`.
  void take(const std::vector<record_change>& changes);
  /// Reads the records. Blocking: call it before HiveHub is asked. Both arguments outlive the workers.
  result<void> open(runtime& rt, node_records& records);
  /// The names of the configured plans. Any other that HiveHub names is logged, once.
  void configure(std::set<std::string, std::less<>> names);

  void note_plan(const tenant_id& user, std::string_view name) override;
  void note_limits(const tenant_id& user, const hub_quota& said) override;
  bool has_plans() const override;
  /// Erases the record of an erased tenant.
  void forget(const tenant_id& tenant);

  plan_record find(const tenant_id& tenant) const;
  /// Grows whenever a tenant's plan changes.
  std::uint64_t version() const { return changes_; }

 private:
  struct entry {
    plan_record newest;
    std::optional<plan_record> stored;
    bool storing = false;  ///< then `newest` is ahead of the log
  };

  /// Both under the lock.
  void update(entry& known, plan_record newest);
  void store_if_changed(const tenant_id& tenant, entry& known);
  /// If it fails, HiveHub's next answer tries again.
  task_group::task store(tenant_id tenant, plan_record record);
  task_group::task erase(tenant_id tenant);

  std::optional<task_group> tasks_;
  node_records* records_ = nullptr;
  std::atomic<std::uint64_t> changes_{0};
  mutable std::mutex lock_;
  std::unordered_map<tenant_id, entry> entries_;
  std::set<std::string, std::less<>> configured_, logged_;
};

}  // namespace waggle
