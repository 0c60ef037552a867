#pragma once
// Visits the conditions of a parsed filter. Pure; any thread.
#include <vector>

#include "storage/payload/filter.hpp"
#include "storage/payload/filter_tree.hpp"

namespace waggle {

/// The paths of the `nested` conditions around a condition, the outermost first.
using enclosing_paths = std::vector<const payload_path*>;

template <class Visit>
void each_condition(const filter_clauses& clauses, enclosing_paths& around, const Visit& visit) {
  for (const auto* list : {&clauses.must, &clauses.should, &clauses.must_not, &clauses.min_should})
    for (const auto& condition : *list) {
      if (const auto* group = std::get_if<group_condition>(&condition)) {
        each_condition(*group->clauses, around, visit);
      } else if (const auto* nested = std::get_if<element_condition>(&condition)) {
        around.push_back(&nested->path);
        each_condition(*nested->clauses, around, visit);
        around.pop_back();
      } else {
        visit(condition, around);
      }
    }
}

/// Calls `visit(condition, enclosing_paths)` for each condition that has no others inside it.
template <class Visit>
void each_condition(const filter& whole, const Visit& visit) {
  enclosing_paths around;
  if (!whole.matches_all()) each_condition(*whole.clauses(), around, visit);
}

/// Null for a condition on the id or the vectors.
inline const payload_path* condition_key(const filter_condition& condition) {
  const auto path = [](const auto& one) -> const payload_path* {
    if constexpr (requires { one.path; }) return &one.path;
    return nullptr;
  };
  return std::visit(path, condition);
}

}  // namespace waggle
