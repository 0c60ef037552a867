// The writing procedures that LangChain and Neo4j's GraphRAG library call.
#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "graph_query/error.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

std::vector<token> label_tokens(const procedure_call& in, std::size_t argument) {
  std::vector<token> labels;
  for (const auto& name : in.required(argument).as_list()) {
    if (!name.is(value_type::string))
      fail(errors::wrong_argument, "A label must be STRING, but is {}", name_of(name.type()));
    labels.push_back(in.writer->intern(name.as_string()));
  }
  return labels;
}

const value_map& identifying_properties(const procedure_call& in, std::size_t argument) {
  const auto& properties = in.map_or_empty(argument);
  for (const auto& entry : properties)
    if (entry.second.is_null()) fail(errors::merge_of_null, "Cannot match or create `{}` as null", entry.first);
  return properties;
}

bool has_properties(const graph& g, const entity_view& entity, const value_map& wanted) {
  return std::ranges::all_of(wanted, [&](const auto& entry) {
    budget::spend_on_bytes(entry.first.size());
    const auto* stored = find(*entity.properties, g.find_token(entry.first));
    return stored && equals(readable(*stored), entry.second) == true;
  });
}

/// Visits the nodes that may have these labels and properties, by an index if there is one.
void for_each_candidate(const graph& g, const std::vector<token>& labels, const value_map& identity,
                        graph::id_visitor visit) {
  property_list properties;
  for (const auto& entry : identity) properties.push_back({g.find_token(entry.first), entry.second});
  std::sort(properties.begin(), properties.end(), [](const property& a, const property& b) { return a.key < b.key; });
  for (const auto* index : g.indexes()) {
    budget::spend(1 + labels.size());
    const auto key = index->entities == entity_kind::node ? index_key(*index, {labels, &properties}) : value();
    if (key.is_null()) continue;
    g.seek_key(index->name, key, visit);
    return;
  }
  if (labels.empty()) {
    g.scan(entity_kind::node, visit);
  } else {
    g.scan_label(std::ranges::min(labels, {}, [&](token label) { return g.count(entity_kind::node, label); }), visit);
  }
}

bool update_and_yield(const procedure_call& in, const value_list& entities, const value_map& properties) {
  return std::ranges::all_of(entities, [&](const value& entity) {
    if (!properties.empty()) in.writer->set_properties(entity, properties, false);
    return in.yield({&entity, 1});
  });
}

bool merge_node(const procedure_call& in) {
  const auto labels = label_tokens(in, 0);
  const auto& identity = identifying_properties(in, 1);
  if (identity.empty()) fail(errors::invalid_argument, "apoc.merge.node needs at least one identifying property");
  value_list matches;
  for_each_candidate(in.data, labels, identity, [&](entity_id id) {
    const auto node = in.data.view(entity_kind::node, id);
    const auto is_its_label = [&](token label) {
      budget::spend_on_bytes(node.labels.size_bytes());
      return std::ranges::find(node.labels, label) != node.labels.end();
    };
    if (std::ranges::all_of(labels, is_its_label) && has_properties(in.data, node, identity))
      matches.push_back(value::node(id));
    return true;
  });
  if (!matches.empty()) return update_and_yield(in, matches, in.map_or_empty(3));
  return update_and_yield(in, {in.writer->create_node(labels, identity)}, in.map_or_empty(2));
}

bool merge_relationship(const procedure_call& in) {
  const auto& start = in.required(0);
  const auto& end = in.required(4);
  const auto type = in.writer->intern(in.required(1).as_string());
  const auto& identity = identifying_properties(in, 2);
  value_list matches;
  in.data.expand_between(start.id(), end.id(), direction::outgoing, {&type, 1}, [&](const edge& e) {
    if (identity.empty() || has_properties(in.data, in.data.view(entity_kind::relationship, e.relationship), identity))
      matches.push_back(value::relationship(e.relationship, type));
    return true;
  });
  if (!matches.empty()) return update_and_yield(in, matches, in.map_or_empty(5));
  return update_and_yield(in, {in.writer->create_relationship(type, start, end, identity)}, in.map_or_empty(3));
}

bool add_labels_to_nodes(const procedure_call& in) {
  const auto labels = label_tokens(in, 1);
  const auto& given = in.required(0);
  return std::ranges::all_of(
      given.is(value_type::list) ? std::span(given.as_list()) : std::span(&given, 1), [&](const value& node) {
        if (!node.is(value_type::node))
          fail(errors::wrong_argument, "Labels are added to NODE, but got {}", name_of(node.type()));
        in.writer->add_labels(node, labels);
        return in.yield({&node, 1});
      });
}

bool set_vector_property(const procedure_call& in) {
  const auto& given = in.required(2).as_list();
  if (given.empty()) fail(errors::invalid_argument, "A vector cannot be empty");
  value_list floats;
  floats.reserve(given.size());
  for (const auto& component : given) {
    if (!component.is_in(types::number) || !std::isfinite(component.as_number()))
      fail(errors::invalid_argument, "A vector holds finite numbers, but its element {} is not one", floats.size());
    // As in Neo4j, an embedding keeps 32 bits of each number.
    const auto number = component.as_number();
    const bool is_rounded =
        given.size() >= embedding::size_min && std::abs(number) <= std::numeric_limits<float>::max();
    floats.push_back(value::floating(is_rounded ? static_cast<float>(number) : number));
  }
  in.writer->set_properties(in.required(0), {{in.required(1).as_string(), value::list(std::move(floats))}}, false);
  return true;
}

}  // namespace

void add_write_procedures(procedure_catalog& catalog) {
  using namespace types;
  const auto add = [&](procedure p) {
    p.writes = true;
    catalog.add(std::move(p));
  };
  add({"db.create.setNodeVectorProperty",
       {{"node", node}, {"key", string}, {"vector", list}},
       {},
       set_vector_property});
  add({"db.create.setRelationshipVectorProperty",
       {{"relationship", relationship}, {"key", string}, {"vector", list}},
       {},
       set_vector_property});
  add({"apoc.create.addLabels", {{"nodes", node | list}, {"labels", list}}, {{"node", node}}, add_labels_to_nodes});
  add({"apoc.merge.node",
       {{"labels", list}, {"identProps", map}, {"onCreateProps", map}, {"onMatchProps", map}},
       {{"node", node}},
       merge_node,
       2});
  add({"apoc.merge.relationship",
       {{"startNode", node},
        {"relType", string},
        {"identProps", map},
        {"onCreateProps", map},
        {"endNode", node},
        {"onMatchProps", map}},
       {{"rel", relationship}},
       merge_relationship,
       1});
}

}  // namespace waggle::graph_query
