#pragma once
// Scopes, and what the binder learns about a whole statement. One thread.
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "graph_query/access_needs.hpp"
#include "graph_query/syntax/clauses.hpp"

namespace waggle::graph_query {

class procedure_catalog;

/// What an expression may turn out to be. It is refused only if none of that fits.
struct static_type {
  type_set possible = types::any;
  /// If it is a list.
  type_set elements = types::any;

  bool fits(type_set expected) const { return possible == 0 || (possible & expected) != 0; }
};

struct variable {
  enum class use : std::uint8_t { allowed, only_in_aggregates, not_in_constants };

  slot place = no_slot;
  static_type type;
  /// From outside a subquery: it is constant there, and no WITH drops it.
  bool imported = false;
  use restriction = use::allowed;
};

using scope = std::map<std::string, variable, std::less<>>;

struct analysis {
  const procedure_catalog& procedures;
  std::uint32_t symbol_count = 0;
  slot slot_count = 0;
  /// By number, each with the place of its first use.
  std::vector<identifier> parameters;
  std::map<std::string, slot, std::less<>> parameter_numbers;
  /// Inner ones come first.
  std::vector<expression*> subqueries;
  access_needs access;
  /// Logs from which a subquery learns what happened inside it.
  std::vector<slot> slots_read;
  std::size_t volatile_calls = 0;

  slot new_slot(offset at);
  slot parameter_number(const std::string& name, offset at);
  /// Null if the name is unknown. Fails if the variable may not be used here.
  const variable* find(const scope& names, const std::string& name, offset at);
  const variable& require(const scope& names, const std::string& name, offset at);
  /// Gives it a slot, and enters it unless it is anonymous. Fails if the name is taken.
  void declare(scope& names, identifier& id, const static_type& type);
};

/// These take time in the size of the scope, and spend the budget for it.
scope copy_of(const scope& names);
scope imported_part(const scope& names);
scope restricted(const scope& names, variable::use restriction);
std::vector<slot> slots_of(const scope& names);

}  // namespace waggle::graph_query
