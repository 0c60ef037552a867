#include "graph_query/budget.hpp"

#include <algorithm>
#include <utility>

#include "base/work_limit.hpp"
#include "graph_query/error.hpp"

namespace waggle::graph_query {

budget::budget(const budget_limits& limits) : outer_(std::exchange(active, this)), limits_(limits) {}

budget::~budget() { active = outer_; }

void budget::poll() {
  constexpr std::uint64_t steps_between_polls = 1024;
  if (steps_ > limits_.steps) fail(errors::out_of_steps, "The statement needs more than {} steps", limits_.steps);
  next_poll_ = steps_ + steps_between_polls;
  work_limit::check();
  if (limits_.watch) (*limits_.watch)();
}

void budget::require(std::size_t bytes) {
  if (fits(bytes)) return;
  fail(errors::out_of_memory,
       "The statement needs more than {} bytes of memory; filter earlier, add a LIMIT, or write in batches",
       active->limits_.memory_bytes);
}

void budget::charge(std::size_t bytes) {
  if (!active) return;
  require(bytes);
  active->bytes_ += bytes;
  active->peak_bytes_ = std::max(active->peak_bytes_, active->bytes_);
}

void budget::release(std::size_t bytes) noexcept {
  // A statement can free a value that was made before it began.
  if (active) active->bytes_ -= std::min(bytes, active->bytes_);
}

void budget::check_weight(std::size_t bytes) {
  if (active && bytes > active->limits_.memory_bytes)
    fail(errors::too_large, "A list or map would be larger than {} bytes", active->limits_.memory_bytes);
}

}  // namespace waggle::graph_query
