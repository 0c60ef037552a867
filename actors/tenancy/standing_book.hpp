#pragma once
// The standings of all tenants that have one, as the log has them: the live copy that every request is checked against. The
// group hands in each change before its writer is answered, so a suspension holds when its 200 is sent. Any thread.
#include <atomic>
#include <functional>
#include <map>
#include <shared_mutex>
#include <unordered_map>
#include <vector>

#include "actors/runtime/async_event.hpp"
#include "actors/tenancy/tenant_standing.hpp"
#include "storage/apply/record_change.hpp"

namespace waggle {

class standing_book final : public override_source {
 public:
  struct entry {
    tenant_standing standing;
    std::uint64_t version = 0;  ///< of the record; 0: there is none
    std::uint64_t changed = 0;  ///< log index of its last change, which may have erased it
  };

  /// Changes from the log, or what was read at start; each twice does no harm. Records of other spaces are ignored.
  void take(const std::vector<record_change>& changes);
  entry find(const tenant_id& tenant) const;
  /// Cheap: every request asks.
  tenant_state state_of(const tenant_id& tenant) const;
  /// The limits an operator has set, unless they have expired.
  std::optional<limits_override> limits_of(const tenant_id& tenant, std::int64_t now_unix_ms) const override;
  std::uint64_t version() const override { return changes_; }
  /// Those for which `wanted` holds.
  std::vector<tenant_id> select(const std::function<bool(const tenant_standing&)>& wanted) const;
  /// One at most, unless a cluster backup was restored beside a tenant of that name.
  std::vector<tenant_id> named(std::string_view name) const;
  /// 0 if there is no such record. The names that were written with it have been taken in.
  std::uint64_t name_lock_version(const std::string& lock) const;

  mutable async_event changed;  ///< notified after each change

 private:
  mutable std::shared_mutex mutex_;
  std::unordered_map<tenant_id, entry> entries_;
  std::multimap<std::string, tenant_id, std::less<>> names_;
  std::map<std::string, std::uint64_t> name_locks_;
  std::atomic<std::uint64_t> changes_{0};  ///< most nodes have none
};

}  // namespace waggle
