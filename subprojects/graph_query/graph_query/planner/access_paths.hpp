#pragma once
// The ways to find a pattern's node or relationship without coming from a neighbour: scans and seeks. One thread.
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "graph_query/executor/scans.hpp"
#include "graph_query/syntax/clauses.hpp"

namespace waggle::graph_query {

/// One conjunct of a MATCH.
struct predicate {
  const expression* test;
  std::vector<slot> reads;
  bool is_volatile;
};

struct access_path {
  std::string_view name;
  std::function<std::string()> details;
  row_step step;
  /// Per input row.
  double rows = 0;
  double extra_work = 0;
  /// Predicates whose effect is in `rows` already. Those that it guarantees need no test.
  std::vector<const predicate*> counted, guaranteed;

  double cost() const { return rows + extra_work; }
};

/// The first key of an ORDER BY that is a property of a pattern's variable.
struct wanted_order {
  slot variable;
  const symbol* key;
  bool descending;
  /// How many rows are likely to be read.
  double rows;
};

struct sought_element {
  scan_target target;
  const identifier* id;
  /// For a relationship.
  const std::vector<symbol>* types;
  bool may_be_scanned = false;
  /// If it is set, only the paths that have this order count.
  const wanted_order* order = nullptr;
};

/// The label in `n:Label`, if the test is just that on this variable.
const symbol* tested_label(const expression& test, slot variable);

/// The cheapest one. `predicates` are those that read the element. Without an order, a node always has one.
std::optional<access_path> cheapest_access_path(const graph& g, const sought_element& element,
                                                const std::vector<const predicate*>& predicates,
                                                function_ref<bool(const expression&)> can_evaluate);

}  // namespace waggle::graph_query
