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

/// Visits the value, or with `many` its distinct elements. Null equals nothing, and is skipped.
bool for_each_sought(const expression& sought, bool many, context& c, function_ref<bool(const value&)> visit) {
  const auto given = evaluate(sought, c);
  if (given.is_null()) return true;
  if (!many || !given.is(value_type::list)) return visit(given);
  row_table seen(1);
  for (const auto& item : given.as_list()) {
    budget::spend();
    if (!item.is_null() && seen.insert({&item, 1}).is_new && !visit(item)) return false;
  }
  return true;
}

bool emit_range(const index_seek& seek, const index_range& range, context& c, consumer emit) {
  return emit_scanned(seek.target, c, emit,
                      [&](graph::id_visitor visit) { return c.data.scan_index(seek.index, range, visit); });
}

/// `known` has a value for some of the keys.
bool emit_sought(const index_seek& seek, value_list& known, context& c, consumer emit) {
  if (known.size() < seek.keys.size()) {
    const auto& key = seek.keys[known.size()];
    return for_each_sought(*key.sought, key.many, c, [&](const value& sought) {
      // The index would find NaN, which equals nothing.
      if (equals(sought, sought) != true) return true;
      if (!seek.is_composite) return emit_range(seek, {sought, sought}, c, emit);
      known.push_back(sought);
      const bool wanted = emit_sought(seek, known, c, emit);
      known.pop_back();
      return wanted;
    });
  }
  index_range range{.descending = seek.descending};
  if (seek.is_composite) range.prefix = known;
  if (seek.prefix) {
    range.low = evaluate(*seek.prefix, c);
    if (!range.low.is(value_type::string)) return true;
    // No UTF-8 text has the byte 0xff.
    range.high = value::string(range.low.as_string() + '\xff');
  }
  if (seek.low) range.low = evaluate(*seek.low, c);
  if (seek.low && range.low.is_null()) return true;
  if (seek.high) range.high = evaluate(*seek.high, c);
  if (seek.high && range.high.is_null()) return true;
  return emit_range(seek, range, c, emit);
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
    return c.data.scan_relationships(wanted.tokens(), [&](entity_id id, token type) {
      c.row[variable] = value::relationship(id, type);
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

row_step seek_index(index_seek seek) {
  return [seek = std::move(seek)](context& c, consumer emit) {
    value_list known;
    return emit_sought(seek, known, c, emit);
  };
}

row_step scan_label_in_order(index_seek seek, const symbol& label, const symbol& key) {
  return [seek = std::move(seek), &label, &key](context& c, consumer emit) {
    const auto emit_nulls = [&] {
      return c.data.statistics(seek.index).entries == c.data.count(entity_kind::node, c.token_of(label)) ||
             c.data.scan_label(c.token_of(label), [&](entity_id id) {
               return find(c.data.node(id)->properties, c.token_of(key)) || binding(seek.target, c, emit)(id);
             });
    };
    const index_range all{.descending = seek.descending};
    return seek.descending ? emit_nulls() && emit_range(seek, all, c, emit)
                           : emit_range(seek, all, c, emit) && emit_nulls();
  };
}

row_step unite(slot variable, std::vector<row_step> steps) {
  return [variable, steps = std::move(steps)](context& c, consumer emit) {
    id_table seen;
    return std::ranges::all_of(steps, [&](const row_step& step) {
      return step(c, [&] { return !seen.insert(c.row[variable].id()).is_new || emit(); });
    });
  };
}

row_step count_relationships(slot node, direction way, const std::vector<symbol>& types, slot result) {
  return [=, &types](context& c, consumer emit) {
    c.row[result] = value::integer(c.data.degree(c.row[node].id(), way, type_tokens(types, c).tokens()));
    return emit();
  };
}

row_step require_node(slot variable, offset at) {
  return [variable, at](context& c, consumer emit) {
    const auto& v = c.row[variable];
    if (v.is_null()) return true;
    if (!v.is(value_type::node))
      fail_at(at, errors::wrong_type, "A pattern needs a NODE here, but got {}", name_of(v.type()));
    return !c.data.has_node(v.id()) || emit();
  };
}

}  // namespace waggle::graph_query
