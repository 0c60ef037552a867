// The procedures from which clients describe a graph to people and to models: `db.schema` and `apoc.meta`.
#include <algorithm>
#include <array>
#include <utility>

#include "graph_query/error.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/procedures/graph_census.hpp"
#include "graph_query/values/printing.hpp"
#include "graph_query/values/type_spec.hpp"

namespace waggle::graph_query {
namespace {

/// These options only trade completeness for time, and a complete answer serves all their values.
void check_sampling(const procedure_call& in, std::string_view procedure) {
  for (const auto& option : in.map_or_empty(0))
    if (option.first != "sample" && option.first != "maxRels")
      fail(errors::invalid_argument, "{} has no option `{}` here", procedure, option.first);
}

template <class Counts>
value names_of_keys(const procedure_call& in, const Counts& counts) {
  value_list names;
  for (const auto& entry : counts) names.push_back(in.name_of(entry.first));
  return value::list(std::move(names));
}

struct index_use {
  bool indexed = false, unique = false;
};

index_use indexes_on(const graph& g, entity_kind kind, token label, token key) {
  index_use use;
  g.depend_on_schema();
  for (const auto* index : g.indexes()) {
    budget::spend();
    if (index->entities != kind || index->label != label || std::ranges::count(index->properties, key) == 0) continue;
    use = {true, use.unique || index->unique};
  }
  return use;
}

bool list_members(const procedure_call& in) {
  check_sampling(in, "apoc.meta.data");
  const graph_census census(in.data);
  const auto yield = [&](entity_kind kind, token label, token name, std::int64_t count, value_type type, value others) {
    const auto use = type == value_type::relationship ? index_use() : indexes_on(in.data, kind, label, name);
    return in.yield(std::array{in.name_of(label), in.name_of(name), value::integer(count),
                               value::string(apoc_name_of(type)), std::move(others),
                               value::string(kind == entity_kind::node ? "node" : "relationship"),
                               value::boolean(use.unique), value::boolean(use.indexed), value::boolean(false)});
  };
  for (const auto kind : {entity_kind::node, entity_kind::relationship}) {
    for (const auto& [label, group] : kind == entity_kind::node ? census.labels : census.types) {
      for (const auto& [key, use] : group.properties)
        if (!yield(kind, label, key, use.count, use.first_type, value::list({}))) return false;
      if (kind != entity_kind::node) continue;
      for (auto link = census.links.lower_bound({label, 0, {}});
           link != census.links.end() && get<0>(link->first) == label; ++link)
        if (get<2>(link->first) == direction::outgoing &&
            !yield(kind, label, get<1>(link->first), link->second.count, value_type::relationship,
                   names_of_keys(in, link->second.others)))
          return false;
    }
  }
  return true;
}

value described_properties(const procedure_call& in, entity_kind kind, token label, const graph_census::group& group) {
  value_map described;
  for (const auto& [key, use] : group.properties) {
    const auto indexes = indexes_on(in.data, kind, label, key);
    described.emplace_back(in.data.token_name(key), value::map({{"existence", value::boolean(false)},
                                                                {"indexed", value::boolean(indexes.indexed)},
                                                                {"type", value::string(apoc_name_of(use.first_type))},
                                                                {"unique", value::boolean(indexes.unique)}}));
  }
  return value::map(std::move(described));
}

bool describe_as_map(const procedure_call& in) {
  check_sampling(in, "apoc.meta.schema");
  const graph_census census(in.data);
  std::map<token, value> type_properties;
  value_map all;
  for (const auto& [type, group] : census.types) {
    type_properties[type] = described_properties(in, entity_kind::relationship, type, group);
    all.emplace_back(in.data.token_name(type) + (census.labels.contains(type) ? " (relationship)" : ""),
                     value::map({{"count", value::integer(group.count)},
                                 {"properties", type_properties[type]},
                                 {"type", value::string("relationship")}}));
  }
  std::map<token, value_map> links;
  // A type that both leaves and reaches a label is shown as leaving it.
  for (const auto& [link, use] : census.links) {
    const auto& [label, type, way] = link;
    if (way == direction::incoming && census.links.contains({label, type, direction::outgoing})) continue;
    links[label].emplace_back(in.data.token_name(type),
                              value::map({{"count", value::integer(use.count)},
                                          {"direction", value::string(way == direction::outgoing ? "out" : "in")},
                                          {"labels", names_of_keys(in, use.others)},
                                          {"properties", type_properties[type]}}));
  }
  for (const auto& [label, group] : census.labels)
    all.emplace_back(in.data.token_name(label),
                     value::map({{"count", value::integer(group.count)},
                                 {"labels", value::list({})},
                                 {"properties", described_properties(in, entity_kind::node, label, group)},
                                 {"relationships", value::map(std::move(links[label]))},
                                 {"type", value::string("node")}}));
  return in.yield(std::array{value::map(std::move(all))});
}

bool count_everything(const procedure_call& in) {
  const graph_census census(in.data);
  value_map labels, types, patterns;
  std::set<token> keys;
  for (const auto* groups : {&census.labels, &census.types})
    for (const auto& [name, group] : *groups)
      (groups == &census.labels ? labels : types).emplace_back(in.data.token_name(name), value::integer(group.count));
  for (const auto& [type, count] : types) patterns.emplace_back("()-[:" + type + "]->()", count);
  for (const auto& [link, use] : census.links) {
    const auto& [label, type, way] = link;
    const auto node = "(:" + in.data.token_name(label) + ")";
    patterns.emplace_back(fmt::format("{}-[:{}]->{}", way == direction::outgoing ? node : "()",
                                      in.data.token_name(type), way == direction::outgoing ? "()" : node),
                          value::integer(use.count));
  }
  const auto add_keys = [&](const auto& groups) {
    for (const auto& entry : groups)
      for (const auto& use : entry.second.properties) keys.insert(use.first);
  };
  add_keys(census.label_sets);
  add_keys(census.types);
  return in.yield(std::array{value::integer(std::ssize(labels)), value::integer(std::ssize(types)),
                             value::integer(std::ssize(keys)), value::integer(in.data.count(entity_kind::node)),
                             value::integer(in.data.count(entity_kind::relationship)), value::map(labels),
                             value::map(patterns), value::map(types)});
}

/// A virtual node for each label, and a virtual relationship for each type between two labels.
bool yield_virtual_graph(const procedure_call& in, const graph_census& census, function_ref<value_map(token)> of_label,
                         function_ref<value_map(token, token, token)> of_link,
                         function_ref<bool(token, bool)> is_shown) {
  std::map<token, value> by_label;
  value_list nodes, relationships;
  for (const auto& entry : census.labels)
    if (is_shown(entry.first, true))
      nodes.push_back(by_label[entry.first] = in.changes.show_node(entry.first, of_label(entry.first)));
  for (const auto& [link, use] : census.links) {
    const auto& [label, type, way] = link;
    if (way != direction::outgoing || !by_label.contains(label) || !is_shown(type, false)) continue;
    for (const auto& other : use.others)
      if (by_label.contains(other.first))
        relationships.push_back(in.changes.show_relationship(type, by_label[label], by_label[other.first],
                                                             of_link(label, type, other.first)));
  }
  return in.yield(std::array{value::list(std::move(nodes)), value::list(std::move(relationships))});
}

bool visualize_schema(const procedure_call& in) {
  in.data.depend_on_schema();
  const auto of_label = [&](token label) {
    value_list indexes, constraints;
    for (const auto* index : in.data.indexes()) {
      if (index->entities != entity_kind::node || index->label != label) continue;
      std::string keys;
      for (const auto key : index->properties) keys.append(keys.empty() ? "" : ",").append(in.data.token_name(key));
      (index->unique ? constraints : indexes)
          .push_back(value::string(index->unique
                                       ? fmt::format("Constraint( name='{}', type='UNIQUENESS', schema=(:{} {{{}}}) )",
                                                     index->name, in.data.token_name(label), keys)
                                       : keys));
    }
    return value_map{
        {"constraints", value::list(constraints)}, {"indexes", value::list(indexes)}, {"name", in.name_of(label)}};
  };
  const auto of_link = [&](token, token type, token) { return value_map{{"name", in.name_of(type)}}; };
  return yield_virtual_graph(in, graph_census(in.data), of_label, of_link, [](token, bool) { return true; });
}

bool count_subgraph(const procedure_call& in) {
  constexpr std::array<std::string_view, 6> options{"includeLabels", "excludeLabels", "includeRels",
                                                    "excludeRels",   "sample",        "maxRels"};
  for (const auto& option : in.map_or_empty(0))
    if (std::ranges::count(options, option.first) == 0)
      fail(errors::invalid_argument, "apoc.meta.subGraph has no option `{}` here", option.first);
  const auto is_listed = [&](std::string_view option, token name, bool if_absent) {
    const auto* names = find(in.map_or_empty(0), option);
    if (!names || names->is_null() || items_or_itself(*names).empty()) return if_absent;
    budget::spend(items_or_itself(*names).size());
    return std::ranges::any_of(items_or_itself(*names), [&](const value& v) {
      return v.is(value_type::string) && v.as_string() == in.data.token_name(name);
    });
  };
  const auto is_shown = [&](token name, bool is_label) {
    return is_listed(options[is_label ? 0 : 2], name, true) && !is_listed(options[is_label ? 1 : 3], name, false);
  };
  const graph_census census(in.data);
  const auto of_label = [&](token label) {
    return value_map{{"count", value::integer(census.labels.at(label).count)}, {"name", in.name_of(label)}};
  };
  const auto of_link = [&](token start, token type, token end) {
    return value_map{{"count", value::integer(census.types.at(type).count)},
                     {"in", value::integer(census.links.at({end, type, direction::incoming}).count)},
                     {"out", value::integer(census.links.at({start, type, direction::outgoing}).count)},
                     {"type", in.name_of(type)}};
  };
  return yield_virtual_graph(in, census, of_label, of_link, is_shown);
}

std::string java_name_of(value_type type) {
  constexpr std::array<std::string_view, 18> names{
      "",     "Boolean",   "Long", "Double",        "",         "",         "String", "",         "", "",
      "Date", "LocalTime", "Time", "LocalDateTime", "DateTime", "Duration", "Point",  "ByteArray"};
  return std::string(names.at(static_cast<std::size_t>(type)));
}

/// `row` has the columns that name the group.
bool yield_property_types(const procedure_call& in, value_list row, const graph_census::group& group) {
  const auto first = row.size();
  row.insert(row.end(), {value(), value(), value::boolean(false)});
  for (const auto& [key, use] : group.properties) {
    value_list names;
    for (const auto& [type, is_list] : use.types)
      names.push_back(value::string(java_name_of(type) + (is_list ? "Array" : "")));
    row[first] = in.name_of(key);
    row[first + 1] = value::list(std::move(names));
    row[first + 2] = value::boolean(use.count == group.count);
    if (!in.yield(row)) return false;
  }
  return !group.properties.empty() || in.yield(row);
}

bool list_node_types(const procedure_call& in) {
  return std::ranges::all_of(graph_census(in.data).label_sets, [&](const auto& entry) {
    std::set<std::string> sorted;
    for (const auto label : entry.first) sorted.insert(in.data.token_name(label));
    std::string type;
    value_list labels;
    for (const auto& name : sorted) {
      type += ":" + in_backticks(name);
      labels.push_back(value::string(name));
    }
    return yield_property_types(in, {value::string(type), value::list(std::move(labels))}, entry.second);
  });
}

bool list_relationship_types(const procedure_call& in) {
  return std::ranges::all_of(graph_census(in.data).types, [&](const auto& entry) {
    return yield_property_types(in, {value::string(":" + in_backticks(in.data.token_name(entry.first)))}, entry.second);
  });
}

}  // namespace

void add_census_procedures(procedure_catalog& catalog) {
  using namespace types;
  const std::vector<procedure_field> config{{"config", map}};
  const std::vector<procedure_field> virtual_graph{{"nodes", list}, {"relationships", list}};
  catalog.add({"apoc.meta.data",
               config,
               {{"label", string},
                {"property", string},
                {"count", integer},
                {"type", string},
                {"other", list},
                {"elementType", string},
                {"unique", boolean},
                {"index", boolean},
                {"existence", boolean}},
               list_members,
               1});
  catalog.add({"apoc.meta.schema", config, {{"value", map}}, describe_as_map, 1});
  catalog.add({"apoc.meta.subGraph", config, virtual_graph, count_subgraph});
  catalog.add({"apoc.meta.stats",
               {},
               {{"labelCount", integer},
                {"relTypeCount", integer},
                {"propertyKeyCount", integer},
                {"nodeCount", integer},
                {"relCount", integer},
                {"labels", map},
                {"relTypes", map},
                {"relTypesCount", map}},
               count_everything});
  catalog.add({"db.schema.visualization", {}, virtual_graph, visualize_schema});
  catalog.add({"db.schema.nodeTypeProperties",
               {},
               {{"nodeType", string},
                {"nodeLabels", list},
                {"propertyName", string},
                {"propertyTypes", list},
                {"mandatory", boolean}},
               list_node_types});
  catalog.add({"db.schema.relTypeProperties",
               {},
               {{"relType", string}, {"propertyName", string}, {"propertyTypes", list}, {"mandatory", boolean}},
               list_relationship_types});
}

}  // namespace waggle::graph_query
