#include "actors/tenancy/standing_book.hpp"

#include <algorithm>
#include <mutex>

#include "base/log.hpp"

namespace waggle {

void standing_book::take(const std::vector<record_change>& changes) {
  for (const auto& change : changes) {
    tenant_id tenant;
    if (change.space != standings_space || !parse_uuid(change.key, tenant.bytes)) continue;
    const auto read = change.value ? decode_standing(*change.value) : result<tenant_standing>(tenant_standing{});
    if (!read) {
      log_event(log_level::error, "tenants", "a tenant's status record can't be read", {{"tenant", change.key}});
      continue;
    }
    const std::lock_guard guard(mutex_);
    auto& known = entries_[tenant];
    if (known.changed > change.version) continue;
    if (known.standing.name != read->name) {
      const auto [first, last] = names_.equal_range(known.standing.name);
      if (const auto old = std::find_if(first, last, [&tenant](const auto& one) { return one.second == tenant; }); old != last) names_.erase(old);
      if (!read->name.empty()) names_.emplace(read->name, tenant);
    }
    known = {*read, change.value ? change.version : 0, change.version};
    ++changes_;
  }
  for (const auto& change : changes) {
    if (change.space != name_locks_space) continue;
    const std::lock_guard guard(mutex_);
    auto& version = name_locks_[change.key];
    version = std::max(version, change.version);
  }
  changed.notify();
}

std::vector<tenant_id> standing_book::named(std::string_view name) const {
  std::vector<tenant_id> list;
  const std::shared_lock guard(mutex_);
  for (auto [one, last] = names_.equal_range(name); one != last; ++one) list.push_back(one->second);
  return list;
}

std::uint64_t standing_book::name_lock_version(const std::string& lock) const {
  const std::shared_lock guard(mutex_);
  const auto it = name_locks_.find(lock);
  return it == name_locks_.end() ? 0 : it->second;
}

standing_book::entry standing_book::find(const tenant_id& tenant) const {
  const std::shared_lock guard(mutex_);
  const auto it = entries_.find(tenant);
  return it == entries_.end() ? entry{} : it->second;
}

tenant_state standing_book::state_of(const tenant_id& tenant) const {
  if (changes_ == 0) return tenant_state::active;
  const std::shared_lock guard(mutex_);
  const auto it = entries_.find(tenant);
  return it == entries_.end() ? tenant_state::active : it->second.standing.state;
}

std::optional<limits_override> standing_book::limits_of(const tenant_id& tenant, std::int64_t now_unix_ms) const {
  if (changes_ == 0) return std::nullopt;
  const std::shared_lock guard(mutex_);
  const auto it = entries_.find(tenant);
  if (it == entries_.end() || !it->second.standing.limits) return std::nullopt;
  const auto& limits = *it->second.standing.limits;
  return limits.expires_ms > 0 && limits.expires_ms <= now_unix_ms ? std::nullopt : std::optional(limits);
}

std::vector<tenant_id> standing_book::select(const std::function<bool(const tenant_standing&)>& wanted) const {
  std::vector<tenant_id> list;
  const std::shared_lock guard(mutex_);
  for (const auto& [tenant, known] : entries_)
    if (wanted(known.standing)) list.push_back(tenant);
  return list;
}

}  // namespace waggle
