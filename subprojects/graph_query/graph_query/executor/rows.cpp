#include "graph_query/executor/rows.hpp"

#include <algorithm>
#include <unordered_map>

#include "graph_query/executor/evaluator.hpp"
#include "graph_query/executor/hash_tables.hpp"
#include "graph_query/functions/list_functions.hpp"
#include "graph_query/procedures/catalog.hpp"
#include "graph_query/values/arithmetic.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

/// About what a container spends on a row besides its values.
constexpr std::size_t row_overhead_bytes = 80;

std::size_t bytes_of_row(std::size_t values) { return row_overhead_bytes + values * sizeof(value); }

value_list evaluate_all(const std::vector<expression_ptr>& expressions, context& c) {
  value_list values;
  values.reserve(expressions.size());
  for (const auto& e : expressions) values.push_back(evaluate(*e, c));
  return values;
}

bool unwind_range(const unwind_clause& clause, context& c, consumer emit) {
  const auto arguments = evaluate_all(clause.list->operands, c);
  if (std::ranges::any_of(arguments, &value::is_null)) return true;
  const integer_range range(arguments);
  for (std::uint64_t i = 0; i < range.size; ++i) {
    budget::spend();
    c.row[clause.element.variable] = range[i];
    if (!emit()) return false;
  }
  return true;
}

/// Of rows that begin with their sort keys.
struct row_order {
  const std::vector<sort_item>& keys;

  bool operator()(const value_list& a, const value_list& b) const {
    budget::spend(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i)
      if (const auto result = order(a[i], b[i]); std::is_neq(result)) return std::is_lt(result) != keys[i].descending;
    return false;
  }
};

/// SIZE_MAX if all rows are needed, or if evaluating SKIP and LIMIT again could give other numbers.
std::size_t rows_needed(const projection_clause& clause, context& c) {
  if (!clause.limit || is_volatile(*clause.limit) || (clause.skip && is_volatile(*clause.skip))) return SIZE_MAX;
  return evaluate_row_count(*clause.limit, c) + (clause.skip ? evaluate_row_count(*clause.skip, c) : 0);
}

}  // namespace

row_step filter_rows(std::vector<const expression*> conditions) {
  return [conditions = std::move(conditions)](context& c, consumer emit) {
    return !std::ranges::all_of(conditions, [&](const expression* e) { return holds(*e, c); }) || emit();
  };
}

row_step project(std::vector<const projection_item*> items) {
  return [items = std::move(items)](context& c, consumer emit) {
    for (const auto* item : items) c.row[item->column.variable] = evaluate(*item->source, c);
    return emit();
  };
}

row_step unwind(const unwind_clause& clause) {
  if (clause.list->callee == find_function("range"))
    return [&clause](context& c, consumer emit) { return unwind_range(clause, c, emit); };
  return [&clause](context& c, consumer emit) {
    const auto list = bytes_as_list(evaluate(*clause.list, c));
    if (list.is_null()) return true;
    for (const auto& item : list.is(value_type::list) ? std::span(list.as_list()) : std::span(&list, 1)) {
      budget::spend();
      c.row[clause.element.variable] = item;
      if (!emit()) return false;
    }
    return true;
  };
}

row_step call_procedure(const call_clause& clause) {
  return [&clause](context& c, consumer emit) {
    const auto& callee = *clause.callee;
    value_list arguments;
    for (const auto& argument : clause.arguments) {
      const auto& input = callee.inputs[arguments.size()];
      const bool widens = input.type == types::floating;
      const auto given = evaluate_as(widens ? types::number : input.type, callee.name, *argument, c);
      arguments.push_back(widens && !given.is_null() ? value::floating(given.as_number()) : given);
    }
    arguments.resize(callee.inputs.size());
    const auto yield = [&](std::span<const value> outputs) {
      budget::spend();
      for (const auto& item : clause.yields) c.row[item.column.variable] = outputs[item.field_index];
      return emit();
    };
    const bool wanted =
        callee.call({arguments, c.data, callee.writes ? &c.writer : nullptr, yield, c.writer, c.nearest, c.procedures});
    return callee.outputs.empty() ? emit() : wanted;
  };
}

stream_step distinct_rows(std::vector<slot> key) {
  return [key = std::move(key)](context& c, row_source input, consumer emit) {
    row_table seen(key.size());
    value_list values(key.size());
    return input([&] {
      for (std::size_t i = 0; i < key.size(); ++i) values[i] = c.row[key[i]];
      return !seen.insert(values).is_new || emit();
    });
  };
}

stream_step sort_rows(const projection_clause& clause, std::vector<slot> carried) {
  return [&clause, carried = std::move(carried)](context& c, row_source input, consumer emit) {
    const auto& keys = clause.order;
    const row_order comes_before{keys};
    const auto needed = rows_needed(clause, c);
    // Each holds its sort keys, then the carried values.
    std::vector<value_list> rows;
    value_list next;
    bool was_cut = false;
    reservation memory;
    input([&] {
      next.clear();
      for (const auto& item : keys) next.push_back(evaluate(*item.key, c));
      if (needed == 0 || (was_cut && !comes_before(next, rows[needed - 1]))) return true;
      for (const auto s : carried) next.push_back(c.row[s]);
      budget::spend(next.size());
      rows.push_back(next);
      memory.grow_to(rows.size() * bytes_of_row(next.size()));
      if (rows.size() / 2 <= needed) return true;
      std::stable_sort(rows.begin(), rows.end(), comes_before);
      rows.resize(needed);
      was_cut = true;
      return true;
    });
    std::stable_sort(rows.begin(), rows.end(), comes_before);
    for (auto& row : rows) {
      budget::spend();
      for (std::size_t i = 0; i < carried.size(); ++i) c.row[carried[i]] = std::move(row[keys.size() + i]);
      if (!emit()) return false;
    }
    return true;
  };
}

stream_step sort_ties(const projection_clause& clause, std::vector<slot> carried) {
  return [&clause, carried = std::move(carried)](context& c, row_source input, consumer emit) {
    std::vector<value_list> ties;
    reservation memory;
    const auto load = [&](const value_list& row) {
      for (std::size_t i = 0; i < carried.size(); ++i) c.row[carried[i]] = row[clause.order.size() + i];
      return true;
    };
    const auto emit_ties = [&] {
      std::stable_sort(ties.begin(), ties.end(), row_order{clause.order});
      return std::ranges::all_of(std::exchange(ties, {}), [&](const value_list& row) { return load(row) && emit(); });
    };
    const auto take_row = [&] {
      value_list next;
      for (const auto& item : clause.order) next.push_back(evaluate(*item.key, c));
      for (const auto s : carried) next.push_back(c.row[s]);
      // The operators before this one go on with the row as they left it.
      if (!ties.empty() && std::is_neq(order(ties[0][0], next[0])) && !(emit_ties() && load(next))) return false;
      memory.grow_to((ties.size() + 1) * bytes_of_row(next.size()));
      ties.push_back(std::move(next));
      return true;
    };
    return input(take_row) && emit_ties();
  };
}

stream_step skip_and_limit(const projection_clause& clause) {
  return [&clause](context& c, row_source input, consumer emit) {
    const auto skip = clause.skip ? evaluate_row_count(*clause.skip, c) : 0;
    const auto end = clause.limit ? skip + evaluate_row_count(*clause.limit, c) : UINT64_MAX;
    std::uint64_t seen = 0;
    bool wanted = true;
    // Even LIMIT 0 asks for a row, because the writes before it happen before their first row.
    input([&] {
      if (seen >= skip && seen < end) wanted = emit();
      return ++seen < end && wanted;
    });
    return wanted;
  };
}

row_step optional_branch(plan_ptr branch, std::vector<slot> introduced) {
  return [branch = std::move(branch), introduced = std::move(introduced)](context& c, consumer emit) {
    bool found = false;
    const bool wanted = run(branch, c, [&] {
      found = true;
      return emit();
    });
    if (found) return wanted;
    for (const auto s : introduced) c.row[s] = {};
    return emit();
  };
}

row_step concatenate(const query& q, std::vector<plan_ptr> parts) {
  return [&q, parts = std::move(parts)](context& c, consumer emit) {
    bool wanted = true;
    for (std::size_t i = 0; i < parts.size() && (wanted || q.updates); ++i) {
      run(parts[i], c, [&] {
        for (std::size_t j = 0; j < q.columns.size(); ++j) c.row[q.columns[j].variable] = c.row[q.parts[i].results[j]];
        wanted = wanted && emit();
        return wanted;
      });
    }
    return wanted;
  };
}

stream_step hash_join(plan_ptr build, std::vector<slot> built_slots, std::vector<join_key> keys) {
  return [build = std::move(build), slots = std::move(built_slots), keys = std::move(keys)](
             context& c, row_source input, consumer emit) {
    row_buffer built(slots);
    std::unordered_map<value_list, std::vector<std::size_t>, by_equivalence, by_equivalence> table;
    reservation memory;
    value_list key(keys.size());
    // Null equals nothing, so a row with such a key has no partner.
    const auto read_key = [&](const expression* join_key::* side) {
      for (std::size_t i = 0; i < keys.size(); ++i) key[i] = evaluate(*(keys[i].*side), c);
      return std::ranges::none_of(key, &value::is_null);
    };
    const auto add_row = [&] {
      if (!read_key(&join_key::build)) return true;
      auto& partners = table[key];
      memory.add(2 * sizeof(std::size_t) + (partners.empty() ? row_overhead_bytes + bytes_of_row(key.size()) : 0));
      partners.push_back(built.size());
      built.append(c);
      return true;
    };
    bool is_built = false;
    return input([&] {
      if (!std::exchange(is_built, true)) run(build, c, add_row);
      const auto partners = !table.empty() && read_key(&join_key::probe) ? table.find(key) : table.end();
      return partners == table.end() || std::ranges::all_of(partners->second, [&](std::size_t row) {
               built.load(row, c);
               return emit();
             });
    });
  };
}

}  // namespace waggle::graph_query
