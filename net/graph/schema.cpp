// What a graph holds as a whole: labels, types, keys, indexes and its size.
#include "storage/graph/schema.hpp"

#include <map>
#include <set>

#include "net/graph/entity_request.hpp"
#include "net/graph/handlers.hpp"

namespace waggle::graph_front {
namespace {

/// Of the labels or the types that are in use.
std::map<std::string_view, std::int64_t> counts_by_name(const gq::graph& g, gq::entity_kind kind) {
  std::map<std::string_view, std::int64_t> counts;
  for (gq::token name = 0; name < g.token_count(); ++name) {
    gq::budget::spend();
    if (const auto count = g.count(kind, name); count > 0) counts[g.token_name(name)] = count;
  }
  return counts;
}

answer list_counts(graph_context& c, std::string_view member, gq::entity_kind kind) {
  return read_graph(c, [member, kind](const gq::graph& g, json_writer& w) {
    w.key(member).begin_array();
    for (const auto& [name, count] : counts_by_name(g, kind))
      w.begin_object().member("name", name).member("count", count).end_object();
    w.end_array();
    return result<void>();
  });
}

result<const gq::index_definition*> index_in_path(graph_context& c, const gq::graph& g) {
  if (const auto* index = g.find_index(c.scope.path_value(0))) return index;
  return failure(ec::index_not_found, "Index '" + c.scope.path_value(0) + "' does not exist");
}

/// The first of `names` if the member is missing.
template <class Enum>
Enum read_choice(rest::decoder& body, std::string_view member, rest::aliases names) {
  const auto given = body.optional_text({member});
  const auto* found = given ? std::ranges::find(names, *given) : names.begin();
  if (found != names.end()) return static_cast<Enum>(found - names.begin());
  std::string rule = "must be one of";
  for (const auto name : names) rule.append(" ").append(name);
  body.refuse(member, rule);
  return {};
}

gq::index_definition read_new_index(rest::decoder& body, gq::graph_writer& writer) {
  gq::index_definition index;
  index.name = body.optional_text({"name"}).value_or("");
  index.kind = read_choice<gq::index_kind>(body, "type", {"range", "vector", "fulltext"});
  index.entities = read_choice<gq::entity_kind>(body, "entity", {"node", "relationship"});
  index.similarity = read_choice<gq::vector_similarity>(body, "similarity", {"cosine", "euclidean"});
  index.unique = body.boolean({"unique"}, false);
  index.dimensions = static_cast<std::uint32_t>(body.integer({"dimensions"}, 0, 1, limits::dimension_max));
  index.analyzer = body.optional_text({"analyzer"}).value_or("");
  const auto label = body.text({"label"});
  const auto properties = read_names(body, "properties");
  if (properties.empty()) body.refuse("properties", "must name at least one");
  for (const auto* member : {"dimensions", "similarity"})
    if (index.kind != gq::index_kind::vector && body.member({member}).present())
      body.refuse(member, "is only for the type vector");
  if (index.kind != gq::index_kind::fulltext && !index.analyzer.empty())
    body.refuse("analyzer", "is only for the type fulltext");
  if (body.failed()) return index;
  index.label = writer.intern(label);
  for (const auto& key : properties) index.properties.push_back(writer.intern(key));
  return index;
}

void write_graph_limit(json_writer& w, std::string_view name, std::optional<std::uint64_t> limit) {
  if (limit) {
    w.member(name, *limit);
  } else {
    w.key(name).null();
  }
}

}  // namespace

answer list_labels(graph_context& c) { return list_counts(c, "labels", gq::entity_kind::node); }
answer list_relationship_types(graph_context& c) { return list_counts(c, "types", gq::entity_kind::relationship); }

answer list_property_keys(graph_context& c) {
  return read_graph(c, [](const gq::graph& g, json_writer& w) {
    std::vector<bool> used(g.token_count());
    for (const auto kind : {gq::entity_kind::node, gq::entity_kind::relationship})
      g.scan(kind, [&](gq::entity_id id) {
        for (const auto& p : *g.view(kind, id).properties) used[p.key] = true;
        return true;
      });
    std::vector<std::string_view> keys;
    for (gq::token key = 0; key < used.size(); ++key)
      if (used[key]) keys.emplace_back(g.token_name(key));
    std::ranges::sort(keys);
    w.member("property_keys", keys);
    return result<void>();
  });
}

answer list_indexes(graph_context& c) {
  return read_graph(c, [](const gq::graph& g, json_writer& w) {
    auto indexes = g.indexes();
    std::ranges::sort(indexes, {}, &gq::index_definition::name);
    w.key("indexes").begin_array();
    for (const auto* index : indexes) {
      write_index_members(w.begin_object(), g, *index);
      w.end_object();
    }
    w.end_array();
    return result<void>();
  });
}

answer get_index(graph_context& c) {
  return read_graph(c, [&c](const gq::graph& g, json_writer& w) -> result<void> {
    const auto index = index_in_path(c, g);
    if (!index) return index.error();
    write_index_members(w, g, **index);
    return {};
  });
}

answer create_index(graph_context& c) {
  const auto create = [](rest::decoder& body, gq::graph& g, gq::graph_writer& writer, json_writer& w) {
    auto index = read_new_index(body, writer);
    if (body.failed()) return result<void>();
    std::set<std::string> before;
    for (const auto* other : g.indexes()) before.insert(other->name);
    writer.create_index(std::move(index), false);
    for (const auto* now : g.indexes())
      if (!before.contains(now->name)) w.member("name", now->name).member("message", "Index created");
    return result<void>();
  };
  return edit_graph(c, create, true);
}

answer drop_index(graph_context& c) {
  const auto drop = [&c](rest::decoder&, gq::graph& g, gq::graph_writer& writer, json_writer& w) -> result<void> {
    if (auto bare = require_no_options(c, "the path names the index"); !bare) return bare;
    const auto index = index_in_path(c, g);
    if (!index) return index.error();
    writer.drop_index(c.scope.path_value(0), (*index)->unique, false);
    w.member("name", c.scope.path_value(0)).member("message", "Index dropped");
    return {};
  };
  return edit_graph(c, drop, true);
}

answer graph_stats(graph_context& c) { return respond_with(graph_statistics(c)); }

ops::reply<std::string> graph_statistics(graph_context& c) {
  const auto account = co_await c.db.account(c.scope);
  if (!account) co_return account.error();
  json_reader read = [&](const gq::graph& g, json_writer& w) {
    w.member("node_count", g.count(gq::entity_kind::node));
    w.member("relationship_count", g.count(gq::entity_kind::relationship));
    w.member("label_count", counts_by_name(g, gq::entity_kind::node).size());
    w.member("relationship_type_count", counts_by_name(g, gq::entity_kind::relationship).size());
    w.member("index_count", g.indexes().size()).member("storage_bytes", account->now.graph.bytes);
    const auto& limits = c.scope.limits().graph;
    write_graph_limit(w.key("limits").begin_object(), "node_count", limits.nodes);
    write_graph_limit(w, "relationship_count", limits.relationships);
    write_graph_limit(w, "storage_bytes", limits.bytes);
    w.end_object();
    return result<void>();
  };
  co_return co_await run_read(c, std::move(read));
}

answer delete_graph(graph_context& c) {
  if (const auto bare = require_no_options(c, "to delete a part of the graph, use Cypher"); !bare)
    co_return bare.error();
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  if (const auto done = co_await session->erase_graph(); !done) co_return done.error();
  co_return rest::json_response(R"({"message":"Graph deleted"})");
}

}  // namespace waggle::graph_front
