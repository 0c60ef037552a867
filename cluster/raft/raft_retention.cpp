#include "cluster/raft/raft_retention.hpp"

#include <algorithm>
#include <string>

namespace waggle {

void raft_retention::note_applied(std::uint64_t index) { applied_ = std::max(applied_.value_or(0), index); }

void raft_retention::forget(std::uint64_t index) { forget_to_ = std::max(forget_to_, index); }

result<void> raft_retention::check_applied() const {
  if (!applied_ || restored_ <= *applied_) return {};
  failure corrupt(ec::corrupt_data);
  corrupt.log_text = "raft log: it begins after command " + std::to_string(restored_) +
                     ", but the state machine holds only " + std::to_string(*applied_);
  return corrupt;
}

std::uint64_t raft_retention::held(std::uint64_t delivered) const {
  if (!applied_) return 0;
  return *applied_ >= last_command_ ? delivered : std::min(*applied_, delivered);
}

std::uint64_t raft_retention::trim_index(std::uint64_t delivered) const {
  const auto& window = log_.window();
  const auto bytes_max = std::min<std::size_t>(
      options_.log_memory_bytes_max,
      options_.memory != nullptr ? options_.memory->raft_log_allowance() : memory_budget::unlimited);
  const bool forgets = window.first_index() <= forget_to_;
  // The last entry held stays, so that its term is known.
  const auto last = held(delivered);
  if (last < 2 || (!forgets && window.bytes() <= bytes_max)) return 0;
  auto plan = window.plan_trim(bytes_max / 2, last - 1);
  if (forgets && forget_to_ > plan.index) plan = window.plan_trim(0, std::min(forget_to_, last - 1));
  // Freeing at least an eighth of the limit avoids a trim per commit.
  return plan.freed_bytes > 0 && (forgets || plan.freed_bytes >= bytes_max / 8) ? plan.index : 0;
}

}  // namespace waggle
