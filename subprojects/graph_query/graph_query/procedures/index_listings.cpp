// SHOW INDEXES and SHOW CONSTRAINTS.
#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/checksum.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/store/index_options.hpp"
#include "graph_query/values/printing.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

std::vector<token> all_labels_of(const index_definition& index) {
  auto labels = index.more_labels;
  if (index.label != no_token) labels.insert(labels.begin(), index.label);
  return labels;
}

value name_list(const procedure_call& in, const index_definition& index, const std::vector<token>& tokens) {
  value_list names;
  for (const auto t : tokens) names.push_back(in.name_of(t));
  return index.kind == index_kind::lookup ? value() : value::list(std::move(names));
}

/// Null for the constraint on external ids, which has no label.
value create_statement(const graph& g, const index_definition& index) {
  const bool on_nodes = index.entities == entity_kind::node;
  const std::string variable = on_nodes ? "n" : "r";
  std::string element = variable;
  std::string keys;
  for (const auto label : all_labels_of(index))
    element += (label == index.label ? ":" : "|") + in_backticks(g.token_name(label));
  for (const auto key : index.properties)
    keys += (keys.empty() ? "" : ", ") + variable + "." + in_backticks(g.token_name(key));
  const auto head = in_backticks(index.name) + (on_nodes ? " FOR (" + element + ")" : " FOR ()-[" + element + "]-()");
  if (index.kind == index_kind::lookup)
    return value::string("CREATE LOOKUP INDEX " + head + (on_nodes ? " ON EACH labels(n)" : " ON EACH type(r)"));
  if (index.label == no_token) return {};
  if (index.unique) return value::string("CREATE CONSTRAINT " + head + " REQUIRE (" + keys + ") IS UNIQUE");
  auto text = fmt::format("CREATE {} INDEX {} ON {}", name_of(index.kind), head,
                          index.kind == index_kind::fulltext ? "EACH [" + keys + "]" : "(" + keys + ")");
  return value::string(is_ordered(index.kind) ? text : text + " OPTIONS " + literal_text(options_of(index)));
}

/// The columns that indexes and constraints share, followed by the name of the one that goes with it.
value_list schema_row(const procedure_call& in, const index_definition& index, std::string_view type) {
  const auto name = value::string(index.name);
  return {name,
          value::string(std::string(type)),
          value::string(index.entities == entity_kind::node ? "NODE" : "RELATIONSHIP"),
          name_list(in, index, all_labels_of(index)),
          name_list(in, index, index.properties),
          index.unique ? name : value()};
}

/// It stays the same when other indexes come and go.
value id_of(const index_definition& index) { return value::integer(crc32c(index.name)); }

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
  g.depend_on_schema();
  auto indexes = g.indexes();
  std::sort(indexes.begin(), indexes.end(), [](const auto* a, const auto* b) { return a->name < b->name; });
  return std::ranges::all_of(indexes, [&](const index_definition* index) { return visit(*index); });
}

bool list_indexes(const procedure_call& in) {
  return for_each_index(in.data, [&](const index_definition& index) {
    const auto& wanted = in.arguments[0];
    if (!wanted.is_null() && !equal_ignoring_case(wanted.as_string(), name_of(index.kind))) return true;
    auto row = schema_row(in, index, name_of(index.kind));
    // An index is complete when the statement that creates it ends.
    row.insert(row.end(), {value::string("ONLINE"), value::floating(100), options_of(index), id_of(index),
                           value::string(std::string(provider_of(index.kind))), value::string(""),
                           create_statement(in.data, index)});
    return in.yield(row);
  });
}

bool list_constraints(const procedure_call& in) {
  return for_each_index(in.data, [&](const index_definition& index) {
    const bool on_nodes = index.entities == entity_kind::node;
    const auto& wanted = in.arguments[0];
    const std::string_view kind = on_nodes ? "NODE UNIQUENESS" : "RELATIONSHIP UNIQUENESS";
    if (!index.unique || (!wanted.is_null() && !kind.ends_with(wanted.as_string()))) return true;
    auto row = schema_row(in, index, on_nodes ? "UNIQUENESS" : "RELATIONSHIP_UNIQUENESS");
    row.insert(row.end(), {id_of(index), value(), options_of(index), create_statement(in.data, index)});
    return in.yield(row);
  });
}

bool list_node_index_statistics(const procedure_call& in) {
  return for_each_index(in.data, [&](const index_definition& index) {
    if (index.entities != entity_kind::node || !is_ordered(index.kind) || index.label == no_token) return true;
    const auto [entries, keys] = in.data.statistics(index.name);
    const auto selectivity = entries == 0 ? 1 : static_cast<double>(keys) / static_cast<double>(entries);
    return in.yield(std::array{value::string(index.name), in.name_of(index.label),
                               name_list(in, index, index.properties), value::string(std::string(name_of(index.kind))),
                               value::integer(entries), value::floating(selectivity)});
  });
}

}  // namespace

void add_index_listings(procedure_catalog& catalog) {
  using namespace types;
  catalog.add({"db.indexes",
               {{"type", string}},
               schema_columns({{"owningConstraint", string},
                               {"state", string},
                               {"populationPercent", floating},
                               {"options", map},
                               {"id", integer},
                               {"indexProvider", string},
                               {"failureMessage", string},
                               {"createStatement", string}}),
               list_indexes,
               1});
  catalog.add({"db.constraints",
               {{"type", string}},
               schema_columns({{"ownedIndex", string},
                               {"id", integer},
                               {"propertyType", string},
                               {"options", map},
                               {"createStatement", string}}),
               list_constraints,
               1});
  catalog.add({"apoc.schema.nodes",
               {},
               {{"name", string},
                {"label", string},
                {"properties", list},
                {"type", string},
                {"size", integer},
                {"valuesSelectivity", floating}},
               list_node_index_statistics});
}

}  // namespace waggle::graph_query
