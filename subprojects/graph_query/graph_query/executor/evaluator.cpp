#include "graph_query/executor/evaluator.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>

#include "graph_query/executor/plan.hpp"
#include "graph_query/functions/spatial_functions.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/syntax/clauses.hpp"
#include "graph_query/temporal/components.hpp"
#include "graph_query/values/arithmetic.hpp"
#include "graph_query/values/comparison.hpp"
#include "graph_query/values/type_spec.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

/// Empty for null.
using truth = std::optional<bool>;

value value_of(truth t) { return t ? value::boolean(*t) : value(); }

truth truth_of(const expression& e, context& c) {
  const auto v = evaluate_as(types::boolean, "A condition", e, c);
  return v.is_null() ? truth() : v.as_boolean();
}

value or_null(const value* found) { return found ? readable(*found) : value(); }

value member_of(const value& subject, const std::string& key, token key_token, context& c) {
  if (subject.is_in(types::entity)) return or_null(find(*existing(c.data, subject).properties, key_token));
  if (subject.is(value_type::map)) return or_null(find(subject.as_map(), key));
  if (subject.is_in(types::temporal | types::duration)) return component_of(subject, key);
  if (subject.is(value_type::point)) return component_of(subject.as_point(), key);
  if (subject.is_null()) return {};
  fail(errors::wrong_type, "Type {} has no property `{}`", name_of(subject.type()), key);
}

value property_of(const value& subject, const symbol& key, context& c) {
  return member_of(subject, key.text, subject.is_in(types::entity) ? c.token_of(key) : no_token, c);
}

const value& property_in_place(const expression& e, context& c, value& result) {
  static const value null;
  const auto& subject = e.operand(0);
  if (subject.kind != expression_kind::variable) return result = property_of(evaluate(subject, c), e.name, c);
  const auto& owner = c.row[subject.variable];
  if (!owner.is_in(types::entity)) return result = property_of(owner, e.name, c);
  c.parts_read[subject.variable] |= parts::properties;
  const auto* node = owner.is(value_type::node) ? c.data.node(owner.id()) : nullptr;
  const auto* found = find(node ? node->properties : *existing(c.data, owner).properties, c.token_of(e.name));
  if (found && found->is(value_type::embedding)) return result = readable(*found);
  return found ? *found : null;
}

/// Whether it is null, without reading an embedding.
bool is_absent(const expression& e, context& c) {
  const bool is_of_variable = e.kind == expression_kind::property && e.operand(0).kind == expression_kind::variable;
  if (!is_of_variable || !c.row[e.operand(0).variable].is_in(types::entity)) return evaluate(e, c).is_null();
  c.parts_read[e.operand(0).variable] |= parts::properties;
  return !find(*existing(c.data, c.row[e.operand(0).variable]).properties, c.token_of(e.name));
}

value element_at(const value& subject, const value& index, context& c) {
  if (subject.is_null() || index.is_null()) return {};
  if (subject.is(value_type::bytes)) return element_at(bytes_as_list(subject), index, c);
  if (subject.is_in(types::map | types::entity)) {
    if (!index.is(value_type::string))
      fail(errors::key_not_string, "A key must be a STRING, but is {}", name_of(index.type()));
    budget::spend_on_bytes(index.weight());
    return member_of(subject, index.as_string(), c.data.find_token(index.as_string()), c);
  }
  if (!subject.is(value_type::list) || !index.is(value_type::integer))
    fail(errors::wrong_type, "{} cannot be indexed by {}", name_of(subject.type()), name_of(index.type()));
  const auto& items = subject.as_list();
  const auto i = index.as_integer() + (index.as_integer() < 0 ? std::ssize(items) : 0);
  return i >= 0 && i < std::ssize(items) ? items[static_cast<std::size_t>(i)] : value();
}

value slice_of(const expression& e, context& c) {
  const auto list = bytes_as_list(evaluate_as(types::list | types::bytes, "A slice", e.operand(0), c));
  if (list.is_null()) return {};
  const auto size = std::ssize(list.as_list());
  std::array<std::int64_t, 2> bounds = {0, size};
  for (std::size_t i = 0; i < 2; ++i) {
    if (!e.operands[i + 1]) continue;
    const auto bound = evaluate_as(types::integer, "The bound of a slice", e.operand(i + 1), c);
    if (bound.is_null()) return {};
    bounds.at(i) = std::clamp<std::int64_t>(bound.as_integer() + (bound.as_integer() < 0 ? size : 0), 0, size);
  }
  const auto first = list.as_list().begin();
  return value::list({first + bounds[0], first + std::max(bounds[0], bounds[1])});
}

value list_of(const expression& e, context& c) {
  value_list items;
  items.reserve(e.operands.size());
  for (const auto& item : e.operands) items.push_back(evaluate(*item, c));
  return value::list(std::move(items));
}

value map_of(const expression& e, context& c) {
  const auto first = e.operands.size() - e.keys.size();
  const auto subject =
      first == 0 ? value() : evaluate_as(types::map | types::entity, "A map projection", e.operand(0), c);
  if (first != 0 && subject.is_null()) return {};
  const auto is_all = [](const expression_ptr& entry) { return entry->kind == expression_kind::all_properties; };
  // The other entries override those of `.*`, wherever it stands.
  auto entries =
      std::ranges::any_of(e.operands, is_all) ? properties_of(c.data, subject, e.keys).as_map() : value_map();
  entries.reserve(entries.size() + e.keys.size());
  for (std::size_t i = 0; i < e.keys.size(); ++i) {
    const auto& entry = e.operands[first + i];
    if (is_all(entry)) continue;
    const bool selects = entry->kind == expression_kind::selector;
    entries.emplace_back(e.keys[i], selects ? property_of(subject, entry->name, c) : evaluate(*entry, c));
  }
  return value::map(std::move(entries));
}

truth compared(comparator sign, const value& a, const value& b) {
  if (sign == comparator::equal || sign == comparator::not_equal) {
    const auto same = equals(a, b);
    return same ? truth(*same == (sign == comparator::equal)) : same;
  }
  const auto result = compare(a, b);
  if (!result) return {};
  switch (sign) {
    case comparator::less: return std::is_lt(*result);
    case comparator::less_or_equal: return std::is_lteq(*result);
    case comparator::greater: return std::is_gt(*result);
    default: return std::is_gteq(*result);
  }
}

/// Three-valued AND (`decisive` is false) or OR (true) over `count` terms, which are evaluated as far as needed.
template <class Term>
truth fold_terms(bool decisive, std::size_t count, const Term& term) {
  truth result = !decisive;
  for (std::size_t i = 0; i < count; ++i) {
    const truth t = term(i);
    if (t == decisive) return t;
    if (!t.has_value()) result.reset();
  }
  return result;
}

truth comparison_chain(const expression& e, context& c) {
  if (e.comparators.size() == 1) {
    value first;
    value second;
    const auto& left = evaluate_in_place(e.operand(0), c, first);
    return compared(e.comparators[0], left, evaluate_in_place(e.operand(1), c, second));
  }
  auto right = evaluate(e.operand(0), c);
  return fold_terms(false, e.comparators.size(), [&](std::size_t i) {
    const auto left = std::exchange(right, evaluate(e.operand(i + 1), c));
    return compared(e.comparators[i], left, right);
  });
}

truth is_among(const expression& e, context& c) {
  const auto item = evaluate(e.operand(0), c);
  const auto list = evaluate(e.operand(1), c);
  return list.is_null() ? truth() : c.lists.contains(list.is(value_type::bytes) ? bytes_as_list(list) : list, item);
}

truth odd_number_true(const expression& e, context& c) {
  bool odd = false;
  bool unknown = false;
  for (const auto& operand : e.operands) {
    const auto t = truth_of(*operand, c);
    odd = odd != t.value_or(false);
    unknown = unknown || !t.has_value();
  }
  return unknown ? truth() : odd;
}

truth text_test(const expression& e, context& c) {
  const auto left = evaluate(e.operand(0), c);
  const auto right = evaluate(e.operand(1), c);
  if (!left.is(value_type::string) || !right.is(value_type::string)) return {};
  const auto& text = left.as_string();
  const auto& part = right.as_string();
  budget::spend_on_bytes(text.size() + part.size());
  switch (e.kind) {
    case expression_kind::starts_with: return text.starts_with(part);
    case expression_kind::ends_with: return text.ends_with(part);
    case expression_kind::contains: return find_text(text, part) != std::string_view::npos;
    default: return c.env.regexes.compiled(part).matches(text);
  }
}

value chosen_branch(const expression& e, context& c) {
  const auto subject = e.operands[0] ? evaluate(e.operand(0), c) : value();
  if (e.variable != no_slot) c.row[e.variable] = subject;
  for (std::size_t i = 2; i < e.operands.size(); i += 2) {
    const bool is_condition = !e.operands[0] || e.operand(i).kind == expression_kind::case_test;
    if (is_condition ? holds(e.operand(i), c) : equals(subject, evaluate(e.operand(i), c)) == true)
      return evaluate(e.operand(i + 1), c);
  }
  return e.operands[1] ? evaluate(e.operand(1), c) : value();
}

value call_function(const expression& e, context& c) {
  const auto& f = *e.callee;
  std::array<value, function::parameters_max> arguments;
  bool has_null = false;
  for (std::size_t i = 0; i < e.operands.size(); ++i) {
    const auto& argument = arguments.at(i) = evaluate(e.operand(i), c);
    budget::spend_on_bytes(argument.weight());
    has_null = has_null || argument.is_null();
    if (!argument.is_null() && !argument.is_in(f.parameters.at(i)))
      fail(errors::wrong_argument, "{}() takes {}, but got {}", f.name, names_of(f.parameters.at(i)),
           name_of(argument.type()));
  }
  if (has_null && f.nulls != behaviour::takes_null) return {};
  return f.call({std::span(arguments).first(e.operands.size()), c.env});
}

value first_not_null(const expression& e, context& c) {
  for (const auto& operand : e.operands)
    if (auto v = evaluate(*operand, c); !v.is_null()) return v;
  return {};
}

truth quantified(const expression& e, std::span<const value> items, context& c) {
  const auto term = [&](std::size_t i) {
    c.row[e.variable] = items[i];
    return truth_of(e.operand(1), c);
  };
  if (e.kind == expression_kind::all) return fold_terms(false, items.size(), term);
  if (e.kind != expression_kind::single) {
    const auto any = fold_terms(true, items.size(), term);
    return any ? truth(*any == (e.kind == expression_kind::any)) : any;
  }
  int found = 0;
  const auto several = fold_terms(true, items.size(), [&](std::size_t i) {
    const auto t = term(i);
    return t == true ? truth(++found > 1) : t;
  });
  return several ? truth(found == 1) : several;
}

value iterate(const expression& e, context& c) {
  const auto list = bytes_as_list(evaluate(e.operand(0), c));
  if (list.is_null()) return {};
  if (e.kind == expression_kind::reduce) {
    c.row[e.accumulator] = evaluate(e.operand(1), c);
    for (const auto& item : items_or_itself(list)) {
      c.row[e.variable] = item;
      c.row[e.accumulator] = evaluate(e.operand(2), c);
    }
    return std::move(c.row[e.accumulator]);
  }
  if (e.kind != expression_kind::comprehension) return value_of(quantified(e, items_or_itself(list), c));
  value_list results;
  for (const auto& item : items_or_itself(list)) {
    budget::spend();
    c.row[e.variable] = item;
    if (!e.operands[1] || holds(e.operand(1), c)) results.push_back(e.operands[2] ? evaluate(e.operand(2), c) : item);
  }
  return value::list(std::move(results));
}

bool passes_label_test(const expression& test, std::span<const token> labels, context& c) {
  budget::spend(1 + labels.size() / 16);
  const auto has = [&](token label) { return std::ranges::find(labels, label) != labels.end(); };
  const auto has_named = [&](const std::string& name) {
    budget::spend(1 + labels.size() / 16);
    return has(c.data.find_token(name));
  };
  const auto passes = [&](const expression_ptr& part) { return passes_label_test(*part, labels, c); };
  switch (test.kind) {
    case expression_kind::label: return has(c.token_of(test.name));
    case expression_kind::logical_not: return !passes(test.operands[0]);
    case expression_kind::logical_and: return std::ranges::all_of(test.operands, passes);
    case expression_kind::logical_or: return std::ranges::any_of(test.operands, passes);
    case expression_kind::dynamic_labels: return std::ranges::all_of(label_names(test, c), has_named);
    case expression_kind::dynamic_any_label: return std::ranges::any_of(label_names(test, c), has_named);
    default: return !labels.empty();
  }
}

value label_test(const expression& e, context& c) {
  value computed;
  const auto& subject = evaluate_in_place(e.operand(0), c, computed);
  if (subject.is(value_type::node) && e.operand(1).kind == expression_kind::label)
    return value::boolean(c.data.has_label(subject.id(), c.token_of(e.operand(1).name)));
  if (subject.is_null()) return {};
  if (!subject.is_in(types::entity)) refuse_type(types::entity, "A label test", e.operand(0), subject);
  const auto type = subject.relationship_type();
  const auto labels =
      subject.is(value_type::node) ? c.data.view(entity_kind::node, subject.id()).labels : std::span(&type, 1);
  return value::boolean(passes_label_test(e.operand(1), labels, c));
}

value subquery_result(const expression& e, context& c) {
  if (e.kind == expression_kind::exists || e.kind == expression_kind::pattern)
    return value::boolean(!run(e.plan, c, [] { return false; }));
  if (e.variable != no_slot) return run(e.plan, c, [] { return false; }) ? value::integer(0) : c.row[e.variable];
  std::int64_t count = 0;
  value_list items;
  reservation memory;
  run(e.plan, c, [&] {
    ++count;
    if (e.kind != expression_kind::collect) return true;
    memory.add(2 * sizeof(value));
    items.push_back(c.row[e.subquery->columns[0].variable]);
    return true;
  });
  memory.clear();
  return e.kind == expression_kind::count ? value::integer(count) : value::list(std::move(items));
}

value binary(value (*operation)(const value&, const value&), const expression& e, context& c) {
  const auto left = evaluate(e.operand(0), c);
  return operation(left, evaluate(e.operand(1), c));
}

value compute(const expression& e, context& c) {
  using kind = expression_kind;
  switch (e.kind) {
    case kind::subscript: {
      value computed;
      const auto& subject = evaluate_in_place(e.operand(0), c, computed);
      return element_at(subject, evaluate(e.operand(1), c), c);
    }
    case kind::slice: return slice_of(e, c);
    case kind::list: return list_of(e, c);
    case kind::map:
    case kind::map_projection: return map_of(e, c);
    case kind::negation: return negate(evaluate(e.operand(0), c));
    case kind::unary_plus: return evaluate_as(types::number | types::duration, "A sign", e.operand(0), c);
    case kind::add: return binary(add, e, c);
    case kind::concatenate: return binary(joined, e, c);
    case kind::subtract: return binary(subtract, e, c);
    case kind::multiply: return binary(multiply, e, c);
    case kind::divide: return binary(divide, e, c);
    case kind::modulo: return binary(modulo, e, c);
    case kind::power: return binary(power, e, c);
    case kind::comparison: return value_of(comparison_chain(e, c));
    case kind::starts_with:
    case kind::ends_with:
    case kind::contains:
    case kind::matches: return value_of(text_test(e, c));
    case kind::in: return value_of(is_among(e, c));
    case kind::is_null: return value::boolean(is_absent(e.operand(0), c));
    case kind::is_not_null: return value::boolean(!is_absent(e.operand(0), c));
    case kind::has_type: return value::boolean(e.tested_type->contains(evaluate(e.operand(0), c)));
    case kind::case_test: return evaluate(e.operand(0), c);
    case kind::case_subject: return c.row[e.variable];
    case kind::logical_not: {
      const auto t = truth_of(e.operand(0), c);
      return t ? value::boolean(!*t) : value();
    }
    case kind::logical_and:
    case kind::logical_or:
      return value_of(fold_terms(e.kind == kind::logical_or, e.operands.size(),
                                 [&](std::size_t i) { return truth_of(e.operand(i), c); }));
    case kind::logical_xor: return value_of(odd_number_true(e, c));
    case kind::case_of: return chosen_branch(e, c);
    case kind::call: return call_function(e, c);
    case kind::coalesce: return first_not_null(e, c);
    case kind::has_labels: return label_test(e, c);
    default: return iterates(e) ? iterate(e, c) : subquery_result(e, c);
  }
}

}  // namespace

const value& evaluate_in_place(const expression& e, context& c, value& result) {
  budget::spend();
  if (e.kind == expression_kind::variable || e.kind == expression_kind::aggregate) return c.row[e.variable];
  if (e.kind == expression_kind::literal) return e.constant;
  if (e.kind == expression_kind::parameter) return c.parameters[e.variable];
  try {
    if (e.kind == expression_kind::property) return property_in_place(e, c, result);
    return result = compute(e, c);
  } catch (query_error& error) {
    if (error.at == no_offset) error.at = e.at;
    throw;
  }
}

value evaluate(const expression& e, context& c) {
  value result;
  if (const auto& found = evaluate_in_place(e, c, result); &found != &result) result = found;
  return result;
}

void refuse_type(type_set expected, std::string_view user, const expression& e, const value& given) {
  fail_at(e.at, errors::wrong_type, "{} takes {}, but got {}", user, names_of(expected), name_of(given.type()));
}

value evaluate_as(type_set expected, std::string_view user, const expression& e, context& c) {
  auto v = evaluate(e, c);
  if (!v.is_null() && !v.is_in(expected)) refuse_type(expected, user, e, v);
  return v;
}

bool holds(const expression& condition, context& c) { return truth_of(condition, c) == true; }

std::uint64_t evaluate_row_count(const expression& e, context& c) {
  const auto count = evaluate(e, c);
  if (!count.is(value_type::integer))
    fail_at(e.at, errors::wrong_static_type, "A number of rows takes INTEGER, but got {}", name_of(count.type()));
  if (count.as_integer() < 0) fail_at(e.at, errors::negative_count, "A number of rows cannot be negative");
  return static_cast<std::uint64_t>(count.as_integer());
}

std::vector<std::string> label_names(const expression& labels, context& c) {
  if (labels.kind == expression_kind::label) return {labels.name.text};
  std::vector<std::string> names;
  reservation memory;
  const auto add_name = [&](const std::string& name) {
    budget::spend_on_bytes(name.size());
    memory.add(sizeof(std::string) + name.size());
    names.push_back(name);
  };
  if (labels.kind == expression_kind::logical_and) {
    for (const auto& part : labels.operands)
      for (const auto& name : label_names(*part, c)) add_name(name);
    return names;
  }
  const auto given = evaluate(labels.operand(0), c);
  for (const auto& name : given.is(value_type::list) ? std::span(given.as_list()) : std::span(&given, 1)) {
    if (!name.is(value_type::string))
      fail_at(labels.at, errors::wrong_type, "A label or type must be a STRING, but is {}", name_of(name.type()));
    add_name(name.as_string());
  }
  return names;
}

}  // namespace waggle::graph_query
