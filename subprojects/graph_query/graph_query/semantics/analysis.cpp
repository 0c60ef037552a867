#include "graph_query/semantics/analysis.hpp"

#include "graph_query/budget.hpp"
#include "graph_query/limits.hpp"

namespace waggle::graph_query {

slot analysis::new_slot(offset at) {
  if (slot_count == limits::variables)
    fail_at(at, errors::too_complex, "A statement has at most {} variables; pass data as parameters",
            limits::variables);
  return slot_count++;
}

slot analysis::parameter_number(const std::string& name, offset at) {
  const auto [entry, is_new] = parameter_numbers.emplace(name, static_cast<slot>(parameters.size()));
  if (is_new) parameters.push_back({name, at});
  return entry->second;
}

const variable* analysis::find(const scope& names, const std::string& name, offset at) {
  const auto found = names.find(name);
  if (found == names.end()) return nullptr;
  if (found->second.restriction == variable::use::only_in_aggregates)
    fail_at(at, errors::ambiguous_aggregation,
            "`{}` stands beside an aggregate but is no grouping key; project it in a WITH first", name);
  if (found->second.restriction == variable::use::not_in_constants)
    fail_at(at, errors::not_constant, "A number of rows cannot depend on the variable `{}`", name);
  slots_read.push_back(found->second.place);
  return &found->second;
}

const variable& analysis::require(const scope& names, const std::string& name, offset at) {
  const auto* found = find(names, name, at);
  if (!found) fail_at(at, errors::undefined_variable, "Variable `{}` is not defined", name);
  return *found;
}

void analysis::declare(scope& names, identifier& id, const static_type& type) {
  id.variable = new_slot(id.at);
  if (!id.name.empty() && !names.emplace(id.name, variable{id.variable, type}).second)
    fail_at(id.at, errors::already_bound, "Variable `{}` is already defined", id.name);
}

scope copy_of(const scope& names) {
  // Copies pile up in nested subqueries. They stay charged until the statement is compiled.
  for (const auto& entry : names) {
    budget::spend_on_bytes(entry.first.size());
    budget::charge(sizeof(entry) + entry.first.size());
  }
  return names;
}

scope imported_part(const scope& names) {
  auto part = copy_of(names);
  std::erase_if(part, [](const auto& entry) { return !entry.second.imported; });
  return part;
}

scope restricted(const scope& names, variable::use restriction) {
  auto copy = copy_of(names);
  for (auto& entry : copy)
    if (!entry.second.imported || restriction == variable::use::not_in_constants)
      entry.second.restriction = restriction;
  return copy;
}

std::vector<slot> slots_of(const scope& names) {
  budget::spend(names.size());
  budget::charge(names.size() * sizeof(slot));
  std::vector<slot> slots;
  slots.reserve(names.size());
  for (const auto& entry : names) slots.push_back(entry.second.place);
  return slots;
}

}  // namespace waggle::graph_query
