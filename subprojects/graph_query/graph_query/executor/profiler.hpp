#pragma once
// Counts the rows and the accesses of each operator during one run, for PROFILE. One thread.
#include <cstdint>
#include <map>

#include "graph_query/executor/plan.hpp"
#include "graph_query/store/counting_graph.hpp"

namespace waggle::graph_query {

class profiler {
 public:
  profiler(graph& g, plan_ptr plan);

  /// The run uses this one.
  graph& counted_graph() { return graph_; }
  bool run(const plan_operator& op, context& c, consumer emit);
  /// The last operator as a map of `operator`, `details`, `estimated_rows`, `rows`, `accesses` and `children`: its
  /// input, then its branches.
  value report() const;

 private:
  struct counts {
    std::int64_t rows = 0, accesses = 0;
  };
  void list(const plan_ptr& op);
  value report(const plan_operator& op, std::size_t depth) const;

  plan_ptr plan_;
  /// The operators of subqueries in expressions are not listed. The one that evaluates them gets their accesses.
  std::map<const plan_operator*, counts> counts_;
  std::int64_t outside_ = 0;
  counting_graph graph_;
};

}  // namespace waggle::graph_query
