#include "actors/metering/plan_registry.hpp"

#include <cstddef>
#include <utility>

#include "actors/client/node_records.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

void plan_registry::take(const std::vector<record_change>& changes) {
  for (const auto& change : changes) {
    tenant_id tenant;
    if (change.space != plan_records_space || !parse_uuid(change.key, tenant.bytes)) continue;
    const std::scoped_lock guard(lock_);
    auto& known = entries_[tenant];
    known.stored.reset();
    if (!change.value) continue;
    const auto record = decode_plan_record(*change.value);
    if (!record) {
      log_event(log_level::error, "quota", "A tenant's stored plan is unreadable; HiveHub's next answer replaces it",
                {{"tenant", change.key}});
      continue;
    }
    known.stored = *record;
    if (!known.storing) update(known, *record);
  }
}

result<void> plan_registry::open(runtime& rt, node_records& records) {
  tasks_.emplace(rt, "plans");
  records_ = &records;
  const auto list = records.read(plan_records_space);
  if (!list) return list.error();
  take(*list);
  return {};
}

void plan_registry::configure(std::set<std::string, std::less<>> names) {
  const std::scoped_lock guard(lock_);
  configured_ = std::move(names);
  logged_.clear();
}

void plan_registry::note_plan(const tenant_id& user, std::string_view name) {
  constexpr std::size_t logged_max = 100;
  const std::scoped_lock guard(lock_);
  const bool unknown = !name.empty() && !configured_.empty() && !configured_.contains(name);
  if (unknown && logged_.size() < logged_max && logged_.emplace(name).second)
    log_event(log_level::warn, "quota", "HiveHub names a plan that is not configured; its tenants get the defaults",
              {{"plan", name}, {"tenant", to_string(user)}});
  auto& known = entries_[user];
  update(known, {std::string(name), known.newest.set_by_hub});
  store_if_changed(user, known);
}

void plan_registry::note_limits(const tenant_id& user, const hub_quota& said) {
  const std::scoped_lock guard(lock_);
  auto& known = entries_[user];
  if (configured_.empty() && !known.stored) return;
  known.newest.set_by_hub = quotas_set_in(said);
  store_if_changed(user, known);
}

bool plan_registry::has_plans() const {
  const std::scoped_lock guard(lock_);
  return !configured_.empty();
}

void plan_registry::forget(const tenant_id& tenant) {
  const std::scoped_lock guard(lock_);
  // `newest` stays: a tenant that returns at once is served from HiveHub's cached answers, which name no plan again.
  const auto known = entries_.find(tenant);
  if (tasks_ && known != entries_.end() && known->second.stored) tasks_->spawn(erase(tenant));
}

plan_record plan_registry::find(const tenant_id& tenant) const {
  const std::scoped_lock guard(lock_);
  const auto known = entries_.find(tenant);
  return known == entries_.end() ? plan_record() : known->second.newest;
}

void plan_registry::update(entry& known, plan_record newest) {
  const bool changed = known.newest.plan != newest.plan;
  known.newest = std::move(newest);
  if (changed) ++changes_;
}

void plan_registry::store_if_changed(const tenant_id& tenant, entry& known) {
  if (known.storing || known.stored == known.newest || (configured_.empty() && !known.stored)) return;
  known.storing = true;
  tasks_->spawn(store(tenant, known.newest));
}

task_group::task plan_registry::store(tenant_id tenant, plan_record record) {
  std::vector<operation> change;
  change.emplace_back(
      put_record_op{std::string(plan_records_space), to_string(tenant), encode_plan_record(record), std::nullopt});
  static_cast<void>(co_await records_->write(std::move(change), false));
  const std::scoped_lock guard(lock_);
  auto& known = entries_[tenant];
  known.storing = false;
  if (known.newest != record) store_if_changed(tenant, known);
}

task_group::task plan_registry::erase(tenant_id tenant) {
  std::vector<operation> change;
  change.emplace_back(erase_record_op{std::string(plan_records_space), to_string(tenant)});
  static_cast<void>(co_await records_->write(std::move(change), false));
}

}  // namespace waggle
