#include "graph_query/planner/plan_builder.hpp"

#include <algorithm>
#include <utility>

#include "graph_query/limits.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {

void plan_builder::add(const operator_info& info, row_step step) { append(info, {.per_row = std::move(step)}); }

void plan_builder::add(const operator_info& info, stream_step step) { append(info, {.per_stream = std::move(step)}); }

void plan_builder::append(const operator_info& info, plan_operator next) {
  // The bounds keep estimates finite, and keep later costs from vanishing behind a selective filter.
  constexpr double rows_min = 0.01;
  constexpr double rows_max = 1e18;
  budget::spend(8);
  const auto input_rows = std::exchange(rows_, std::clamp(rows_ * info.fan_out, rows_min, rows_max));
  cost_ += rows_ + input_rows * info.extra_work;
  next.name = info.name;
  if (explains_) next.details = info.details();
  next.estimated_rows = rows_;
  next.branches = info.branches;
  std::size_t branch_depth = 0;
  for (const auto& branch : next.branches) branch_depth = std::max(branch_depth, branch ? branch->depth : 0);
  next.depth = 1 + branch_depth + (plan_ ? plan_->depth : 0);
  check_plan_depth(next.depth);
  next.input = std::move(plan_);
  plan_ = std::make_shared<const plan_operator>(std::move(next));
}

void check_plan_depth(std::size_t depth) {
  if (depth > limits::plan_depth)
    fail_at(0, errors::too_complex, "The statement needs more than {} operators; split it, or UNWIND a parameter",
            limits::plan_depth);
}

std::string display_name(const identifier& id) {
  return id.name.empty() ? "_" + std::to_string(id.variable) : quoted_name(id.name);
}

std::string joined_texts(const std::vector<const expression*>& expressions, std::string_view separator) {
  std::string text;
  for (const auto* e : expressions) text.append(text.empty() ? "" : separator).append(canonical_text(*e));
  return text;
}

}  // namespace waggle::graph_query
