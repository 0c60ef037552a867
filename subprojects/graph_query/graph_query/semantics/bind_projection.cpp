#include <algorithm>
#include <iterator>
#include <utility>

#include "graph_query/semantics/binder.hpp"
#include "graph_query/syntax/parser.hpp"

namespace waggle::graph_query {
namespace {

bool keeps_its_name(const projection_item& item) {
  return item.source->kind == expression_kind::variable && item.source->name.text == item.column.name;
}

/// Puts the variables that no other item replaces before the other items.
void expand_star(const scope& names, projection_clause& p, offset at) {
  auto unnamed = copy_of(names);
  for (const auto& item : p.items) unnamed.erase(item.column.name);
  std::vector<projection_item> items;
  for (const auto& [name, v] : unnamed)
    if (p.is_return || !v.imported) items.push_back({make_variable({name, at}), {name, at}, true});
  std::ranges::move(p.items, std::back_inserter(items));
  p.items = std::move(items);
  if (p.is_return && p.items.empty()) fail_at(at, errors::no_variables, "RETURN * has no variables to return");
}

class projection_binder {
 public:
  projection_binder(analysis& a, const scope& names, projection_clause& p)
      : a_(a), p_(p), before_(copy_of(names)), after_(imported_part(names)) {}

  void bind_items() {
    for (auto& item : p_.items) item.aggregates = has_aggregate(*item.source);
    groups_ = std::ranges::any_of(p_.items, &projection_item::aggregates);
    auto grouped = groups_ ? restricted(before_, variable::use::only_in_aggregates) : scope();
    for (auto& item : p_.items) {
      if (item.aggregates) continue;
      const auto column = bind_item(item, before_, nullptr);
      if (groups_ && item.source->kind == expression_kind::variable) grouped[item.source->name.text] = column;
    }
    const projection_view beside_keys{view_.columns, {}, &before_, &p_.aggregates};
    for (auto& item : p_.items)
      if (item.aggregates) bind_item(item, grouped, &beside_keys);
  }

  /// Unless rows were merged, ORDER BY and WHERE also see the variables from before the projection.
  void bind_order_and_filter() {
    if (p_.order.empty() && !p_.where) return;
    const bool merges_rows = groups_ || p_.distinct;
    auto names = copy_of(after_);
    if (!merges_rows) names.insert(before_.begin(), before_.end());
    view_.after_grouping = groups_;
    for (const auto& item : p_.order) bind_expression(a_, names, *item.key, merges_rows ? &view_ : nullptr);
    if (p_.where) bind_condition(a_, names, *p_.where, merges_rows ? &view_ : nullptr);
  }

  scope take_scope() { return std::move(after_); }

 private:
  variable bind_item(projection_item& item, scope& names, const projection_view* view) {
    auto& id = item.column;
    const bool same = keeps_its_name(item);
    auto text = groups_ || p_.distinct ? canonical_text(*item.source) : std::string();
    const auto type = bind_expression(a_, names, *item.source, view);
    id.variable = a_.new_slot(id.at);
    if (!columns_.insert(id.name).second)
      fail_at(id.at, errors::column_conflict, "Two columns are named `{}`", id.name);
    auto& column = after_[id.name];
    if (column.imported && !same && !p_.is_return)
      fail_at(id.at, errors::already_bound, "Variable `{}` is already defined outside the subquery", id.name);
    if (!same && before_.contains(id.name)) view_.redefined.insert(id.name);
    const variable result{id.variable, type};
    if (!column.imported || !same) column = result;
    if (!text.empty()) view_.columns.emplace(std::move(text), result);
    return result;
  }

  analysis& a_;
  projection_clause& p_;
  scope before_;
  scope after_;
  std::set<std::string> columns_;
  projection_view view_;
  bool groups_ = false;
};

}  // namespace

void bind_row_count(analysis& a, const scope& names, expression& count) {
  auto constants = restricted(names, variable::use::not_in_constants);
  bind_typed(a, constants, count, types::integer, "A number of rows");
  if (count.constant.is(value_type::integer) && count.constant.as_integer() < 0)
    fail_at(count.at, errors::negative_count, "A number of rows cannot be negative");
}

scope bind_projection(analysis& a, const scope& names, projection_clause& projection, offset at, bool needs_aliases) {
  if (projection.star) expand_star(names, projection, at);
  projection_binder binder(a, names, projection);
  binder.bind_items();
  binder.bind_order_and_filter();
  auto after = binder.take_scope();
  for (const auto& count : {projection.skip, projection.limit}) {
    if (!count) continue;
    auto known = copy_of(after);
    known.insert(names.begin(), names.end());
    bind_row_count(a, known, *count);
  }
  for (const auto& item : projection.items)
    if (needs_aliases && !item.has_alias)
      fail_at(item.column.at, errors::no_alias, "This expression needs a name; add AS and one");
  return after;
}

}  // namespace waggle::graph_query
