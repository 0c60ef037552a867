// Single nodes and relationships: /data/nodes and /data/relationships.
#include "graph_query/store/entities.hpp"

#include <charconv>

#include "net/graph/entity_request.hpp"
#include "net/graph/handlers.hpp"
#include "net/graph/json_values.hpp"

namespace waggle::graph_front {
namespace {

std::optional<std::int64_t> integer_in(std::string_view text) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  return error == std::errc{} && end == text.end() && std::to_string(number) == text ? std::optional(number)
                                                                                     : std::nullopt;
}

result<gq::value> find_entity(const gq::graph& g, gq::entity_kind kind, gq::entity_id id) {
  if (g.view(kind, id).properties) return gq::entity_value(g, kind, id);
  const std::string what = kind == gq::entity_kind::node ? "Node " : "Relationship ";
  return failure(ec::entity_not_found, what + std::to_string(id) + " does not exist");
}

result<gq::value> entity_in(rest::decoder& body, std::string_view member, const gq::graph& g,
                            gq::entity_kind kind = gq::entity_kind::node) {
  const auto id = body.optional_integer({member}, 0, INT64_MAX);
  if (!id) return failure::validation(member, "is required");
  return find_entity(g, kind, static_cast<gq::entity_id>(*id));
}

}  // namespace

answer create_node(graph_context& c) {
  return edit_graph(c, [](rest::decoder& body, gq::graph& g, gq::graph_writer& writer, json_writer& w) {
    auto node = read_node(body, "external_id", writer);
    const auto policy = read_conflict_policy(body);
    if (body.failed()) return result<void>();
    const auto placed = place_node(g, writer, std::move(node), policy);
    const auto* otherwise = policy == conflict_policy::match ? "Node matched" : "Node replaced";
    w.member("node_id", placed.id).member("created", placed.created);
    w.member("message", placed.created ? "Node created" : otherwise);
    return result<void>();
  });
}

answer get_node(graph_context& c) {
  return read_graph(c, [&c](const gq::graph& g, json_writer& w) -> result<void> {
    const auto id = integer_in(c.http().parameter("id").value_or(""));
    if (!id) return failure::validation("id", "must be the id of a node");
    const auto node = find_entity(g, gq::entity_kind::node, *id);
    if (!node) return node.error();
    write_value(w.key("node"), g, *node);
    return {};
  });
}

answer get_node_by_external_id(graph_context& c) {
  return read_graph(c, [&c](const gq::graph& g, json_writer& w) -> result<void> {
    const auto text = c.http().parameter("external_id");
    if (!text || !is_utf8(*text)) return failure::validation("external_id", "is required, in UTF-8");
    // A query string has no types, so a string comes before the integer with the same digits.
    auto node = find_by_external_id(g, gq::value::string(std::string(*text)));
    if (const auto number = integer_in(*text); !node && number)
      node = find_by_external_id(g, gq::value::integer(*number));
    if (!node) return failure(ec::entity_not_found, "No node has the external id '" + std::string(*text) + "'");
    write_value(w.key("node"), g, gq::value::node(*node));
    return {};
  });
}

answer update_node(graph_context& c) {
  return edit_graph(c, [](rest::decoder& body, gq::graph& g, gq::graph_writer& writer, json_writer& w) -> result<void> {
    if (!body.member({"properties"}).present()) body.refuse("properties", "is required");
    auto properties = read_properties(body);
    const auto node = entity_in(body, "node_id", g);
    if (!node) return node.error();
    // One that the request gives comes later, and wins.
    properties.emplace(properties.begin(), external_id_key, external_id_of(g, node->id()));
    writer.set_properties(*node, gq::value::map(std::move(properties)).as_map(), true);
    w.member("node_id", node->id()).member("message", "Node updated");
    return {};
  });
}

answer delete_node(graph_context& c) {
  return edit_graph(c, [](rest::decoder& body, gq::graph& g, gq::graph_writer& writer, json_writer& w) -> result<void> {
    const auto node = entity_in(body, "node_id", g);
    if (!node) return node.error();
    const bool detach = body.boolean({"detach"}, false);
    if (body.failed()) return {};
    if (!detach && !g.expand(node->id(), gq::direction::both, {}, [](const gq::edge&) { return false; }))
      gq::fail(gq::errors::connected_node, "Node {} still has relationships; delete them, or set 'detach'", node->id());
    writer.erase(*node, detach);
    w.member("node_id", node->id()).member("message", "Node deleted");
    return {};
  });
}

result<void> add_relationship(rest::decoder& body, gq::graph& g, gq::graph_writer& writer, json_writer& w) {
  const auto type = body.text({"rel_type"});
  const auto properties = read_properties(body);
  const auto source = entity_in(body, "source_id", g);
  const auto target = entity_in(body, "target_id", g);
  if (body.failed()) return {};
  if (!source || !target) return source ? target.error() : source.error();
  w.member("rel_id", writer.create_relationship(writer.intern(type), *source, *target, properties).id());
  return {};
}

answer create_relationship(graph_context& c) {
  return edit_graph(c, [](rest::decoder& body, gq::graph& g, gq::graph_writer& writer, json_writer& w) -> result<void> {
    if (auto added = add_relationship(body, g, writer, w); !added) return added;
    w.member("message", "Relationship created");
    return {};
  });
}

answer delete_relationship(graph_context& c) {
  return edit_graph(c, [](rest::decoder& body, gq::graph& g, gq::graph_writer& writer, json_writer& w) -> result<void> {
    const auto relationship = entity_in(body, "rel_id", g, gq::entity_kind::relationship);
    if (!relationship) return relationship.error();
    writer.erase(*relationship, false);
    w.member("rel_id", relationship->id()).member("message", "Relationship deleted");
    return {};
  });
}

}  // namespace waggle::graph_front
