#include "graph_query/executor/plan.hpp"

#include "graph_query/executor/profiler.hpp"

namespace waggle::graph_query {

bool run(const plan_ptr& plan, context& c, consumer emit) {
  budget::spend();
  if (!plan) return emit();
  return c.profile ? c.profile->run(*plan, c, emit) : run_operator(*plan, c, emit);
}

bool run_operator(const plan_operator& op, context& c, consumer emit) {
  if (op.per_stream) return op.per_stream(c, [&](consumer take) { return run(op.input, c, take); }, emit);
  return run(op.input, c, [&] {
    budget::spend();
    return op.per_row(c, emit);
  });
}

void row_buffer::append(const context& c) {
  budget::spend(1 + slots_.size());
  if (const auto needed = cells_.size() + slots_.size(); needed > cells_.capacity()) {
    const auto capacity = needed + needed / 2;
    memory_.grow_to(capacity * sizeof(value));
    cells_.reserve(capacity);
  }
  for (const auto s : slots_) cells_.push_back(c.row[s]);
  ++size_;
}

void row_buffer::truncate(std::size_t rows) {
  cells_.resize(rows * slots_.size());
  size_ = rows;
}

void row_buffer::load(std::size_t row, context& c) const {
  budget::spend(1 + slots_.size());
  for (std::size_t i = 0; i < slots_.size(); ++i) c.row[slots_[i]] = cells_[row * slots_.size() + i];
}

bool row_buffer::replay(context& c, consumer emit) const {
  for (std::size_t row = 0; row < size_; ++row) {
    load(row, c);
    if (!emit()) return false;
  }
  return true;
}

}  // namespace waggle::graph_query
