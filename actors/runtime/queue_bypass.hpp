#pragma once
// Lets busy handlers skip their tenant's queue while all of them together are too light to delay anybody (ADR 0068).
// In each period, a slot's first requests are queued and measured; then it claims its backlog from the node's budget.
// Pure; owned by `handler_history`; any thread. Times are microseconds of the steady clock.
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <vector>

namespace waggle {

class queue_bypass {
 public:
  /// What a queued request has cost.
  struct sample {
    std::int64_t handler_us = 0;  ///< CPU time of its own turns
    std::int64_t tenant_us = 0;   ///< CPU time of all its tenant's actors and jobs meanwhile
    bool used_disk = false;
  };

  explicit queue_bypass(std::size_t slots) : slots_(slots) {}

  bool allows(std::size_t slot, std::int64_t now_us) const { return slots_[slot].allowed_until_us > now_us; }
  /// Until the next period.
  void revoke(std::size_t slot) { slots_[slot].allowed_until_us = 0; }

  /// Call these two around every queued request.
  void begin(std::size_t slot) { ++slots_[slot].in_progress; }
  void end(std::size_t slot, const sample& cost, std::int64_t now_us);

 private:
  struct probe {
    std::int64_t period = 0, samples = 0, concurrency = 0;
    sample sum;
  };
  struct slot_state {
    std::atomic<std::int64_t> allowed_until_us, in_progress;
    probe measured;  ///< under `lock_`
  };
  std::vector<slot_state> slots_;
  std::mutex lock_;
  std::int64_t period_ = 0, claimed_us_ = 0;
};

}  // namespace waggle
