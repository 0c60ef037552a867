// POST /ingest: many nodes and relationships as one transaction.
#include <algorithm>
#include <chrono>

#include "graph_query/values/printing.hpp"
#include "net/graph/entity_request.hpp"
#include "net/graph/handlers.hpp"

namespace waggle::graph_front {
namespace {

/// An integer that is no external id may be the id of a node that has none. So a dangling reference among nodes with
/// external ids is always an error.
gq::value read_end_node(rest::decoder& fields, std::string_view member, const gq::graph& g) {
  const auto id = read_external_id(fields, member);
  if (id.is_null()) {
    fields.refuse(member, "is required");
    return {};
  }
  if (const auto node = find_by_external_id(g, id)) return gq::value::node(*node);
  if (id.is(gq::value_type::integer) && g.node(id.as_integer()) && external_id_of(g, id.as_integer()).is_null())
    return gq::value::node(id.as_integer());
  fields.refuse(member, "no node has the id " + gq::literal_text(id));
  return {};
}

failure item_failure(ec code, const std::string& field, std::string_view reason) {
  auto why = failure::validation(field, reason);
  why.code = code;
  return why;
}

/// Passes each item of a list to `take`, and names the item in what goes wrong.
result<void> each_item(rest::decoder& body, std::string_view list, rest::aliases members,
                       function_ref<void(rest::decoder&)> take) {
  if (!body.member({list}).present()) return {};
  const auto items = body.array({list});
  if (body.failed()) return body.fault();
  std::size_t index = 0;
  const auto item_name = [&] { return std::string(list) + "[" + std::to_string(index) + "]"; };
  for (const auto element : items.as_array()) {
    const json_value item(element);
    if (!item.is_object()) return failure::validation(item_name(), "must be an object");
    rest::decoder fields(item);
    for (const auto member : item.as_object())
      if (std::ranges::count(members, member.key) == 0)
        fields.refuse(member.key, "is unknown; a property belongs in 'properties'");
    try {
      gq::budget::spend();
      take(fields);
    } catch (const gq::query_error& error) {
      const auto why = ops::failure_of(error, {}, ops::query_phase::runtime);
      if (!fields.failed()) return item_failure(why.code, item_name(), why.message);
    }
    if (fields.failed()) {
      json_parser parser;
      const auto details = parser.parse(fields.fault().details).value();
      return failure::validation(item_name() + "." + std::string(details["field"].as_string()),
                                 details["reason"].as_string());
    }
    ++index;
  }
  return {};
}

result<void> ingest_items(rest::decoder& body, gq::graph& g, gq::graph_writer& writer, json_writer& w) {
  const auto began = std::chrono::steady_clock::now();
  const auto policy = read_conflict_policy(body);
  body.optional_integer({"batch_size"}, 1);
  const auto nodes = body.member({"nodes"});
  const auto relationships = body.member({"relationships"});
  if (!nodes.present() && !relationships.present()) return failure::validation("nodes", "or relationships is required");
  if (nodes.size() == 0 && !relationships.present()) require_external_ids(g, writer);

  const auto take_node = [&](rest::decoder& fields) {
    auto node = read_node(fields, "id", writer);
    if (!fields.failed()) place_node(g, writer, std::move(node), policy);
  };
  if (auto done = each_item(body, "nodes", {"id", "labels", "properties"}, take_node); !done) return done;
  const auto take_relationship = [&](rest::decoder& fields) {
    const auto start = read_end_node(fields, "src", g);
    const auto end = read_end_node(fields, "dst", g);
    const auto type = fields.text({"type"});
    const auto properties = read_properties(fields);
    if (!fields.failed()) writer.create_relationship(writer.intern(type), start, end, properties);
  };
  if (auto done = each_item(body, "relationships", {"src", "dst", "type", "properties"}, take_relationship); !done)
    return done;

  const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began;
  w.member("nodes_ingested", nodes.size()).member("nodes_created", writer.counters().nodes_created);
  w.member("relationships_ingested", relationships.size()).member("ingestion_time_ms", took.count());
  return {};
}

}  // namespace

answer ingest(graph_context& c) { return edit_graph(c, ingest_items); }

}  // namespace waggle::graph_front
