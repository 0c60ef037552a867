#include "storage/kv/damage_registry.hpp"

#include <chrono>
#include <utility>

namespace waggle {

std::string_view to_string(damage_kind kind) {
  switch (kind) {
    case damage_kind::corrupt_file: return "corrupt_file";
    case damage_kind::lost_vectors: return "lost_vectors";
    case damage_kind::quarantined: return "quarantined";
    case damage_kind::store: return "store";
  }
  return "";
}

bool damage_registry::report(damage_report found) {
  if (found.since_ms == 0)
    found.since_ms = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
  key at{found.kind, found.tenant, found.collection, found.file};
  const std::lock_guard lock(mutex_);
  const bool is_new = reports_.try_emplace(std::move(at), std::move(found)).second;
  if (is_new) ++found_total_;
  return is_new;
}

void damage_registry::note_repaired() {
  const std::lock_guard lock(mutex_);
  ++found_total_;
}

void damage_registry::clear(damage_kind kind, const tenant_id& tenant, std::optional<collection_id> collection) {
  clear_if([&](const damage_report& one) {
    return one.kind == kind && one.tenant == tenant && one.collection == collection;
  });
}

void damage_registry::clear_file(damage_kind kind, std::string_view file) {
  clear_if([&](const damage_report& one) { return one.kind == kind && one.file == file; });
}

void damage_registry::clear_if(function_ref<bool(const damage_report&)> is_over) {
  const std::lock_guard lock(mutex_);
  std::erase_if(reports_, [&](const auto& one) { return is_over(one.second); });
}

bool damage_registry::empty() const {
  const std::lock_guard lock(mutex_);
  return reports_.empty();
}

bool damage_registry::has(damage_kind kind, const tenant_id& tenant, std::optional<collection_id> collection) const {
  const std::lock_guard lock(mutex_);
  const auto it = reports_.lower_bound({kind, tenant, collection, std::string()});
  return it != reports_.end() && it->second.kind == kind && it->second.tenant == tenant &&
         it->second.collection == collection;
}

std::vector<damage_report> damage_registry::list() const {
  const std::lock_guard lock(mutex_);
  std::vector<damage_report> all;
  all.reserve(reports_.size());
  for (const auto& one : reports_) all.push_back(one.second);
  return all;
}

std::uint64_t damage_registry::found_total() const {
  const std::lock_guard lock(mutex_);
  return found_total_;
}

}  // namespace waggle
