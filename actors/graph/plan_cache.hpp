#pragma once
// One tenant's compiled statements, by their text. Any thread.
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "graph_query/statement.hpp"
#include "storage/graph/schema.hpp"

namespace waggle {

struct graph_plan {
  /// `indexes` is null for a graph whose indexes its transaction has changed. Throws as `statement` does.
  graph_plan(std::string_view text, const graph_query::graph& g, std::shared_ptr<const graph_schema> indexes,
             const graph_query::procedure_catalog& procedures, const graph_query::budget_limits& limits);
  /// Whether the graph has the same indexes, and about the size that the plan was chosen for.
  bool suits(const graph_query::graph& g, const graph_schema* indexes) const;

  graph_query::statement compiled;
  std::shared_ptr<const graph_schema> schema;
  std::int64_t nodes, relationships;
};
using graph_plan_ptr = std::shared_ptr<const graph_plan>;

class plan_cache {
 public:
  /// It may no longer suit the graph. Null if there is none.
  graph_plan_ptr find(std::string_view text) const;
  /// Does not keep a long statement.
  void put(std::string_view text, graph_plan_ptr plan);
  void clear();

 private:
  mutable std::mutex lock_;
  std::map<std::string, graph_plan_ptr, std::less<>> plans_;
  std::size_t text_bytes_ = 0;
};

}  // namespace waggle
