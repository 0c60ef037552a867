#include "actors/replication/work_charges.hpp"

#include <map>
#include <mutex>

#include "actors/runtime/runtime.hpp"
#include "storage/apply/annex.hpp"
#include "storage/kv/background_cpu.hpp"

namespace waggle {
namespace {
using work_parts = std::map<tenant_id, double>;

void charge_parts(runtime& rt, const work_parts& parts, std::int64_t ns) {
  double all = 0;
  for (const auto& [owner, part] : parts) all += part;
  if (all == 0) return rt.internal_scheduler().charge_work({}, ns, false);
  for (const auto& [owner, part] : parts)
    rt.internal_scheduler().charge_work(owner, static_cast<std::int64_t>(static_cast<double>(ns) * part / all), false);
}
}  // namespace

void charge_owners(runtime& rt, const work_shares& owners, std::int64_t ns) {
  work_parts parts;
  for (const auto& [owner, part] : owners) parts[owner] += static_cast<double>(part);
  charge_parts(rt, parts, ns);
  // A follower has no requests to tell it that it has several tenants.
  for (const auto& [owner, part] : parts)
    if (!is_annex(owner)) rt.activity().note(owner, system_clock().steady_us());
}

void charge_store_upkeep(runtime& rt, const work_shares& written) {
  // Of the process, as the measurement is. A write's weight halves with about each second of upkeep.
  static std::mutex lock;
  static work_parts recent;
  constexpr double half_life_ns = 1e9;
  const std::lock_guard hold(lock);
  if (const auto ns = take_store_cpu_ns(); ns > 0) {
    charge_parts(rt, recent, ns);
    for (auto& [owner, part] : recent) part /= 1 + (static_cast<double>(ns) / half_life_ns);
    std::erase_if(recent, [](const auto& one) { return one.second < 1024; });  // less than one key
  }
  for (const auto& [owner, part] : written) recent[owner] += static_cast<double>(part);
}

}  // namespace waggle
