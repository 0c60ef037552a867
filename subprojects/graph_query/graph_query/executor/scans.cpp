#include "graph_query/executor/scans.hpp"

#include <optional>
#include <unordered_set>
#include <utility>

#include "graph_query/executor/evaluator.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

auto binding(scan_target target, context& c, consumer emit) {
  return [target, &c, emit](entity_id id) {
    c.row[target.variable] = entity_value(c.data, target.kind, id);
    return emit();
  };
}

/// Visits the value, or with `many` its distinct elements. Null equals nothing, and is skipped.
bool for_each_sought(const expression& sought, bool many, context& c, function_ref<bool(const value&)> visit) {
  const auto given = evaluate_as(many ? types::list : types::any, "IN", sought, c);
  if (given.is_null()) return true;
  if (!many) return visit(given);
  reservation memory;
  memory.add(given.as_list().size() * 3 * sizeof(value));
  std::unordered_set<value, by_equivalence, by_equivalence> seen;
  for (const auto& item : given.as_list()) {
    budget::spend();
    if (!item.is_null() && seen.insert(item).second && !visit(item)) return false;
  }
  return true;
}

std::optional<entity_id> id_in(const value& v, entity_kind kind, bool element_id) {
  if (element_id) return v.is(value_type::string) ? parse_element_id(kind, v.as_string()) : std::nullopt;
  if (v.is(value_type::integer)) return v.as_integer();
  if (!v.is(value_type::floating) || !(v.as_number() >= 0 && v.as_number() < 0x1p63)) return std::nullopt;
  const auto id = static_cast<entity_id>(v.as_number());
  return static_cast<double>(id) == v.as_number() ? std::optional(id) : std::nullopt;
}

}  // namespace

row_step scan_nodes(slot variable) {
  return [variable](context& c, consumer emit) {
    return c.data.scan(entity_kind::node, binding({entity_kind::node, variable}, c, emit));
  };
}

row_step scan_label(slot variable, const symbol& label) {
  return [variable, &label](context& c, consumer emit) {
    return c.data.scan_label(c.token_of(label), binding({entity_kind::node, variable}, c, emit));
  };
}

row_step seek_ids(scan_target target, const expression& ids, bool many, bool element_ids) {
  return [=, &ids](context& c, consumer emit) {
    return for_each_sought(ids, many, c, [&](const value& sought) {
      const auto id = id_in(sought, target.kind, element_ids);
      return !id || !c.data.view(target.kind, *id).properties || binding(target, c, emit)(*id);
    });
  };
}

row_step seek_index(scan_target target, std::string index, std::vector<const expression*> keys, bool many) {
  return [target, index = std::move(index), keys = std::move(keys), many](context& c, consumer emit) {
    const auto seek = [&](const value& key) { return c.data.scan_index(index, key, key, binding(target, c, emit)); };
    if (keys.size() == 1) return for_each_sought(*keys[0], many, c, seek);
    value_list parts;
    parts.reserve(keys.size());
    for (const auto* key : keys) parts.push_back(evaluate(*key, c));
    return seek(value::list(std::move(parts)));
  };
}

row_step seek_range(scan_target target, std::string index, const expression* low, const expression* high) {
  return [target, index = std::move(index), low, high](context& c, consumer emit) {
    const auto from = low ? evaluate(*low, c) : value();
    const auto to = high ? evaluate(*high, c) : value();
    if ((low && from.is_null()) || (high && to.is_null())) return true;
    return c.data.scan_index(index, from, to, binding(target, c, emit));
  };
}

row_step seek_prefix(scan_target target, std::string index, const expression& prefix) {
  return [target, index = std::move(index), &prefix](context& c, consumer emit) {
    const auto from = evaluate(prefix, c);
    if (!from.is(value_type::string)) return true;
    // No UTF-8 text has the byte 0xff.
    return c.data.scan_index(index, from, value::string(from.as_string() + '\xff'), binding(target, c, emit));
  };
}

row_step require_node(slot variable, offset at) {
  return [variable, at](context& c, consumer emit) {
    const auto& v = c.row[variable];
    if (v.is_null()) return true;
    if (!v.is(value_type::node))
      fail_at(at, errors::wrong_type, "A pattern needs a NODE here, but got {}", name_of(v.type()));
    return !c.data.node(v.id()) || emit();
  };
}

}  // namespace waggle::graph_query
