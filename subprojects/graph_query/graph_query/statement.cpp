#include "graph_query/statement.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>

#include "graph_query/executor/profiler.hpp"
#include "graph_query/planner/planner.hpp"
#include "graph_query/semantics/binder.hpp"
#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

/// In the order in which rows pass through, with an operator's branches indented below it.
bool list_operators(const plan_ptr& plan, std::size_t indent, result_rows rows) {
  if (!plan) return true;
  if (!list_operators(plan->input, indent, rows)) return false;
  const std::array row = {value::string(std::string(indent, ' ').append(plan->name)), value::string(plan->details),
                          value::integer(std::llround(std::ceil(plan->estimated_rows)))};
  return rows(row) &&
         std::ranges::all_of(plan->branches, [&](const plan_ptr& b) { return list_operators(b, indent + 2, rows); });
}

}  // namespace

struct statement::compiled {
  syntax_tree tree;
  analysis facts;
  plan_ptr plan;
  std::vector<std::string> columns;
};

statement::statement(std::string_view text, const graph& g, const procedure_catalog& procedures,
                     const budget_limits& limits) {
  const budget allowance(limits);
  compiled_ = std::make_unique<compiled>(compiled{parse_statement(text), {procedures}, {}, {}});
  auto& [tree, facts, plan, columns] = *compiled_;
  facts.symbol_count = tree.symbol_count;
  bind_statement(facts, tree.root);
  // Subqueries may be inside each other, so their depths are added up.
  std::size_t depth = 0;
  const auto planned = [&, explains = tree.explain || tree.profile](query& q, duplicates rows, expression* owner) {
    plan_builder builder(g, explains);
    rewrite_query(q);
    if (!owner || !plan_degree(*owner, builder)) plan_query(q, builder, rows);
    depth += builder.plan() ? builder.plan()->depth : 0;
    check_plan_depth(depth);
    return builder.plan();
  };
  for (auto* e : facts.subqueries) {
    const bool wants_one_row = e->kind == expression_kind::exists || e->kind == expression_kind::pattern;
    e->plan = planned(*e->subquery, wants_one_row ? duplicates::are_ignored : duplicates::matter, e);
  }
  plan = planned(tree.root, duplicates::matter, nullptr);
  for (const auto& column : tree.root.columns) columns.push_back(column.name);
  if (tree.explain) columns = {"operator", "details", "estimated_rows"};
}

statement::~statement() = default;

const std::vector<std::string>& statement::columns() const { return compiled_->columns; }

access_needs statement::access() const { return compiled_->tree.explain ? access_needs() : compiled_->facts.access; }

access_needs statement::explained_access() const { return compiled_->facts.access; }

void statement::check_parameters(const value& parameters) const {
  if (compiled_->tree.explain) return;
  for (const auto& p : compiled_->facts.parameters)
    if (!find(parameters.as_map(), p.name))
      fail_at(p.at, errors::missing_parameter, "Parameter ${} is missing", p.name);
}

run_result statement::run(graph& g, const value& parameters, const run_options& options, result_rows rows) const {
  const budget allowance(options.limits);
  if (compiled_->tree.explain) {
    list_operators(compiled_->plan, 0, rows);
    return {};
  }
  check_parameters(parameters);
  const auto& facts = compiled_->facts;
  std::optional<profiler> profile;
  auto& used = compiled_->tree.profile ? profile.emplace(g, compiled_->plan).counted_graph() : g;
  context c{used,
            {used, options.transaction_time, options.statement_time},
            graph_writer(used),
            options.batches,
            options.nearest,
            facts.procedures,
            value_list(facts.slot_count),
            {},
            std::vector<token>(facts.symbol_count, no_token),
            std::vector<entity_parts>(facts.slot_count),
            profile ? &*profile : nullptr};
  for (const auto& p : facts.parameters) c.parameters.push_back(*find(parameters.as_map(), p.name));
  const auto& returned = compiled_->tree.root.columns;
  value_list row(returned.size());
  graph_query::run(compiled_->plan, c, [&] {
    for (std::size_t i = 0; i < row.size(); ++i) {
      row[i] = c.row[returned[i].variable];
      budget::spend_on_bytes(row[i].weight());
    }
    return row.empty() || rows(row);
  });
  auto report = profile ? profile->report() : value();
  auto changes = c.writer.finish(options.ends_transaction);
  return {c.writer.counters(), std::move(changes), allowance.steps(), allowance.peak_bytes(), std::move(report)};
}

}  // namespace waggle::graph_query
