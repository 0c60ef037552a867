#pragma once
// A plan that grows at its end, with an estimate of its rows and its cost. Copies share what was built so far, so
// alternatives are cheap to try. One thread.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "graph_query/executor/plan.hpp"
#include "graph_query/syntax/clauses.hpp"

namespace waggle::graph_query {

/// Whether the reader of a plan can tell a row that comes twice from one that comes once.
enum class duplicates : std::uint8_t { matter, are_ignored };

struct operator_info {
  std::string_view name;
  /// Only called for EXPLAIN and PROFILE.
  function_ref<std::string()> details;
  /// The rows that it yields for each input row.
  double fan_out = 1;
  /// The records that it looks at for each input row, beyond those.
  double extra_work = 0;
  std::vector<plan_ptr> branches;
};

class plan_builder {
 public:
  plan_builder(const graph& statistics, bool explains) : graph_(&statistics), explains_(explains) {}

  /// An empty plan with the same settings.
  plan_builder branch() const { return {*graph_, explains_}; }

  void add(const operator_info& info, row_step step);
  void add(const operator_info& info, stream_step step);
  /// For work that does not grow with the input.
  void add_cost(double cost) { cost_ += cost; }

  const graph& statistics() const { return *graph_; }
  const plan_ptr& plan() const { return plan_; }
  double rows() const { return rows_; }
  double cost() const { return cost_; }

 private:
  void append(const operator_info& info, plan_operator next);

  const graph* graph_;
  bool explains_;
  plan_ptr plan_;
  double rows_ = 1;
  double cost_ = 0;
};

/// Fails if so many operators on one stack are too many.
void check_plan_depth(std::size_t depth);

/// For the details of operators.
std::string display_name(const identifier& id);
std::string joined_texts(const std::vector<const expression*>& expressions, std::string_view separator);
inline constexpr auto no_details = [] { return std::string(); };

}  // namespace waggle::graph_query
