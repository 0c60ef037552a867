#include "actors/metering/slow_searches.hpp"

#include <algorithm>

#include "base/clock.hpp"

namespace waggle::rest {

/// Beyond so many tenants the one that has been quick for longest is forgotten.
slow_searches::log& slow_searches::open(const tenant_id& tenant) {
  if (by_tenant_.size() >= tenants_max && !by_tenant_.contains(tenant)) {
    const auto last = [](const auto& one) { return one.second.entries.empty() ? 0 : one.second.entries.back().unix_ms; };
    by_tenant_.erase(std::min_element(by_tenant_.begin(), by_tenant_.end(), [&](const auto& a, const auto& b) { return last(a) < last(b); }));
  }
  return by_tenant_[tenant];
}

void slow_searches::note(const tenant_id& tenant, std::int64_t took_us, const std::string& collection, std::size_t k) {
  if (took_us < least_us_) return;
  const std::lock_guard guard(lock_);
  const auto known = by_tenant_.find(tenant);
  const auto keeps = known == by_tenant_.end() ? rule() : known->second.keeps;
  if (took_us < 1000 * keeps.threshold_ms) return;
  auto& entries = open(tenant).entries;
  entries.push_back({system_clock().unix_ms(), collection, k, took_us});
  while (entries.size() > keeps.capacity) entries.pop_front();
}

void slow_searches::set(const tenant_id& tenant, const rule& wanted) {
  const std::lock_guard guard(lock_);
  auto& mine = open(tenant);
  mine.keeps = wanted;
  while (mine.entries.size() > wanted.capacity) mine.entries.pop_front();
  least_us_ = std::min(least_us_.load(), 1000 * wanted.threshold_ms);
}

void slow_searches::forget(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  by_tenant_.erase(tenant);
}

std::pair<slow_searches::rule, std::deque<slow_searches::entry>> slow_searches::of(const tenant_id& tenant) const {
  const std::lock_guard guard(lock_);
  const auto found = by_tenant_.find(tenant);
  if (found == by_tenant_.end()) return {};
  return {found->second.keeps, found->second.entries};
}

}  // namespace waggle::rest
