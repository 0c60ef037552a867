#include "storage/graph/external_ids.hpp"

#include <algorithm>

#include "graph_query/error.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/values/comparison.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle {
namespace {

namespace gq = graph_query;

constexpr std::string_view external_id_constraint = "external_id";

/// Users can drop the constraint, and give its name to another index.
bool has_external_id_constraint(const gq::graph& g) {
  const auto* index = g.find_index(external_id_constraint);
  return index && index->label == gq::no_token;
}

}  // namespace

gq::value external_id_of(const gq::graph& g, gq::entity_id node) {
  const auto* id = gq::find(g.node(node)->properties, g.find_token(external_id_key));
  return id ? gq::readable(*id) : gq::value();
}

std::optional<gq::entity_id> find_by_external_id(const gq::graph& g, const gq::value& id) {
  std::optional<gq::entity_id> found;
  const auto visit = [&](gq::entity_id node) {
    if (std::is_eq(gq::order(external_id_of(g, node), id))) found = node;
    return !found;
  };
  if (has_external_id_constraint(g)) {
    g.seek_key(external_id_constraint, id, visit);
  } else if (g.find_token(external_id_key) != gq::no_token) {
    g.scan(gq::entity_kind::node, visit);
  }
  return found;
}

void require_external_ids(const gq::graph& g, gq::graph_writer& writer) {
  if (has_external_id_constraint(g)) return;
  const auto key = writer.intern(external_id_key);
  writer.create_index({std::string(external_id_constraint), gq::entity_kind::node, gq::no_token, {key}, true}, false);
}

placed_node place_node(const gq::graph& g, gq::graph_writer& writer, new_node node, conflict_policy policy) {
  if (node.external_id.is_null()) return {writer.create_node(node.labels, node.properties).id(), true};
  if (const auto* given = gq::find(node.properties, external_id_key);
      given && std::is_neq(gq::order(*given, node.external_id)))
    gq::fail(gq::errors::invalid_argument, "The property `{}` differs from the external id", external_id_key);
  require_external_ids(g, writer);
  node.properties.emplace_back(external_id_key, node.external_id);
  const auto properties = gq::value::map(std::move(node.properties));
  const auto existing = find_by_external_id(g, node.external_id);
  if (!existing) return {writer.create_node(node.labels, properties.as_map()).id(), true};
  if (policy == conflict_policy::error)
    gq::fail(gq::errors::not_unique, "Node {} has the external id {} already", *existing,
             gq::literal_text(node.external_id));
  if (policy == conflict_policy::replace) {
    const auto entity = gq::value::node(*existing);
    writer.remove_labels(entity, std::vector(g.node(*existing)->labels));
    writer.add_labels(entity, node.labels);
    writer.set_properties(entity, properties.as_map(), true);
  }
  return {*existing, false};
}

}  // namespace waggle
