#include <algorithm>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/procedures/catalog.hpp"
#include "graph_query/semantics/binder.hpp"
#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

enum class query_role : std::uint8_t { statement, call_body, foreach_body, expression_body };

/// Returns the types of its columns. `importable` is what a leading WITH can read, if not the same as `names`.
std::vector<static_type> bind_query(analysis& a, const scope& names, query& q, query_role role,
                                    const scope* importable = nullptr);

scope all_imported(const scope& names) {
  auto copy = copy_of(names);
  for (auto& entry : copy) entry.second.imported = true;
  return copy;
}

void bind_set_items(analysis& a, scope& names, std::vector<set_item>& items) {
  for (auto& item : items) {
    const bool sets_labels = item.kind == set_kind::add_labels || item.kind == set_kind::remove_labels;
    const bool sets_map = !sets_labels && item.kind != set_kind::property;
    bind_typed(a, names, *item.entity, sets_labels ? types::node : types::entity, "SET or REMOVE");
    if (sets_labels) require_label_list(*item.source);
    if (item.key && item.key->kind == expression_kind::subscript)
      bind_typed(a, names, *item.key->operands[1], types::string, "A property key");
    bind_typed(a, names, *item.source, sets_map ? types::map | types::entity : types::any, "SET");
  }
}

void bind_procedure_arguments(analysis& a, scope& names, call_clause& call, offset at, bool standalone) {
  const auto& inputs = call.callee->inputs;
  const auto required = inputs.size() - call.callee->optional;
  if (!call.has_parentheses) {
    if (!standalone && required > 0)
      fail_at(at, errors::implicit_arguments, "Inside a query, {} needs its arguments in parentheses", call.name);
    for (const auto& input : std::span(inputs).first(required)) {
      call.arguments.push_back(make_expression(expression_kind::parameter, at));
      call.arguments.back()->name.text = input.name;
    }
  }
  const auto given = call.arguments.size();
  if (given < required || given > inputs.size())
    fail_at(at, errors::wrong_argument_count, "{} takes {} argument(s), but got {}", call.name,
            given < required ? required : inputs.size(), given);
  for (std::size_t i = 0; i < given; ++i)
    bind_typed(a, names, *call.arguments[i], inputs[i].type == types::floating ? types::number : inputs[i].type,
               call.name);
}

/// Binds the clauses of one query without UNION, in order.
class clause_binder {
 public:
  clause_binder(analysis& a, scope names, query& whole, query_role role)
      : a_(a), names_(std::move(names)), whole_(whole), role_(role) {}

  /// Returns its columns.
  std::vector<identifier> bind(single_query& part, const scope* importable) {
    is_alone_ = role_ == query_role::statement && whole_.parts.size() == 1 && part.clauses.size() == 1;
    for (auto& c : part.clauses) {
      if (returned_)
        fail_at(c.at, errors::invalid_composition, "RETURN or FINISH must be the last clause; use WITH to go on");
      current_ = &c;
      can_end_ = false;
      leading_scope_ = &c == part.clauses.data() ? importable : nullptr;
      std::visit([&](auto& body) { on(body); }, c.body);
      if (role_ == query_role::foreach_body && !is_update(c))
        fail_at(c.at, errors::invalid_composition, "FOREACH takes only CREATE, MERGE, SET, REMOVE, DELETE and FOREACH");
    }
    if (!can_end_ && role_ != query_role::expression_body)
      fail_at(current_->at, errors::invalid_composition, "A query cannot end with this clause; add RETURN");
    return std::move(columns_);
  }

  const static_type& type_of(const identifier& column) const { return names_.at(column.name).type; }

 private:
  static bool is_update(const clause& c) {
    return std::holds_alternative<create_clause>(c.body) || std::holds_alternative<merge_clause>(c.body) ||
           std::holds_alternative<set_clause>(c.body) || std::holds_alternative<delete_clause>(c.body) ||
           std::holds_alternative<foreach_clause>(c.body);
  }

  void begin_update() {
    if (role_ == query_role::expression_body)
      fail_at(current_->at, errors::invalid_composition, "A subquery in an expression cannot change the graph");
    current_->visible = slots_of(names_);
    whole_.updates = true;
    can_end_ = true;
  }
  void begin_write() {
    begin_update();
    a_.access.writes = true;
    has_uncommitted_ = true;
  }

  void on(match_clause& match) { current_->introduced = bind_match(a_, names_, match); }

  void on(unwind_clause& unwind) {
    const auto list = bind_expression(a_, names_, *unwind.list);
    a_.declare(names_, unwind.element, {list.possible == types::list ? list.elements : types::any});
  }

  void on(projection_clause& p) {
    const bool needs_aliases = !p.is_return || role_ == query_role::call_body;
    names_ =
        bind_projection(a_, leading_scope_ && !p.is_return ? *leading_scope_ : names_, p, current_->at, needs_aliases);
    can_end_ = returned_ = p.is_return;
    if (!p.is_return) return;
    for (const auto& item : p.items) columns_.push_back(item.column);
  }

  void on(create_clause& create) {
    begin_write();
    current_->introduced = bind_create(a_, names_, create);
  }

  void on(set_clause& set) {
    begin_write();
    bind_set_items(a_, names_, set.items);
  }

  void on(merge_clause& merge) {
    begin_write();
    current_->introduced = bind_merged_pattern(a_, names_, merge.pattern);
    bind_set_items(a_, names_, merge.on_create);
    bind_set_items(a_, names_, merge.on_match);
  }

  void on(delete_clause& deletion) {
    begin_update();
    a_.access.deletes = true;
    has_uncommitted_ = true;
    for (const auto& target : deletion.targets) {
      if (target->kind == expression_kind::has_labels)
        fail_at(target->at, errors::invalid_delete, "DELETE takes nodes, relationships and paths; REMOVE takes labels");
      bind_typed(a_, names_, *target, types::entity | types::path, "DELETE");
    }
  }

  void on(foreach_clause& loop) {
    begin_update();
    has_uncommitted_ = true;
    if (loop.body->parts.size() > 1) fail_at(current_->at, errors::invalid_composition, "FOREACH takes no UNION");
    const auto list = bind_typed(a_, names_, *loop.list, types::list, "FOREACH");
    auto inner = copy_of(names_);
    inner.erase(loop.element.name);
    a_.declare(inner, loop.element, {list.elements});
    bind_query(a_, inner, *loop.body, query_role::foreach_body);
  }

  void on(call_clause& call) {
    const auto at = current_->at;
    call.callee = a_.procedures.find(call.name);
    if (!call.callee)
      fail_at(at, errors::unknown_procedure, "Unknown procedure {}{}", call.name, hint_for_name(call.name));
    bind_procedure_arguments(a_, names_, call, at, is_alone_);
    a_.access.unanchored = true;
    if (call.callee->writes) begin_write();
    if (call.callee->deletes) a_.access.deletes = true;
    if (call.callee->searches_vectors) a_.access.vector_search = true;
    if (call.callee->changes_schema) a_.access.schema = true;
    const auto& outputs = call.callee->outputs;
    if (call.yields_all || (is_alone_ && call.yields.empty())) {
      for (const auto& output : outputs) call.yields.push_back({output.name, {output.name, at}});
    }
    for (auto& item : call.yields) {
      const auto field = std::ranges::find(outputs, item.field, &procedure_field::name);
      if (field == outputs.end())
        fail_at(item.column.at, errors::undefined_variable, "There is no column `{}` to yield", item.field);
      item.field_index = static_cast<std::size_t>(field - outputs.begin());
      a_.declare(names_, item.column, {field->type});
      current_->introduced.push_back(item.column.variable);
      if (is_alone_) columns_.push_back(item.column);
    }
    if (call.where) bind_condition(a_, names_, *call.where);
    can_end_ = is_alone_ || outputs.empty() || call.callee->writes;
  }

  void bind_batches(subquery_clause& call) {
    if (role_ != query_role::statement || whole_.parts.size() > 1 || has_uncommitted_)
      fail_at(current_->at, errors::invalid_composition,
              "IN TRANSACTIONS cannot be nested, be part of a UNION, or follow another write");
    bind_row_count(a_, names_, *call.batch_rows);
    a_.access.batches = true;
  }

  void on(subquery_clause& call) {
    auto inner = call.imports_all ? all_imported(names_) : scope();
    for (const auto& id : call.imports.value_or(std::vector<identifier>())) {
      inner[id.name] = a_.require(names_, id.name, id.at);
      inner[id.name].imported = true;
    }
    const auto column_types =
        bind_query(a_, inner, *call.body, query_role::call_body, call.imports ? nullptr : &names_);
    if (call.batch_rows) bind_batches(call);
    if (call.body->updates || call.batch_rows) begin_update();
    has_uncommitted_ = has_uncommitted_ || (call.body->updates && !call.batch_rows);
    can_end_ = column_types.empty();
    for (std::size_t i = 0; i < column_types.size(); ++i) {
      const auto& column = call.body->columns[i];
      if (!names_.emplace(column.name, variable{column.variable, column_types[i]}).second)
        fail_at(column.at, errors::already_bound, "Variable `{}` is already defined outside the subquery", column.name);
      current_->introduced.push_back(column.variable);
    }
    if (call.status.name.empty()) return;
    a_.declare(names_, call.status, {types::map});
    current_->introduced.push_back(call.status.variable);
  }

  void on(finish_clause& /*finish*/) { can_end_ = returned_ = true; }

  void on(schema_clause& command) {
    begin_update();
    (command.drop ? a_.access.deletes : a_.access.writes) = true;
    a_.access.schema = true;
    if (command.name) bind_expression(a_, names_, *command.name);
    if (command.options) bind_typed(a_, names_, *command.options, types::map, "OPTIONS");
  }

  analysis& a_;
  scope names_;
  query& whole_;
  query_role role_;
  clause* current_ = nullptr;
  const scope* leading_scope_ = nullptr;
  std::vector<identifier> columns_;
  bool is_alone_ = false;
  bool can_end_ = false;
  bool returned_ = false;
  bool has_uncommitted_ = false;
};

std::vector<static_type> bind_query(analysis& a, const scope& names, query& q, query_role role,
                                    const scope* importable) {
  std::vector<static_type> column_types;
  for (auto& part : q.parts) {
    clause_binder binder(a, copy_of(names), q, role);
    const auto columns = binder.bind(part, importable);
    if (&part == q.parts.data()) {
      q.columns = columns;
      column_types.resize(columns.size(), {0, 0});
    }
    std::map<std::string_view, const identifier*> by_name;
    for (const auto& column : columns) by_name.emplace(column.name, &column);
    for (std::size_t i = 0; i < std::max(columns.size(), q.columns.size()); ++i) {
      const auto same = columns.size() == q.columns.size() ? by_name.find(q.columns[i].name) : by_name.end();
      if (same == by_name.end())
        fail_at(part.clauses.back().at, errors::different_columns, "All parts of a UNION must return the same columns");
      part.results.push_back(same->second->variable);
      column_types[i].possible |= binder.type_of(*same->second).possible;
      column_types[i].elements |= binder.type_of(*same->second).elements;
    }
  }
  if (q.parts.size() > 1) {
    for (auto& column : q.columns) column.variable = a.new_slot(column.at);
  }
  return column_types;
}

void require_no_new_variables(const path_pattern& path) {
  const auto check = [](const identifier& id) {
    if (!id.name.empty() && !id.was_bound)
      fail_at(id.at, errors::undefined_variable, "Variable `{}` is not defined; only EXISTS {{ }} can introduce one",
              id.name);
  };
  for (const auto& node : path.nodes) check(node.id);
  for (const auto& r : path.relationships) check(r.id);
}

}  // namespace

void bind_statement(analysis& a, query& root) { bind_query(a, {}, root, query_role::statement); }

void bind_subquery_expression(analysis& a, const scope& names, expression& e) {
  const auto first_read = a.slots_read.size();
  const auto first_own_slot = a.slot_count;
  const auto volatile_calls = a.volatile_calls;
  auto& q = *e.subquery;
  bind_query(a, all_imported(names), q, query_role::expression_body);
  if (e.kind == expression_kind::pattern)
    require_no_new_variables(std::get<match_clause>(q.parts[0].clauses[0].body).paths[0]);
  if (e.kind == expression_kind::collect && q.columns.size() != 1)
    fail_at(e.at, errors::invalid_composition, "COLLECT must return exactly one column");
  budget::spend(a.slots_read.size() - first_read);
  std::set<slot> captured;
  for (auto i = first_read; i < a.slots_read.size(); ++i)
    if (a.slots_read[i] < first_own_slot) captured.insert(a.slots_read[i]);
  e.captured.assign(captured.begin(), captured.end());
  e.is_volatile = a.volatile_calls != volatile_calls;
  a.subqueries.push_back(&e);
}

}  // namespace waggle::graph_query
