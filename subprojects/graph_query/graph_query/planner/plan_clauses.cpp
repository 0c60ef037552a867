#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "graph_query/executor/rows.hpp"
#include "graph_query/executor/updates.hpp"
#include "graph_query/planner/access_paths.hpp"
#include "graph_query/planner/estimates.hpp"
#include "graph_query/planner/planner.hpp"
#include "graph_query/procedures/catalog.hpp"

namespace waggle::graph_query {
namespace {

std::string column_names(const std::vector<const projection_item*>& items) {
  std::string text;
  for (const auto* item : items) text.append(text.empty() ? "" : ", ").append(item->column.name);
  return text;
}

std::string sort_details(const projection_clause& p) {
  std::string text;
  for (const auto& item : p.order)
    text.append(text.empty() ? "" : ", ").append(canonical_text(*item.key)).append(item.descending ? " DESC" : "");
  return text;
}

/// Adds the operators of one clause.
class clause_planner {
 public:
  clause_planner(const clause& c, bool is_last, duplicates rows, plan_builder& plan)
      : clause_(c), is_last_(is_last), rows_(rows), plan_(plan) {}

  void operator()(const match_clause& match) {
    if (!match.optional) {
      plan_match(match, clause_.introduced, plan_, rows_);
      return;
    }
    auto branch = plan_.branch();
    plan_match(match, clause_.introduced, branch, rows_);
    plan_.add({"Optional", no_details, std::max(branch.rows(), 1.0), branch.cost(), {branch.plan()}},
              optional_branch(branch.plan(), clause_.introduced));
  }

  void operator()(const unwind_clause& u) {
    plan_.add({"Unwind", [&] { return canonical_text(*u.list) + " AS " + display_name(u.element); }, guessed_list_size},
              unwind(u));
  }

  void operator()(const projection_clause& p) { add_projection(p, false); }
  void operator()(const finish_clause& /*finish*/) {}

  /// With `is_ordered`, the rows come in the order of the first sort key.
  void add_projection(const projection_clause& p, bool is_aggregated, bool is_ordered = false) {
    std::vector<const projection_item*> keys;
    std::vector<const projection_item*> aggregating;
    std::vector<slot> columns;
    for (const auto& item : p.items) {
      (item.aggregates ? aggregating : keys).push_back(&item);
      columns.push_back(item.column.variable);
    }
    if (!aggregating.empty() && !is_aggregated) {
      const auto groups = keys.empty() ? 1 : std::sqrt(plan_.rows());
      plan_.add({"Aggregate", [&] { return column_names(keys); }, groups / plan_.rows()}, aggregate_rows(p));
    }
    const auto& projected = aggregating.empty() ? keys : aggregating;
    plan_.add({"Project", [&] { return column_names(projected); }}, project(projected));
    if (p.distinct && aggregating.empty()) plan_.add({"Distinct", no_details, 0.9}, distinct_rows(columns));
    if (p.order.size() > (is_ordered ? 1 : 0)) add_sort(p, std::move(columns), is_ordered);
    if (p.skip || p.limit) add_limit(p);
    add_filter(p.where);
  }

  void operator()(const create_clause& create) { add_update("Create", create_paths(create)); }
  void operator()(const set_clause& set) { add_update("Set", set_items(set)); }
  void operator()(const delete_clause& d) { add_update(d.detach ? "DetachDelete" : "Delete", delete_entities(d)); }
  void operator()(const schema_clause& command) {
    add_update(command.drop ? "DropIndex" : "CreateIndex", change_schema(command));
  }

  void operator()(const merge_clause& merge) {
    auto branch = plan_.branch();
    plan_match(merge.pattern, clause_.introduced, branch, duplicates::matter);
    add_update("Merge", merge_path(clause_, branch.plan()), {branch.plan()});
  }

  void operator()(const foreach_clause& loop) {
    auto body = plan_.branch();
    plan_query(*loop.body, body);
    add_update("Foreach", for_each_element(loop, body.plan()), {body.plan()});
  }

  void operator()(const call_clause& call) {
    const auto details = [&] { return call.name; };
    if (call.optional) {
      auto branch = plan_.branch();
      branch.add({"ProcedureCall", details, call.yields.empty() ? 1 : guessed_list_size}, call_procedure(call));
      clause_planner(clause_, false, rows_, branch).add_filter(call.where);
      auto step = optional_branch(branch.plan(), clause_.introduced);
      if (call.callee->writes) return add_update("Optional", std::move(step), {branch.plan()});
      return plan_.add({"Optional", no_details, branch.rows(), 0, {branch.plan()}}, std::move(step));
    }
    if (call.callee->writes) {
      plan_.add({"ProcedureCall", details}, barrier(clause_, call_procedure(call), is_last_ && call.yields.empty()));
    } else {
      plan_.add({"ProcedureCall", details, call.yields.empty() ? 1 : guessed_list_size}, call_procedure(call));
    }
    add_filter(call.where);
  }

  void operator()(const subquery_clause& call) {
    auto body = plan_.branch();
    plan_query(*call.body, body);
    row_step step;
    if (call.body->columns.empty()) {
      step = [branch = body.plan()](context& c, consumer emit) {
        return run(branch, c, [] { return true; }) && emit();
      };
    } else if (call.optional) {
      step = optional_branch(body.plan(), clause_.introduced);
    } else {
      step = [branch = body.plan()](context& c, consumer emit) { return run(branch, c, emit); };
    }
    if (call.body->updates || call.batch_rows) return add_update("Subquery", std::move(step), {body.plan()});
    plan_.add({"Subquery", no_details, body.rows(), body.cost(), {body.plan()}}, std::move(step));
  }

 private:
  void add_update(std::string_view name, row_step step, std::vector<plan_ptr> branches = {}) {
    plan_.add({name, no_details, 1, 0, std::move(branches)},
              barrier(clause_, std::move(step), is_last_ && !std::holds_alternative<call_clause>(clause_.body)));
  }

  void add_filter(const expression_ptr& where) {
    if (!where) return;
    plan_.add({"Filter", [&] { return canonical_text(*where); }, estimated_selectivity(plan_.statistics(), *where)},
              filter_rows({where.get()}));
  }

  void add_sort(const projection_clause& p, std::vector<slot> carried, bool is_ordered) {
    // WHERE comes after the sort, and may read variables from before the projection.
    if (p.where) {
      const auto reads = free_slots(*p.where);
      carried.insert(carried.end(), reads.begin(), reads.end());
    }
    const auto details = [&] { return sort_details(p); };
    if (is_ordered) return plan_.add({"PartialSort", details}, sort_ties(p, std::move(carried)));
    plan_.add({p.limit ? "Top" : "Sort", details}, sort_rows(p, std::move(carried)));
  }

  void add_limit(const projection_clause& p) {
    auto rows = plan_.rows();
    if (p.limit)
      rows =
          std::min(rows, p.limit->constant.is(value_type::integer) ? p.limit->constant.as_number() : guessed_list_size);
    const auto details = [&] {
      return (p.skip ? "SKIP " + canonical_text(*p.skip) + (p.limit ? " " : "") : "") +
             (p.limit ? "LIMIT " + canonical_text(*p.limit) : "");
    };
    plan_.add({"Slice", details, rows / plan_.rows()}, skip_and_limit(p));
  }

  const clause& clause_;
  bool is_last_;
  duplicates rows_;
  plan_builder& plan_;
};

duplicates duplicates_for(const clause& reader) {
  const auto* p = std::get_if<projection_clause>(&reader.body);
  if (!p || (!p->distinct && p->aggregates.empty())) return duplicates::matter;
  const auto counts_rows = [](const expression* e) {
    return !e->distinct && e->aggregate != aggregate_kind::min && e->aggregate != aggregate_kind::max;
  };
  const auto varies = [](const projection_item& item) { return is_volatile(*item.source); };
  const bool tells = std::ranges::any_of(p->aggregates, counts_rows) || std::ranges::any_of(p->items, varies);
  return tells ? duplicates::matter : duplicates::are_ignored;
}

/// What a projection's column stands for, or else the expression itself.
const expression& resolved(const expression& e, const projection_clause& p) {
  const auto item = std::ranges::find(p.items, e.variable, [](const auto& each) { return each.column.variable; });
  return e.kind == expression_kind::variable && item != p.items.end() ? *item->source : e;
}

std::optional<wanted_order> order_wanted_by(const clause& reader) {
  const auto* p = std::get_if<projection_clause>(&reader.body);
  if (!p || p->order.empty() || !p->aggregates.empty()) return std::nullopt;
  const auto& key = resolved(*p->order[0].key, *p);
  if (key.kind != expression_kind::property) return std::nullopt;
  const auto& owner = resolved(key.operand(0), *p);
  if (owner.kind != expression_kind::variable) return std::nullopt;
  const auto count = [](const expression_ptr& e, double absent) {
    return !e ? absent : e->constant.is(value_type::integer) ? e->constant.as_number() : guessed_list_size;
  };
  return wanted_order{owner.variable, &key.name, p->order[0].descending, count(p->skip, 0) + count(p->limit, HUGE_VAL)};
}

/// Plans a MATCH that has one input row together with the projection after it, whose order an index may give.
bool plan_ordered(const clause& first, const clause& reader, plan_builder& plan) {
  const auto* match = std::get_if<match_clause>(&first.body);
  const auto order = match && !match->optional ? order_wanted_by(reader) : std::nullopt;
  if (!order) return false;
  const bool is_ordered = plan_match(*match, first.introduced, plan, duplicates_for(reader), &*order);
  clause_planner(reader, false, duplicates::matter, plan)
      .add_projection(std::get<projection_clause>(reader.body), false, is_ordered);
  return true;
}

void plan_single_query(const single_query& part, plan_builder& plan, duplicates results) {
  const bool is_counted = part.clauses.size() > 1 && plan_count(part.clauses[0], part.clauses[1], plan);
  if (is_counted) {
    const auto& reader = part.clauses[1];
    clause_planner(reader, false, results, plan).add_projection(std::get<projection_clause>(reader.body), true);
  }
  bool has_one_row = true;
  for (std::size_t i = is_counted ? 2 : 0; i < part.clauses.size(); ++i) {
    const auto& c = part.clauses[i];
    const bool is_last = i + 1 == part.clauses.size();
    const bool may_be_ordered =
        std::exchange(has_one_row, has_one_row && std::holds_alternative<projection_clause>(c.body));
    if (may_be_ordered && !is_last && plan_ordered(c, part.clauses[i + 1], plan)) {
      ++i;
      continue;
    }
    std::visit(clause_planner(c, is_last, is_last ? results : duplicates_for(part.clauses[i + 1]), plan), c.body);
  }
}

}  // namespace

void plan_query(const query& q, plan_builder& plan, duplicates rows) {
  if (q.parts.size() == 1) return plan_single_query(q.parts[0], plan, rows);
  std::vector<plan_ptr> parts;
  double total = 0;
  for (const auto& part : q.parts) {
    auto branch = plan.branch();
    plan_single_query(part, branch, rows);
    parts.push_back(branch.plan());
    total += branch.rows();
  }
  plan.add({"Union", no_details, total, 0, parts}, concatenate(q, parts));
  if (q.keeps_duplicates || q.columns.empty()) return;
  std::vector<slot> columns;
  columns.reserve(q.columns.size());
  for (const auto& column : q.columns) columns.push_back(column.variable);
  plan.add({"Distinct", no_details, 0.9}, distinct_rows(std::move(columns)));
}

}  // namespace waggle::graph_query
