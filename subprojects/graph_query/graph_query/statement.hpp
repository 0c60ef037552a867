#pragma once
// The library's entry point: a compiled Cypher statement. It is immutable, so any threads may run it at once.
// Both compiling and running throw `query_error`, or `work_stopped` past the thread's `work_limit`.
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "graph_query/access_needs.hpp"
#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/procedures/catalog.hpp"

namespace waggle::graph_query {

/// The transactions of IN TRANSACTIONS. Each function may throw, or give the statement's graph a newer state.
struct batch_transactions {
  /// It may be empty.
  std::function<void()> begin;
  /// Makes the batch durable. After false it is rolled back, and run again.
  std::function<bool(const graph_changes&)> commit;
};

struct run_options {
  budget_limits limits;
  /// In nanoseconds since 1970.
  std::int64_t transaction_time = 0;
  std::int64_t statement_time = 0;
  /// Without `commit`, IN TRANSACTIONS is refused.
  batch_transactions batches;
  /// To its candidates come the entities that the statement has changed, and all are scored from their properties.
  candidate_source nearest = {};
  /// Otherwise a later statement may delete the relationships of a deleted node; see `check_deleted_nodes`.
  bool ends_transaction = true;
};

struct run_result {
  update_counters counters;
  /// Since the last batch that was committed.
  graph_changes changes;
  std::uint64_t steps = 0;
  std::size_t peak_bytes = 0;
  /// Null without PROFILE; see `profiler::report`.
  value profile = {};
};

/// Takes one value per column, and returns false if it wants no more rows. All writes happen even then.
using result_rows = function_ref<bool(std::span<const value>)>;

class statement {
 public:
  /// The plan is chosen by the graph's statistics. It stays right for that graph until an index is created or dropped.
  statement(std::string_view text, const graph& g, const procedure_catalog& procedures,
            const budget_limits& limits = {});
  ~statement();
  statement(const statement&) = delete;
  statement& operator=(const statement&) = delete;

  /// Empty if it returns nothing.
  const std::vector<std::string>& columns() const;
  /// EXPLAIN needs nothing.
  access_needs access() const;
  /// What it would need without EXPLAIN. Clients explain a statement to learn whether it writes.
  access_needs explained_access() const;
  /// Fails if one is missing. `parameters` is a map.
  void check_parameters(const value& parameters) const;

  /// After an exception the graph may hold part of the changes, and must be discarded. EXPLAIN only lists the
  /// operators.
  run_result run(graph& g, const value& parameters, const run_options& options, result_rows rows) const;

 private:
  struct compiled;
  std::unique_ptr<compiled> compiled_;
};

}  // namespace waggle::graph_query
