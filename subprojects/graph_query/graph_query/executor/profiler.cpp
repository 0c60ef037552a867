#include "graph_query/executor/profiler.hpp"

#include <cmath>
#include <utility>

#include "graph_query/budget.hpp"

namespace waggle::graph_query {

profiler::profiler(graph& g, plan_ptr plan) : plan_(std::move(plan)), graph_(g, outside_) { list(plan_); }

void profiler::list(const plan_ptr& op) {
  if (!op) return;
  counts_[op.get()];
  list(op->input);
  for (const auto& branch : op->branches) list(branch);
}

bool profiler::run(const plan_operator& op, context& c, consumer emit) {
  const auto own = counts_.find(&op);
  if (own == counts_.end()) return run_operator(op, c, emit);
  auto* const consumers = std::exchange(graph_.accesses, &own->second.accesses);
  const bool wanted = run_operator(op, c, [&] {
    ++own->second.rows;
    graph_.accesses = consumers;
    const bool more = emit();
    graph_.accesses = &own->second.accesses;
    return more;
  });
  graph_.accesses = consumers;
  return wanted;
}

value profiler::report() const { return plan_ ? report(*plan_, 0) : value(); }

value profiler::report(const plan_operator& op, std::size_t depth) const {
  // A value nests less deep than a plan. Below that, an operator's inputs are listed side by side.
  constexpr std::size_t nested_max = 64;
  value_list children;
  const auto add = [&](const plan_ptr& first) {
    for (const auto* next = first.get(); next; next = depth == nested_max ? next->input.get() : nullptr)
      children.push_back(report(*next, depth + 1));
  };
  if (depth <= nested_max) {
    add(op.input);
    for (const auto& branch : op.branches) add(branch);
  }
  const auto& counted = counts_.at(&op);
  return value::map({{"operator", value::string(std::string(op.name))},
                     {"details", value::string(op.details)},
                     {"estimated_rows", value::integer(std::llround(std::ceil(op.estimated_rows)))},
                     {"rows", value::integer(counted.rows)},
                     {"accesses", value::integer(counted.accesses)},
                     {"children", value::list(std::move(children))}});
}

}  // namespace waggle::graph_query
