#include "base/memory_budget.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace waggle {

std::uint64_t memory_budget::retained() const {
  return used(memory_use::unsealed) + used(memory_use::indexes) + used(memory_use::builds) +
         std::min(used(memory_use::store) + used(memory_use::raft_log), limit_ / 4);
}

std::uint64_t memory_budget::used() const {
  return retained() + used(memory_use::loads) + used(memory_use::requests) + used(memory_use::responses) +
         used(memory_use::other);
}

write_admission memory_budget::admit_write(std::uint64_t bytes, std::uint64_t unsealed, std::uint64_t indexes) const {
  // Requests in flight are left out: a write that waited for them would wait for itself.
  const auto held = retained();
  if (held >= limit_ && bytes + unsealed + indexes >= small_bytes) return write_admission::refuse;
  const auto ceiling = write_ceiling();
  if (held >= ceiling) return bytes + unsealed >= small_bytes ? write_admission::refuse : write_admission::admit;
  // The allowance shrinks with the free room, so the largest backlog is slowed first and leaves room for the others.
  return unsealed >= std::max(small_bytes, (ceiling - held) / 2) ? write_admission::delay : write_admission::admit;
}

failure memory_budget::refuse(std::string_view what) {
  ++refusals;
  const auto mib = std::to_string(limit_ >> 20);
  failure why(ec::queue_full,
              "The node's memory budget of " + mib + " MiB (tenancy.memory_budget_mb) has no room for " +
                  std::string(what) + "; retry later",
              "{\"memory_budget_mb\":" + mib + "}");
  why.retry_after_seconds = 1;
  return why;
}

memory_charge::memory_charge(memory_charge&& other) noexcept
    : budget_(other.budget_), use_(other.use_), bytes_(std::exchange(other.bytes_, 0)) {}

memory_charge& memory_charge::operator=(memory_charge&& other) noexcept {
  if (this == &other) return *this;
  resize(0);
  budget_ = other.budget_;
  use_ = other.use_;
  bytes_ = std::exchange(other.bytes_, 0);
  return *this;
}

void memory_charge::resize(std::uint64_t bytes) {
  // Unsigned arithmetic wraps, so this also subtracts.
  if (budget_ && bytes != bytes_) budget_->used_[static_cast<std::size_t>(use_)] += bytes - bytes_;
  bytes_ = bytes;
}

bool memory_charge::try_resize(std::uint64_t bytes) {
  const auto before = bytes_;
  // Counted before the check, so that two threads cannot both take the last room.
  resize(bytes);
  if (!budget_ || bytes <= before || bytes < memory_budget::small_bytes) return true;
  const auto needed = std::min(bytes, budget_->limit() / 3 * 2);
  // What no seal or unload frees counts for less than a third, or it could keep an idle node refusing for ever.
  const auto stored = budget_->used(memory_use::store) + budget_->used(memory_use::raft_log);
  auto counted =
      std::min(std::min(stored, budget_->limit() / 4) + budget_->used(memory_use::other), budget_->limit() / 16 * 5);
  for (const auto use : {memory_use::unsealed, memory_use::indexes, memory_use::builds, memory_use::loads,
                         memory_use::requests, memory_use::responses})
    counted += budget_->used(use);
  if (counted + needed <= budget_->limit() + bytes) return true;
  resize(before);
  const auto growth = std::min(needed, bytes - before);
  auto& demand = budget_->demand_[static_cast<std::size_t>(use_)];
  auto seen = demand.load();
  while (seen < growth && !demand.compare_exchange_weak(seen, growth)) {
  }
  return false;
}

}  // namespace waggle
