#include "actors/data/reclaim_plan.hpp"

#include <algorithm>
#include <map>

namespace waggle {
namespace {

constexpr std::int64_t reclaim_idle_ms = 1000;
/// A collection in use stays at least this long, so that its load pays off.
constexpr std::int64_t reclaim_residence_ms = 2000;

bool is_large_candidate(const reclaim_candidate& one) { return one.bytes >= memory_budget::small_bytes; }

/// Without this, tenants that never pause would keep all others from loading.
void unload_largest_tenants(std::vector<reclaim_candidate>& kept, std::uint64_t bytes, reclaim_plan& plan) {
  std::map<tenant_id, std::uint64_t> held;
  std::uint64_t total = 0, freed = 0;
  for (const auto& one : kept) {
    held[one.owner] += one.bytes;
    total += one.bytes;
  }
  std::stable_sort(kept.begin(), kept.end(),
                   [&held](const auto& a, const auto& b) { return held[a.owner] > held[b.owner]; });
  for (const auto& one : kept) {
    if (freed >= bytes || held[one.owner] * held.size() < total) return;
    if (one.pinned || one.building || !is_large_candidate(one) || one.loaded_for_ms < reclaim_residence_ms) continue;
    plan.unload.push_back(one);
    freed += one.bytes;
  }
}

/// Where the indexes of collections in use leave too little room for writes and builds.
void move_largest_to_disk(std::vector<reclaim_candidate> kept, const memory_budget& budget, reclaim_plan& plan) {
  constexpr std::uint64_t movable_min = 4 * memory_budget::small_bytes;
  std::uint64_t leaving = 0;
  for (const auto& one : plan.unload) leaving += one.bytes;
  for (const auto& one : kept) leaving += one.pinned ? one.bytes : one.moving / 2;
  std::ranges::stable_sort(kept, std::greater<>(), &reclaim_candidate::movable);
  for (const auto& one : kept) {
    if (budget.used(memory_use::indexes) <= budget.limit() / 8 * 5 + leaving || one.movable < movable_min) return;
    // An idle one is unloaded instead, as soon as its memory is needed.
    if (one.pinned || (one.idle_ms >= reclaim_idle_ms && !one.building)) continue;
    plan.move_to_disk.push_back(one);
    leaving += one.movable / 2;
  }
}

}  // namespace

reclaim_plan plan_reclaim(const memory_budget& budget, memory_demand demand, std::vector<reclaim_candidate> loaded) {
  const auto used = budget.used(), limit = budget.limit();
  const auto wanted = std::min(limit, std::max(demand.load, demand.request));
  const auto target = std::min(budget.high_water(), limit - wanted);
  reclaim_plan plan;
  if (used <= target) return plan;
  const auto excess = used - target;

  std::stable_sort(loaded.begin(), loaded.end(), [](const auto& a, const auto& b) { return a.idle_ms > b.idle_ms; });
  std::uint64_t sealing = 0, sealable = 0, small = 0;
  const reclaim_candidate* latest = nullptr;
  for (const auto& one : loaded) {
    sealing += one.sealing;
    sealable += one.sealable;
    if (is_large_candidate(one))
      latest = &one;
    else
      small += one.bytes;
  }

  // Sealing keeps a collection loaded, but takes time. It is counted on only while nothing is being refused.
  const auto expected = wanted == 0 && used < budget.write_ceiling() ? sealing + sealable : 0;
  // Beside what cannot be reclaimed, the usual allowance for small collections would keep the largest requests out.
  const auto small_max = wanted > limit / 3 ? limit / 64 : limit / 8;
  std::uint64_t freed = 0;
  std::vector<reclaim_candidate> kept;
  for (const auto& one : loaded) {
    // A collection that exceeds the mark by itself would otherwise be loaded again for each request.
    const bool spared = is_large_candidate(one) ? &one == latest && wanted == 0 && !one.follower : small <= small_max;
    const bool shrinks = (one.building && used < limit) || (one.sealable > 0 && expected > 0);
    if (freed + expected >= excess || spared || shrinks || one.pinned || one.idle_ms < reclaim_idle_ms) {
      kept.push_back(one);
      continue;
    }
    plan.unload.push_back(one);
    if (!one.building) freed += one.bytes;
    if (!is_large_candidate(one)) small -= one.bytes;
  }

  for (auto& one : kept) {
    if (one.sealable == 0 || freed + sealing >= excess) continue;
    plan.seal.push_back(one);
    sealing += one.sealable;
    one.building = true;
  }

  const auto room = limit + freed + budget.used(memory_use::loads) + budget.used(memory_use::requests) +
                    budget.used(memory_use::responses);
  if (demand.load > 0 && used + demand.load > room) unload_largest_tenants(kept, used + demand.load - room, plan);
  move_largest_to_disk(std::move(kept), budget, plan);
  return plan;
}

}  // namespace waggle
