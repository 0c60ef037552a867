// Routes and memory of slow searches (contract rest.md §3).
#include "actors/metering/slow_searches.hpp"

#include <algorithm>

#include "base/clock.hpp"
#include "base/text_out.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/tenant_services.hpp"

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

answer slow_queries(handler_context& c) {
  const auto [rule, entries] = c.tenants.slow.of(c.scope.who().tenant());
  std::string out;
  json_writer w(out);
  w.begin_object().key("entries").begin_array();
  for (const auto& e : entries) {
    if (!c.scope.may_use(e.collection)) continue;
    w.begin_object().member("timestamp", format_rfc3339(e.unix_ms)).member("collection", e.collection).member("k", e.k)
        .member("duration_ms", static_cast<double>(e.took_us) / 1000).end_object();
  }
  w.end_array().member("threshold_ms", rule.threshold_ms).member("capacity", rule.capacity).end_object();
  co_return json_response(std::move(out));
}

answer set_slow_queries(handler_context& c) {
  constexpr std::uint64_t threshold_ms_max = 3'600'000;
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto& tenant = c.scope.who().tenant();
  auto rule = c.tenants.slow.of(tenant).first;
  decoder d(body->root());
  rule.threshold_ms = static_cast<std::int64_t>(d.integer({"threshold_ms"}, static_cast<std::uint64_t>(rule.threshold_ms), 0, threshold_ms_max, false));
  rule.capacity = d.integer({"capacity"}, rule.capacity, 1, slow_searches::capacity_max, false);
  if (d.failed()) co_return d.fault();
  c.tenants.slow.set(tenant, rule);
  std::string out;
  json_writer(out).begin_object().member("threshold_ms", rule.threshold_ms).member("capacity", rule.capacity).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
