#include <algorithm>
#include <array>
#include <set>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/store/index_options.hpp"
#include "graph_query/values/comparison.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

bool list_names(const procedure_call& in, function_ref<bool(token)> is_listed) {
  for (token t = 0; t < in.data.token_count(); ++t) {
    budget::spend();
    if (is_listed(t) && !in.yield(std::array{value::string(in.data.token_name(t))})) return false;
  }
  return true;
}

template <entity_kind Kind>
bool list_labels(const procedure_call& in) {
  return list_names(in, [&](token t) { return in.data.count(Kind, t) > 0; });
}

bool list_property_keys(const procedure_call& in) {
  std::vector<bool> is_key(in.data.token_count());
  for (const auto kind : {entity_kind::node, entity_kind::relationship}) {
    in.data.scan(kind, [&](entity_id id) {
      const auto& properties = *in.data.view(kind, id).properties;
      budget::spend(properties.size());
      for (const auto& p : properties) is_key[p.key] = true;
      return true;
    });
  }
  return list_names(in, [&](token t) -> bool { return is_key[t]; });
}

value name_list(const graph& g, std::span<const token> tokens) {
  value_list names;
  for (const auto t : tokens)
    if (t != no_token) names.push_back(value::string(g.token_name(t)));
  return value::list(std::move(names));
}

/// The columns that indexes and constraints share, followed by the name of the one that goes with it.
value_list schema_row(const graph& g, const index_definition& index, std::string_view type) {
  const auto name = value::string(index.name);
  auto labels = index.more_labels;
  labels.insert(labels.begin(), index.label);
  return {name,
          value::string(std::string(type)),
          value::string(index.entities == entity_kind::node ? "NODE" : "RELATIONSHIP"),
          name_list(g, labels),
          name_list(g, index.properties),
          index.unique ? name : value()};
}

std::vector<procedure_field> schema_columns(std::initializer_list<procedure_field> others) {
  std::vector<procedure_field> columns = {{"name", types::string},
                                          {"type", types::string},
                                          {"entityType", types::string},
                                          {"labelsOrTypes", types::list},
                                          {"properties", types::list}};
  columns.insert(columns.end(), others);
  return columns;
}

bool for_each_index(const graph& g, function_ref<bool(const index_definition&)> visit) {
  auto indexes = g.indexes();
  std::sort(indexes.begin(), indexes.end(), [](const auto* a, const auto* b) { return a->name < b->name; });
  return std::ranges::all_of(indexes, [&](const index_definition* index) { return visit(*index); });
}

bool list_indexes(const procedure_call& in) {
  return for_each_index(in.data, [&](const index_definition& index) {
    const auto& wanted = in.arguments[0];
    if (!wanted.is_null() && !equal_ignoring_case(wanted.as_string(), name_of(index.kind))) return true;
    auto row = schema_row(in.data, index, name_of(index.kind));
    // An index is complete when the statement that creates it ends.
    row.insert(row.end(), {value::string("ONLINE"), value::floating(100), options_of(index)});
    return in.yield(row);
  });
}

bool list_constraints(const procedure_call& in) {
  return for_each_index(in.data, [&](const index_definition& index) {
    const auto* type = index.entities == entity_kind::node ? "UNIQUENESS" : "RELATIONSHIP_UNIQUENESS";
    return !index.unique || in.yield(schema_row(in.data, index, type));
  });
}

bool list_node_index_statistics(const procedure_call& in) {
  return for_each_index(in.data, [&](const index_definition& index) {
    if (index.entities != entity_kind::node || index.kind != index_kind::range || index.label == no_token) return true;
    const auto [entries, keys] = in.data.statistics(index.name);
    const auto selectivity = entries == 0 ? 1 : static_cast<double>(keys) / static_cast<double>(entries);
    return in.yield(std::array{value::string(index.name), value::string(in.data.token_name(index.label)),
                               name_list(in.data, index.properties), value::string("RANGE"), value::integer(entries),
                               value::floating(selectivity)});
  });
}

value counts_by_name(const graph& g, entity_kind kind, const char* name_key) {
  value_list counts;
  for (token t = 0; t < g.token_count(); ++t) {
    budget::spend();
    if (const auto count = g.count(kind, t); count > 0)
      counts.push_back(value::map({{"count", value::integer(count)}, {name_key, value::string(g.token_name(t))}}));
  }
  return value::list(std::move(counts));
}

bool count_labels_and_types(const procedure_call& in) {
  // Both options only trade completeness for time, and the counts are exact.
  for (const auto& option : in.map_or_empty(0))
    if (option.first != "sample" && option.first != "maxRels")
      fail(errors::invalid_argument, "apoc.meta.graph has no option `{}` here", option.first);
  return in.yield(std::array{counts_by_name(in.data, entity_kind::node, "name"),
                             counts_by_name(in.data, entity_kind::relationship, "type")});
}

bool list_distinct_values(const procedure_call& in) {
  const auto key = in.data.find_token(in.required(1).as_string());
  const auto comes_before = [](const value& a, const value& b) { return std::is_lt(order(a, b)); };
  std::set<value, decltype(comes_before)> distinct;
  reservation memory;
  in.data.scan_label(in.data.find_token(in.required(0).as_string()), [&](entity_id id) {
    const auto* stored = find(in.data.node(id)->properties, key);
    if (stored && distinct.insert(*stored).second) memory.add(4 * sizeof(value));
    return true;
  });
  return in.yield(std::array{value::list({distinct.begin(), distinct.end()})});
}

}  // namespace

void add_schema_procedures(procedure_catalog& catalog) {
  using namespace types;
  catalog.add({"db.labels", {}, {{"label", string}}, list_labels<entity_kind::node>});
  catalog.add({"db.relationshipTypes", {}, {{"relationshipType", string}}, list_labels<entity_kind::relationship>});
  catalog.add({"db.propertyKeys", {}, {{"propertyKey", string}}, list_property_keys});
  catalog.add(
      {"db.indexes",
       {{"type", string}},
       schema_columns(
           {{"owningConstraint", string}, {"state", string}, {"populationPercent", floating}, {"options", map}}),
       list_indexes,
       1});
  catalog.add({"db.constraints", {}, schema_columns({{"ownedIndex", string}}), list_constraints});
  catalog.add({"apoc.schema.nodes",
               {},
               {{"name", string},
                {"label", string},
                {"properties", list},
                {"type", string},
                {"size", integer},
                {"valuesSelectivity", floating}},
               list_node_index_statistics});
  catalog.add({"apoc.schema.properties.distinct",
               {{"label", string}, {"key", string}},
               {{"value", list}},
               list_distinct_values});
  catalog.add(
      {"apoc.meta.graph", {{"config", map}}, {{"nodes", list}, {"relationships", list}}, count_labels_and_types, 1});
}

}  // namespace waggle::graph_query
