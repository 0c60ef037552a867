#include "actors/runtime/handler_history.hpp"

#include <algorithm>

#include "actors/runtime/types.hpp"

namespace waggle {
namespace {
constexpr std::int64_t burst_us = 8'000, slow_request_us = 10'000, long_turn_us = 500;
/// Long work is remembered for this many times its duration, which bounds how often it can surprise a worker.
constexpr std::int64_t rarity = 1000;
constexpr std::int64_t memory_us = 60'000'000;
}  // namespace

handler_place handler_history::place(std::size_t slot, std::int64_t now_us) const {
  if (slots_[slot].long_until_us > now_us) return handler_place::pool;
  if (bypass_.allows(slot, now_us)) return handler_place::session;
  return slots_[slot].busy_until_us > now_us + burst_us ? handler_place::run_queue : handler_place::session;
}

void handler_history::record_request(const tenant_id& tenant, std::size_t slot, std::int64_t elapsed_us,
                                     std::int64_t now_us) {
  auto& until = slots_[slot].busy_until_us;
  if (elapsed_us >= 2 * slow_request_us) bypass_.revoke(slot);
  if (!has_neighbours(tenant, now_us)) {
    // Nobody is delayed yet, so only a run of slow requests is worth queueing.
    if (elapsed_us >= slow_request_us) until = now_us + std::min(4 * elapsed_us, memory_us);
    return;
  }
  // Probes and scrapes have no tenant. Only their rate counts, so that a slow one does not put the next in a queue.
  const auto cost_us = std::max(tenant.is_nil() ? std::min(elapsed_us, long_turn_us) : elapsed_us, request_io_us);
  const auto added_us = cost_us * (cost_us >= slow_request_us ? rarity : 4);
  until = std::min(std::max(until.load(), now_us) + added_us, now_us + memory_us);
}

void handler_history::record_turn(std::size_t slot, std::int64_t cpu_us, std::int64_t now_us) {
  if (cpu_us < long_turn_us) {
    // A lone tenant is queued only to be measured. Its slow requests have waited, as writes do, and not computed.
    if (!is_shared(now_us)) slots_[slot].busy_until_us = 0;
    return;
  }
  auto& until = slots_[slot].long_until_us;
  until = std::max(until.load(), now_us + std::min(cpu_us * rarity, memory_us));
}

/// It rarely writes, because all workers read these values.
bool handler_history::has_neighbours(const tenant_id& tenant, std::int64_t now_us) {
  if (tenant.is_nil()) return has_tenants();
  const auto hash = std::hash<tenant_id>()(tenant);
  if (shared_until_us_ < now_us + memory_us / 2 && last_tenant_ != hash && last_tenant_.exchange(hash) != 0)
    shared_until_us_ = now_us + memory_us;
  return is_shared(now_us);
}

}  // namespace waggle
