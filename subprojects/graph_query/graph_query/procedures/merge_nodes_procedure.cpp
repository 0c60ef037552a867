// `apoc.refactor.mergeNodes`, with which GraphRAG makes one node of those that stand for the same thing.
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "graph_query/error.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/store/entities.hpp"

namespace waggle::graph_query {
namespace {

class node_merger {
 public:
  node_merger(const procedure_call& in, value survivor)
      : g_(in.data), writer_(*in.writer), survivor_(std::move(survivor)) {
    for (const auto& [name, given] : in.map_or_empty(1)) {
      const auto text = given.is(value_type::string) ? given.as_string() : "";
      if (name == "properties" && (text == "discard" || text == "overwrite")) {
        overwrites_ = text == "overwrite";
      } else if (name == "mergeRels" && given.is(value_type::boolean)) {
        merges_relationships_ = given.as_boolean();
      } else {
        fail(errors::invalid_argument,
             "apoc.refactor.mergeNodes takes `properties`, 'discard' or 'overwrite', and a BOOLEAN `mergeRels`; "
             "`{}` is neither",
             name);
      }
    }
  }

  void absorb(const value& node) {
    take_properties(survivor_, node);
    writer_.add_labels(survivor_, std::vector(g_.node(node.id())->labels));
    const auto moved = [&](entity_id end) { return end == node.id() ? survivor_ : value::node(end); };
    for (const auto& e : edges_of(node)) {
      const auto record = *g_.relationship(e.relationship);
      writer_.insert_relationship(record.type, moved(record.start), moved(record.end), record.properties);
    }
    writer_.erase(node, true);
  }

  /// Of those with the same type and ends, the oldest stays.
  void merge_relationships() {
    constexpr std::size_t entry_bytes = 96;
    if (!merges_relationships_) return;
    std::map<std::tuple<token, entity_id, entity_id>, value> kept;
    for (const auto& e : edges_of(survivor_)) {
      memory_.add(entry_bytes);
      const auto relationship = value::relationship(e.relationship, e.type);
      const auto& record = *g_.relationship(e.relationship);
      const auto [first, is_new] = kept.try_emplace({e.type, record.start, record.end}, relationship);
      if (is_new) continue;
      take_properties(first->second, relationship);
      writer_.erase(relationship, false);
    }
  }

 private:
  std::vector<edge> edges_of(const value& node) {
    std::vector<edge> edges;
    g_.expand(node.id(), direction::both, {}, [&](const edge& e) {
      memory_.add(2 * sizeof(edge));
      edges.push_back(e);
      return true;
    });
    return edges;
  }

  void take_properties(const value& to, const value& from) {
    auto taken = properties_of(g_, from).as_map();
    const auto& present = *existing(g_, to).properties;
    if (!overwrites_)
      std::erase_if(taken, [&](const auto& entry) { return find(present, g_.find_token(entry.first)); });
    if (!taken.empty()) writer_.set_properties(to, taken, false);
  }

  const graph& g_;
  graph_writer& writer_;
  value survivor_;
  bool overwrites_ = true;
  bool merges_relationships_ = false;
  reservation memory_;
};

bool merge_nodes(const procedure_call& in) {
  const auto& nodes = in.required(0).as_list();
  if (nodes.empty()) return true;
  node_merger merger(in, nodes[0]);
  for (const auto& node : nodes) {
    budget::spend();
    if (!node.is(value_type::node))
      fail(errors::wrong_argument, "apoc.refactor.mergeNodes takes NODE, but got {}", name_of(node.type()));
    existing(in.data, node);
  }
  // A node that is listed twice is gone the second time.
  for (const auto& node : nodes)
    if (node.id() != nodes[0].id() && in.data.node(node.id())) merger.absorb(node);
  merger.merge_relationships();
  return in.yield({nodes.data(), 1});
}

}  // namespace

void add_merge_nodes_procedure(procedure_catalog& catalog) {
  catalog.add({.name = "apoc.refactor.mergeNodes",
               .inputs = {{"nodes", types::list}, {"config", types::map}},
               .outputs = {{"node", types::node}},
               .call = merge_nodes,
               .optional = 1,
               .writes = true,
               .deletes = true});
}

}  // namespace waggle::graph_query
