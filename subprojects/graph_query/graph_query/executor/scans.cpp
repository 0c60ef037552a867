#include "graph_query/executor/scans.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "graph_query/executor/evaluator.hpp"
#include "graph_query/executor/hash_tables.hpp"
#include "graph_query/executor/read_ahead.hpp"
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

/// Binds and emits each entity that `scan` visits.
bool emit_scanned(scan_target target, context& c, consumer emit, function_ref<bool(graph::id_visitor)> scan) {
  read_ahead waiting(target.kind, target.variable, c);
  const auto emit_waiting = [&] {
    while (!waiting.empty())
      if (!binding(target, c, emit)(waiting.take())) return false;
    return true;
  };
  return scan([&](entity_id id) { return !waiting.add(id) || emit_waiting(); }) && emit_waiting();
}

bool emit_range(scan_target target, const std::string& index, const value& low, const value& high, context& c,
                consumer emit) {
  return emit_scanned(target, c, emit,
                      [&](graph::id_visitor visit) { return c.data.scan_index(index, low, high, visit); });
}

/// Visits the value, or with `many` its distinct elements. Null equals nothing, and is skipped.
bool for_each_sought(const expression& sought, bool many, context& c, function_ref<bool(const value&)> visit) {
  const auto given = evaluate_as(many ? types::list : types::any, "IN", sought, c);
  if (given.is_null()) return true;
  if (!many) return visit(given);
  row_table seen(1);
  for (const auto& item : given.as_list()) {
    budget::spend();
    if (!item.is_null() && seen.insert({&item, 1}).is_new && !visit(item)) return false;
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
    return emit_scanned({entity_kind::node, variable}, c, emit,
                        [&](graph::id_visitor visit) { return c.data.scan(entity_kind::node, visit); });
  };
}

row_step scan_label(slot variable, const symbol& label) {
  return [variable, &label](context& c, consumer emit) {
    return emit_scanned({entity_kind::node, variable}, c, emit,
                        [&](graph::id_visitor visit) { return c.data.scan_label(c.token_of(label), visit); });
  };
}

row_step scan_relationships(slot variable, const std::vector<symbol>& types) {
  return [variable, &types](context& c, consumer emit) {
    const type_tokens wanted(types, c);
    const auto tokens = wanted.tokens();
    return c.data.scan_relationships([&](entity_id id, const relationship_record& record) {
      budget::spend(tokens.size() / 16);
      if (!tokens.empty() && std::ranges::find(tokens, record.type) == tokens.end()) return true;
      c.row[variable] = value::relationship(id, record.type);
      return emit();
    });
  };
}

row_step count_entities(entity_kind kind, std::vector<symbol> labels, std::vector<slot> results) {
  return [kind, labels = std::move(labels), results = std::move(results)](context& c, consumer emit) {
    budget::spend(labels.size() + results.size());
    auto count = labels.empty() ? c.data.count(kind) : 0;
    for (const auto& label : labels) count += c.data.count(kind, c.token_of(label));
    for (const auto s : results) c.row[s] = value::integer(count);
    return emit();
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
    const auto seek = [&](const value& key) {
      // The index would find NaN, which equals nothing.
      return equals(key, key) != true || emit_range(target, index, key, key, c, emit);
    };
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
    return emit_range(target, index, from, to, c, emit);
  };
}

row_step seek_prefix(scan_target target, std::string index, const expression& prefix) {
  return [target, index = std::move(index), &prefix](context& c, consumer emit) {
    const auto from = evaluate(prefix, c);
    if (!from.is(value_type::string)) return true;
    // No UTF-8 text has the byte 0xff.
    return emit_range(target, index, from, value::string(from.as_string() + '\xff'), c, emit);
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
