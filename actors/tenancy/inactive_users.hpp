#pragma once
// Users whom HiveHub has called inactive, as records of the node: they stay out while it is silent, after a restart and on every other
// node, too (contract hub.md §5). Owned by the node; any thread.
#include <mutex>
#include <optional>
#include <set>

#include "actors/client/node_records.hpp"
#include "actors/protocol/hub_api.hpp"
#include "actors/runtime/task_group.hpp"

namespace waggle {

class inactive_users final : public status_memory {
 public:
  /// Changes from the log; also before `open`.
  void take(const std::vector<record_change>& changes);
  /// Reads the records. Blocking: before anybody is let in. Both outlive the workers.
  result<void> open(runtime& rt, node_records& records);

  bool is_inactive(const tenant_id& user) const override;
  /// Written in the background; if that fails, when HiveHub says it again.
  void note(const tenant_id& user, bool active) override;

 private:
  std::optional<task_group> tasks_;
  node_records* records_ = nullptr;
  mutable std::mutex lock_;
  std::set<tenant_id> users_;
};

}  // namespace waggle
