#include "graph_query/syntax/expression.hpp"

#include <algorithm>
#include <array>

#include "graph_query/budget.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/values/printing.hpp"
#include "graph_query/values/type_spec.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

void collect_free_slots(const expression& e, std::vector<slot>& slots) {
  budget::spend(1 + e.captured.size());
  const auto first = static_cast<std::ptrdiff_t>(slots.size());
  if (e.kind == expression_kind::variable || e.kind == expression_kind::aggregate) {
    slots.push_back(e.variable);
    return;
  }
  slots.insert(slots.end(), e.captured.begin(), e.captured.end());
  for (const auto& operand : e.operands)
    if (operand) collect_free_slots(*operand, slots);
  if (!iterates(e)) return;
  const auto is_local = [&](slot s) { return s == e.variable || s == e.accumulator; };
  slots.erase(std::remove_if(slots.begin() + first, slots.end(), is_local), slots.end());
}

class expression_printer {
 public:
  std::string take() { return std::move(out_); }

  void print(const expression& e, bool in_labels = false) {
    using enum expression_kind;
    budget::spend_on_bytes(e.name.text.size());
    switch (e.kind) {
      case literal: return format(e, "", literal_text(e.constant));
      case parameter: return format(e, "$", quoted_name(e.name.text));
      case variable:
      case label: return format(e, "", quoted_name(e.name.text));
      case property: return format(e, "@.", quoted_name(e.name.text));
      case selector: return format(e, ".", quoted_name(e.name.text));
      case all_properties: return format(e, ".*");
      case subscript: return format(e, "@[#]");
      case slice: return format(e, "@[#..#]");
      case list: return enclosed(e, "[", "]");
      case map:
      case map_projection: return entries(e);
      case negation: return format(e, "-@");
      case unary_plus: return format(e, "+@");
      case add: return format(e, "@ + @");
      case concatenate: return format(e, "@ || @");
      case subtract: return format(e, "@ - @");
      case multiply: return format(e, "@ * @");
      case divide: return format(e, "@ / @");
      case modulo: return format(e, "@ % @");
      case power: return format(e, "@ ^ @");
      case comparison: return joined(e, "", false);
      case starts_with: return format(e, "@ STARTS WITH @");
      case ends_with: return format(e, "@ ENDS WITH @");
      case contains: return format(e, "@ CONTAINS @");
      case matches: return format(e, "@ =~ @");
      case in: return format(e, "@ IN @");
      case is_null: return format(e, "@ IS NULL");
      case is_not_null: return format(e, "@ IS NOT NULL");
      case has_type: return format(e, "@ IS :: ", e.tested_type->text());
      case case_test: return format(e, "#");
      case case_subject: return;
      case logical_not: return joined(e, in_labels ? "!" : "NOT ", in_labels);
      case logical_and: return joined(e, in_labels ? "&" : " AND ", in_labels);
      case logical_or: return joined(e, in_labels ? "|" : " OR ", in_labels);
      case logical_xor: return joined(e, " XOR ", false);
      case case_of: return branches(e);
      case call:
      case coalesce:
      case aggregate: return invocation(e);
      case comprehension:
        out_ += "[" + quoted_name(e.name.text);
        return format(e, std::string(" IN #") + (e.operands[1] ? " WHERE #" : "#") + (e.operands[2] ? " | #]" : "]"));
      case all: return quantifier(e, "all(");
      case any: return quantifier(e, "any(");
      case none: return quantifier(e, "none(");
      case single: return quantifier(e, "single(");
      case reduce: return reduction(e);
      case has_labels: format(e, "@:"); return operand(e.operand(1), true);
      case any_label: return format(e, "%");
      case dynamic_labels: return format(e, "$(#)");
      case dynamic_any_label: return format(e, "$any(#)");
      case pattern:
      case exists:
      case count:
      case collect: return format(e, "", e.name.text);
    }
  }

 private:
  void operand(const expression& e, bool in_labels = false) {
    const bool is_operator = e.kind >= expression_kind::negation && e.kind <= expression_kind::logical_xor;
    if (is_operator) out_ += '(';
    print(e, in_labels);
    if (is_operator) out_ += ')';
  }

  /// `#` stands for the next operand, and `@` for it in parentheses if it is an operator.
  void format(const expression& e, std::string_view layout, std::string_view suffix = {}) {
    auto next = e.operands.begin();
    for (const char c : layout) {
      if (c != '@' && c != '#') {
        out_ += c;
      } else if (const auto& part = *next++; part) {
        c == '@' ? operand(*part) : print(*part);
      }
    }
    budget::spend_on_bytes(suffix.size());
    out_ += suffix;
  }

  void enclosed(const expression& e, std::string_view open, std::string_view close) {
    out_ += open;
    for (std::size_t i = 0; i < e.operands.size(); ++i) {
      if (i > 0) out_ += ", ";
      print(e.operand(i));
    }
    out_ += close;
  }

  void joined(const expression& e, std::string_view word, bool in_labels) {
    constexpr std::array<std::string_view, 6> signs = {" = ", " <> ", " < ", " <= ", " > ", " >= "};
    for (std::size_t i = 0; i < e.operands.size(); ++i) {
      if (i > 0 && !e.comparators.empty()) word = signs.at(static_cast<std::size_t>(e.comparators[i - 1]));
      if (i > 0 || e.operands.size() == 1) out_ += word;
      operand(e.operand(i), in_labels);
    }
  }

  void entries(const expression& e) {
    const auto first = e.operands.size() - e.keys.size();
    format(e, first == 0 ? "{" : "@ {");
    for (std::size_t i = 0; i < e.keys.size(); ++i) {
      const auto& entry = e.operand(first + i);
      if (i > 0) out_ += ", ";
      if (entry.kind != expression_kind::selector && entry.kind != expression_kind::all_properties)
        out_ += quoted_name(e.keys[i]) + ": ";
      print(entry);
    }
    out_ += '}';
  }

  void branches(const expression& e) {
    format(e, e.operands[0] ? "CASE #" : "CASE");
    for (std::size_t i = 2; i < e.operands.size(); ++i) {
      out_ += i % 2 == 0 ? " WHEN " : " THEN ";
      print(e.operand(i));
    }
    if (e.operands[1]) {
      out_ += " ELSE ";
      print(e.operand(1));
    }
    out_ += " END";
  }

  void invocation(const expression& e) {
    out_ += ascii_lower(e.name.text);
    const bool counts_rows = e.kind == expression_kind::aggregate && e.operands.empty();
    enclosed(e, e.distinct ? "(DISTINCT " : "(", counts_rows ? "*)" : ")");
  }

  void quantifier(const expression& e, std::string_view name) {
    out_.append(name).append(quoted_name(e.name.text));
    format(e, " IN # WHERE #)");
  }

  void reduction(const expression& e) {
    out_ += "reduce(" + quoted_name(e.keys[0]) + " = ";
    print(e.operand(1));
    out_ += ", " + quoted_name(e.name.text);
    format(e, " IN # | ");
    print(e.operand(2));
    out_ += ')';
  }

  std::string out_;
};

}  // namespace

expression_ptr make_expression(expression_kind kind, offset at, std::vector<expression_ptr> operands) {
  budget::spend();
  budget::charge(sizeof(expression));
  auto e = std::make_shared<expression>();
  e->kind = kind;
  e->at = at;
  e->operands = std::move(operands);
  for (const auto& operand : e->operands)
    if (operand) e->height = std::max<std::uint16_t>(e->height, operand->height + 1);
  if (e->height > limits::nesting)
    fail_at(at, errors::too_complex, "Expressions nest at most {} deep", limits::nesting);
  return e;
}

std::vector<slot> free_slots(const expression& e) {
  std::vector<slot> slots;
  collect_free_slots(e, slots);
  std::sort(slots.begin(), slots.end());
  slots.erase(std::unique(slots.begin(), slots.end()), slots.end());
  return slots;
}

bool is_volatile(const expression& e) {
  return e.is_volatile || std::ranges::any_of(e.operands, [](const auto& part) { return part && is_volatile(*part); });
}

std::string canonical_text(const expression& e) {
  expression_printer printer;
  printer.print(e);
  return printer.take();
}

}  // namespace waggle::graph_query
