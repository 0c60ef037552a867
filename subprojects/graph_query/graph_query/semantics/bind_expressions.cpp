#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/functions/aggregate_signatures.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/semantics/binder.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

const aggregate_signature* aggregate_of(const expression& e) {
  if (e.kind != expression_kind::call && e.kind != expression_kind::aggregate) return nullptr;
  for (const auto& signature : aggregate_signatures)
    if (equal_ignoring_case(signature.name, e.name.text)) return &signature;
  return nullptr;
}

bool mentions(const expression& e, const std::set<std::string>& variables) {
  if (variables.empty()) return false;
  if (e.subquery || (e.kind == expression_kind::variable && variables.contains(e.name.text))) return true;
  return std::ranges::any_of(e.operands, [&](const auto& part) { return part && mentions(*part, variables); });
}

bool is_variable_or_its_property(const expression& e) {
  return e.kind == expression_kind::variable ||
         (e.kind == expression_kind::property && is_variable_or_its_property(e.operand(0)));
}

void check_argument_count(const expression& call, std::size_t least, std::size_t most) {
  const auto given = call.operands.size();
  if (given >= least && given <= most) return;
  const auto* bound = least == most ? "" : given < least ? "at least " : "at most ";
  fail_at(call.at, errors::wrong_argument_count, "{}() takes {}{} argument(s), but got {}", call.name.text, bound,
          given < least ? least : most, given);
}

/// `size([pattern | 1])` is `COUNT { pattern }`, which needs no list.
bool count_instead_of_size(expression& call) {
  if (!equal_ignoring_case(call.name.text, "size") || call.operands.size() != 1) return false;
  const auto list = call.operands[0];
  if (list->kind != expression_kind::collect || !list->name.text.starts_with('[')) return false;
  call = std::move(*list);
  call.kind = expression_kind::count;
  call.name.text = "size(" + call.name.text + ")";
  return true;
}

/// Declares the element of a list for as long as it lives, hiding a variable of the same name.
class local_variable {
 public:
  local_variable(scope& names, std::set<std::string>& locals, const std::string& name, const variable& v)
      : names_(names), locals_(locals), name_(name), hidden_(names.extract(name)), is_new_(locals.insert(name).second) {
    names.emplace(name, v);
  }
  ~local_variable() {
    names_.erase(name_);
    names_.insert(std::move(hidden_));
    if (is_new_) locals_.erase(name_);
  }
  local_variable(const local_variable&) = delete;
  local_variable& operator=(const local_variable&) = delete;

 private:
  scope& names_;
  std::set<std::string>& locals_;
  const std::string& name_;
  scope::node_type hidden_;
  bool is_new_;
};

class expression_binder {
 public:
  expression_binder(analysis& a, scope& names, const projection_view* view, const expression& root)
      : a_(a), names_(names), view_(view), beside_aggregates_(view && has_aggregate(root)) {}

  static_type bind(expression& e) {
    budget::spend();
    if (const auto* column = column_for(e)) {
      e = {.kind = expression_kind::variable, .at = e.at, .name = {canonical_text(e)}, .variable = column->place};
      return column->type;
    }
    return bind_parts(e);
  }

  static_type expect(expression& e, type_set expected, std::string_view user) {
    const auto type = bind(e);
    if (!type.fits(expected))
      fail_at(e.at, errors::wrong_static_type, "{} takes {}, but got {}", user, names_of(expected),
              names_of(type.possible));
    return type;
  }

  void condition(expression& e) {
    if (e.kind == expression_kind::pattern) return bind_subquery_expression(a_, names_, e);
    expect(e, types::boolean, "A condition");
  }

 private:
  const variable* column_for(const expression& e) const {
    if (!view_ || view_->columns.empty()) return nullptr;
    // Its text lacks the subject.
    if (e.kind == expression_kind::case_subject || e.kind == expression_kind::case_test) return nullptr;
    if (e.kind == expression_kind::variable && view_->before_grouping == nullptr && names_.contains(e.name.text))
      return nullptr;
    const auto found = view_->columns.find(canonical_text(e));
    if (found == view_->columns.end() || mentions(e, locals_)) return nullptr;
    if (has_aggregate(e)) return &found->second;
    if (mentions(e, view_->redefined) || e.kind == expression_kind::literal || e.kind == expression_kind::parameter)
      return nullptr;
    if (beside_aggregates_ && !is_variable_or_its_property(e))
      fail_at(e.at, errors::ambiguous_aggregation,
              "Beside an aggregate, a grouping key must be a variable or a property; project it in a WITH first");
    return &found->second;
  }

  type_set bind_all(expression& e) {
    type_set possible = 0;
    for (const auto& operand : e.operands)
      if (operand) possible |= bind(*operand).possible;
    return possible;
  }

  static_type bind_parts(expression& e) {
    using enum expression_kind;
    switch (e.kind) {
      case literal: return {only(e.constant.type())};
      case parameter: e.variable = a_.parameter_number(e.name.text, e.at); return {};
      case variable: return bind_variable(e);
      case property: return bind_property(e);
      case slice: return bind_slice(e);
      case list: return bind_list(e);
      case map:
      case map_projection: bind_all(e); return {types::map};
      case negation:
      case unary_plus: return expect(*e.operands[0], summable, "A sign");
      case add: return {(bind_all(e) & ~types::number) == 0 ? types::number : types::scalar | types::list};
      case concatenate: return bind_arithmetic(e, types::string | types::list);
      case case_subject: e.variable = case_subject_; return {};
      case subtract: return bind_arithmetic(e, summable | types::temporal);
      case multiply:
      case divide: return bind_arithmetic(e, summable);
      case modulo:
      case power: return bind_arithmetic(e, types::number);
      case in:
        bind(*e.operands[0]);
        expect(*e.operands[1], types::list, "IN");
        return {types::boolean};
      case logical_not:
      case logical_and:
      case logical_or:
      case logical_xor:
        for (const auto& operand : e.operands) condition(*operand);
        return {types::boolean};
      case case_of: return bind_case(e);
      case call:
      case aggregate: return bind_call(e);
      case comprehension:
      case all:
      case any:
      case none:
      case single:
      case reduce: return bind_iteration(e);
      case has_labels:
        expect(*e.operands[0], types::entity, "A label test");
        bind(*e.operands[1]);
        return {types::boolean};
      case dynamic_labels:
      case dynamic_any_label: expect(*e.operands[0], types::string | types::list, "$()"); return {types::boolean};
      case pattern:
        fail_at(e.at, errors::unexpected_syntax,
                "A bare pattern can only be a condition; use EXISTS {{ }}, COUNT {{ }} or [pattern | value]");
      case exists:
      case count:
      case collect:
        bind_subquery_expression(a_, names_, e);
        return {e.kind == exists ? types::boolean : e.kind == count ? types::integer : types::list};
      case subscript:
      case selector:
      case all_properties:
      case coalesce: bind_all(e); return {};
      default: bind_all(e); return {types::boolean};
    }
  }

  static_type bind_variable(expression& e) {
    const auto& v = a_.require(names_, e.name.text, e.at);
    e.variable = v.place;
    return v.type;
  }

  static_type bind_property(expression& e) {
    const auto type = bind(*e.operands[0]);
    if (type.fits(types::entity | types::map | types::temporal | types::duration | types::point)) return {};
    // openCypher counts the misuse of a path as a syntax error.
    const auto code = type.possible == types::path ? errors::wrong_static_type : errors::wrong_type;
    fail_at(e.at, code, "Type {} has no property `{}`", names_of(type.possible), e.name.text);
  }

  static_type bind_slice(expression& e) {
    const auto list = expect(*e.operands[0], types::list, "A slice");
    for (std::size_t i = 1; i < 3; ++i)
      if (e.operands[i]) expect(*e.operands[i], types::integer, "The bound of a slice");
    return {types::list, list.elements};
  }

  static_type bind_list(expression& e) {
    const static_type type{types::list, bind_all(e)};
    if (!std::ranges::all_of(e.operands, [](const auto& item) { return item->kind == expression_kind::literal; }))
      return type;
    value_list items;
    items.reserve(e.operands.size());
    for (const auto& item : e.operands) items.push_back(item->constant);
    e = {.kind = expression_kind::literal, .at = e.at, .constant = value::list(std::move(items))};
    return type;
  }

  static_type bind_arithmetic(expression& e, type_set allowed) {
    for (const auto& operand : e.operands) expect(*operand, allowed, "This operator");
    return {allowed};
  }

  static_type bind_case(expression& e) {
    const bool has_subject = e.operands[0] != nullptr;
    if (has_subject) bind(*e.operands[0]);
    type_set possible = e.operands[1] ? bind(*e.operands[1]).possible : 0;
    for (std::size_t i = 2; i < e.operands.size(); i += 2) {
      if (e.operand(i).kind == expression_kind::case_test) {
        if (e.variable == no_slot) e.variable = a_.new_slot(e.at);
        const auto outer = std::exchange(case_subject_, e.variable);
        bind(*e.operands[i]);
        case_subject_ = outer;
      } else if (has_subject) {
        bind(*e.operands[i]);
      } else {
        condition(*e.operands[i]);
      }
      possible |= bind(*e.operands[i + 1]).possible;
    }
    return {possible};
  }

  static_type bind_iteration(expression& e) {
    const auto list = expect(*e.operands[0], types::list, "IN");
    std::optional<local_variable> accumulator;
    if (e.kind == expression_kind::reduce) {
      bind(*e.operands[1]);
      e.accumulator = a_.new_slot(e.at);
      accumulator.emplace(names_, locals_, e.keys[0], variable{e.accumulator, {}});
    }
    e.variable = a_.new_slot(e.at);
    const local_variable element(names_, locals_, e.name.text, {e.variable, {list.elements}});
    if (accumulator) {
      bind(*e.operands[2]);
      return {};
    }
    if (e.operands[1]) condition(*e.operands[1]);
    if (e.kind != expression_kind::comprehension) return {types::boolean};
    return {types::list, e.operands[2] ? bind(*e.operands[2]).possible : list.elements};
  }

  static_type bind_aggregate(expression& e, const aggregate_signature& signature) {
    if (e.kind == expression_kind::call) check_argument_count(e, signature.argument_count, signature.argument_count);
    if (view_ && view_->after_grouping && locals_.empty()) {
      bind_all(e);
      fail_at(e.at, errors::invalid_aggregation, "{}() must be one of the projected columns to be used here",
              e.name.text);
    }
    if (!view_ || !view_->aggregates || !locals_.empty())
      fail_at(e.at, errors::invalid_aggregation, "{}() is an aggregate, which belongs in an item of WITH or RETURN",
              e.name.text);
    static_type first;
    for (const auto& argument : e.operands) {
      if (has_aggregate(*argument)) fail_at(argument->at, errors::nested_aggregation, "Aggregates cannot be nested");
      const auto type = bind_typed(a_, *view_->before_grouping, *argument, signature.argument, e.name.text + "()");
      if (is_volatile(*argument))
        fail_at(argument->at, errors::not_constant,
                "An aggregate cannot take a random value; project it in a WITH first");
      if (argument == e.operands[0]) first = type;
    }
    e.kind = expression_kind::aggregate;
    e.aggregate = signature.kind;
    e.variable = a_.new_slot(e.at);
    view_->aggregates->push_back(&e);
    return {signature.result, first.possible};
  }

  /// `exists(pattern)` and `exists(n.key)`.
  static_type bind_exists(expression& e) {
    check_argument_count(e, 1, 1);
    const auto argument = e.operands[0];
    if (argument->kind == expression_kind::pattern) {
      e = std::move(*argument);
      condition(e);
    } else if (argument->kind == expression_kind::property || argument->kind == expression_kind::subscript) {
      e.kind = expression_kind::is_not_null;
      bind(*argument);
    } else {
      fail_at(argument->at, errors::wrong_static_type, "exists() takes a pattern or a property");
    }
    return {types::boolean};
  }

  static_type bind_call(expression& e) {
    if (const auto* signature = aggregate_of(e)) return bind_aggregate(e, *signature);
    if (e.distinct)
      fail_at(e.at, errors::unexpected_syntax, "Only an aggregate takes DISTINCT, and {}() is none", e.name.text);
    if (equal_ignoring_case(e.name.text, "exists")) return bind_exists(e);
    if (equal_ignoring_case(e.name.text, "coalesce")) {
      check_argument_count(e, 1, SIZE_MAX);
      e.kind = expression_kind::coalesce;
      return {bind_all(e)};
    }
    if (count_instead_of_size(e)) return bind_parts(e);
    const auto* f = e.callee = find_function(e.name.text);
    if (!f) fail_at(e.at, errors::unknown_function, "Unknown function {}(){}", e.name.text, hint_for_name(e.name.text));
    check_argument_count(e, f->parameter_count() - f->optional, f->parameter_count());
    for (std::size_t i = 0; i < e.operands.size(); ++i) expect(*e.operands[i], f->parameters.at(i), e.name.text + "()");
    e.is_volatile = f->nulls == behaviour::varies;
    if (e.is_volatile) ++a_.volatile_calls;
    return {f->result};
  }

  analysis& a_;
  scope& names_;
  const projection_view* view_;
  bool beside_aggregates_;
  std::set<std::string> locals_;
  slot case_subject_ = no_slot;
};

}  // namespace

static_type bind_expression(analysis& a, scope& names, expression& e, const projection_view* view) {
  return expression_binder(a, names, view, e).bind(e);
}

static_type bind_typed(analysis& a, scope& names, expression& e, type_set expected, std::string_view user) {
  return expression_binder(a, names, nullptr, e).expect(e, expected, user);
}

void bind_condition(analysis& a, scope& names, expression& e, const projection_view* view) {
  expression_binder(a, names, view, e).condition(e);
}

std::string_view hint_for_name(std::string_view name) {
  const auto lower = ascii_lower(name);
  if (lower.starts_with("gds.")) return "; Graph Data Science is not supported";
  return lower.starts_with("apoc.") ? "; SHOW FUNCTIONS and SHOW PROCEDURES list the supported part of APOC" : "";
}

bool has_aggregate(const expression& e) {
  budget::spend();
  return aggregate_of(e) ||
         std::ranges::any_of(e.operands, [](const auto& part) { return part && has_aggregate(*part); });
}

}  // namespace waggle::graph_query
