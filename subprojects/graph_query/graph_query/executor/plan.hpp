#pragma once
// A plan is a chain of operators through which rows are pushed, one at a time. It is immutable: what an operator needs
// during a run lives on that run's stack, so any threads may run one plan at once.
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/function_ref.hpp"
#include "graph_query/executor/context.hpp"

namespace waggle::graph_query {

/// Is called when the context holds a row, and returns false if it wants no more. Whoever calls it then returns false.
using consumer = function_ref<bool()>;
/// Pushes all input rows into a consumer.
using row_source = function_ref<bool(consumer)>;

/// Turns the current row into any number of rows.
using row_step = std::function<bool(context&, consumer)>;
/// Keeps state across the rows of its input.
using stream_step = std::function<bool(context&, row_source, consumer)>;

/// A null plan yields the current row once.
using plan_ptr = std::shared_ptr<const plan_operator>;

struct plan_operator {
  std::string_view name;
  /// Only filled for EXPLAIN and PROFILE.
  std::string details;
  double estimated_rows = 1;
  /// How many operators can be on the stack at once when it runs.
  std::size_t depth = 1;
  plan_ptr input;
  /// The plans that its step runs.
  std::vector<plan_ptr> branches;
  /// One of the two is set.
  row_step per_row;
  stream_step per_stream;
};

bool run(const plan_ptr& plan, context& c, consumer emit);
/// The same, but no profiler counts this operator.
bool run_operator(const plan_operator& op, context& c, consumer emit);

/// Some slots of many rows, charged to the budget.
class row_buffer {
 public:
  /// `slots` outlive the buffer.
  explicit row_buffer(const std::vector<slot>& slots) : slots_(slots) {}

  std::size_t size() const { return size_; }
  void append(const context& c);
  void truncate(std::size_t rows);
  void load(std::size_t row, context& c) const;
  /// Loads each row in turn.
  bool replay(context& c, consumer emit) const;

 private:
  const std::vector<slot>& slots_;
  value_list cells_;
  std::size_t size_ = 0;
  reservation memory_;
};

}  // namespace waggle::graph_query
