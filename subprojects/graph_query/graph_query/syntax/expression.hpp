#pragma once
// The syntax tree of an expression. The parser builds it, the binder and the planner annotate it, and from then on it
// is immutable and any thread may evaluate it.
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "graph_query/error.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

struct query;
struct function;
struct plan_operator;
struct type_spec;

/// A variable's place in the row. Each declaration has its own.
using slot = std::uint32_t;
inline constexpr slot no_slot = UINT32_MAX;

/// A label, relationship type or property key. `index` is its place in a run's cache of tokens.
struct symbol {
  std::string text;
  std::uint32_t index = 0;
};

/// The comments list the operands. An optional one is a null pointer when absent.
enum class expression_kind : std::uint8_t {
  literal,
  parameter,
  variable,
  /// subject; the key is `name`
  property,
  /// subject, index
  subscript,
  /// list, optional start, optional end
  slice,
  list,
  /// one per entry of `keys`
  map,
  /// subject, then one per entry of `keys`: a value, a `selector` or `all_properties`
  map_projection,
  selector,
  all_properties,
  negation,
  unary_plus,
  add,
  concatenate,
  subtract,
  multiply,
  divide,
  modulo,
  power,
  /// two or more, with `comparators` between them
  comparison,
  starts_with,
  ends_with,
  contains,
  matches,
  in,
  is_null,
  is_not_null,
  /// subject; the type is `tested_type`
  has_type,
  logical_not,
  logical_and,
  logical_or,
  logical_xor,
  /// optional subject, optional default, then pairs of condition and result
  case_of,
  /// a condition, where a CASE with a subject has more than a value after WHEN
  case_test,
  /// Inside that condition. The CASE keeps its subject in `variable`.
  case_subject,
  /// the arguments of the function `name`
  call,
  /// the arguments, which are evaluated until one is not null
  coalesce,
  /// the arguments, none for count(*); the result is in `variable`
  aggregate,
  /// list, optional predicate, optional projection
  comprehension,
  /// list, predicate
  all,
  any,
  none,
  single,
  /// list, initial value, step
  reduce,
  /// subject, test; a test is made of the next four kinds and of logical operators
  has_labels,
  label,
  any_label,
  /// names, of which the subject must have all, or one
  dynamic_labels,
  dynamic_any_label,
  /// These four have a `subquery`. A `pattern` is an `exists` that is written as a bare pattern.
  pattern,
  exists,
  count,
  collect,
};

enum class comparator : std::uint8_t { equal, not_equal, less, less_or_equal, greater, greater_or_equal };

enum class aggregate_kind : std::uint8_t {
  count,
  sum,
  avg,
  min,
  max,
  collect,
  stdev,
  stdev_population,
  percentile_continuous,
  percentile_discrete,
};

struct expression;
using expression_ptr = std::shared_ptr<expression>;

struct expression {
  expression_kind kind = expression_kind::literal;
  /// DISTINCT in a call.
  bool distinct = false;
  /// A map has a key twice.
  bool repeats_key = false;
  std::uint16_t height = 1;
  offset at = 0;
  std::vector<expression_ptr> operands;
  value constant;
  /// Also the name of a variable, parameter, function or list element, and the text of a subquery.
  symbol name;
  std::vector<std::string> keys;
  std::vector<comparator> comparators;
  std::shared_ptr<query> subquery;
  std::shared_ptr<const type_spec> tested_type;

  // The binder sets these.
  /// Also the slot of a list's element, and the number of a parameter.
  slot variable = no_slot;
  slot accumulator = no_slot;
  aggregate_kind aggregate = aggregate_kind::count;
  const function* callee = nullptr;
  /// Two evaluations may differ. Set on calls and subqueries.
  bool is_volatile = false;
  /// The variables that a subquery reads from outside.
  std::vector<slot> captured;

  /// The planner sets this for a subquery. For a COUNT that reads a degree, it also sets `variable` to its place.
  std::shared_ptr<const plan_operator> plan;

  const expression& operand(std::size_t i) const { return *operands[i]; }
};

/// Fails if the tree becomes too high.
expression_ptr make_expression(expression_kind kind, offset at, std::vector<expression_ptr> operands = {});

/// Whether it declares a variable for the elements of its first operand.
inline bool iterates(const expression& e) {
  return e.kind >= expression_kind::comprehension && e.kind <= expression_kind::reduce;
}

/// The slots that a bound expression reads and does not declare itself, sorted.
std::vector<slot> free_slots(const expression& e);
bool is_volatile(const expression& e);

/// Cypher text that is equal for expressions that differ only in spacing, parentheses and the case of keywords.
std::string canonical_text(const expression& e);

}  // namespace waggle::graph_query
