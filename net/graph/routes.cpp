#include "net/graph/routes.hpp"

#include "graph_query/store/tracking_graph.hpp"
#include "net/graph/handlers.hpp"

namespace waggle::graph_front {
namespace {

using rest::needs;

// clang-format off
// NOLINTBEGIN(bugprone-throwing-static-initialization): rows are built at compile time
constinit const rest::route_group<graph_context> graph_routes = {
    // A statement's class is that of its plan.
    {"POST", "/cypher", needs::read, "execute_cypher", execute_cypher, "Run a Cypher statement as one transaction",
     R"json({"query":"MATCH (p:Person {name: $name}) RETURN p","params":{"name":"Ada"}})json"},
    {"POST", "/cypher/transactions", needs::read, "execute_cypher", begin_transaction, "Begin a transaction with its first statement",
     R"json({"query":"MATCH (p:Person) RETURN count(p)"})json"},
    {"POST", "/cypher/transactions/{id}", needs::read, "execute_cypher", continue_transaction, "Run a statement in a transaction",
     R"json({"query":"MATCH (p:Person) RETURN p.name"})json"},
    {"POST", "/cypher/transactions/{id}/commit", needs::read, "execute_cypher", commit_transaction, "Commit a transaction", ""},
    {"POST", "/cypher/transactions/{id}/keep-alive", needs::read, "execute_cypher", keep_transaction_alive, "Start a transaction's idle time again", ""},
    {"DELETE", "/cypher/transactions/{id}", needs::read, "execute_cypher", roll_back_transaction, "Roll back a transaction", ""},
    {"DELETE", "/cypher/statements/{id}", needs::read, "execute_cypher", stop_statement, "Stop a running statement, by its X-Correlation-ID", ""},
    {"POST", "/knn_traverse", needs::read, "knn_search", knn_traverse, "Find the nodes nearest to a vector, and their neighbours",
     R"({"label":"Person","vector":[0.1,0.2,0.3,0.4],"k":3,"expand":["KNOWS"]})"},
    {"POST", "/data/nodes", needs::write, "create_node", create_node, "Create a node",
     R"({"labels":["Person"],"properties":{"name":"Ada"}})"},
    {"GET", "/data/nodes", needs::read, "get_node", get_node, "Get a node", R"({"id":"0"})"},
    {"GET", "/data/nodes/by-external-id", needs::read, "get_node", get_node_by_external_id, "Get a node by its external id",
     R"({"external_id":"ada"})"},
    {"PUT", "/data/nodes", needs::write, "update_node", update_node, "Replace a node's properties",
     R"({"node_id":0,"properties":{"name":"Ada Lovelace"}})"},
    {"DELETE", "/data/nodes", needs::erase, "delete_node", delete_node, "Delete a node", R"({"node_id":0,"detach":true})"},
    {"POST", "/data/relationships", needs::write, "create_relationship", create_relationship, "Create a relationship",
     R"({"source_id":0,"target_id":0,"rel_type":"KNOWS"})"},
    {"DELETE", "/data/relationships", needs::erase, "delete_relationship", delete_relationship, "Delete a relationship", R"({"rel_id":0})"},
    {"POST", "/ingest", needs::write, "ingest", ingest, "Create many nodes and relationships in one transaction",
     R"({"nodes":[{"id":"ada","labels":["Person"]}],"relationships":[{"src":"ada","dst":"ada","type":"KNOWS"}],"conflict_policy":"match"})"},
    {"GET", "/schema/labels", needs::read, "get_schema", list_labels, "List the graph's labels", ""},
    {"GET", "/schema/rel_types", needs::read, "get_schema", list_relationship_types, "List the graph's relationship types", ""},
    {"GET", "/property_keys", needs::read, "get_schema", list_property_keys, "List the graph's property keys", ""},
    {"GET", "/schema/indexes", needs::read, "get_schema", list_indexes, "List the graph's indexes and constraints", ""},
    {"GET", "/schema/indexes/{name}", needs::read, "get_schema", get_index, "Describe an index or constraint of the graph", ""},
    {"POST", "/schema/indexes", needs::write, "create_graph_index", create_index, "Create an index or constraint of the graph",
     R"({"label":"Person","properties":["name"]})"},
    {"DELETE", "/schema/indexes/{name}", needs::erase, "drop_graph_index", drop_index, "Drop an index or constraint of the graph", ""},
    {"GET", "/graph/stats", needs::read, "get_stats", graph_stats, "Show the graph's size and limits", ""},
    {"DELETE", "/graph", needs::erase, "delete_graph", delete_graph, "Delete all nodes, relationships and indexes", ""},
};
// NOLINTEND(bugprone-throwing-static-initialization)
// clang-format on

}  // namespace

graph_services services_of(std::string_view version) {
  static const gq::procedure_catalog procedures{std::string(version)};  // cached plans refer to it
  return {procedures};
}

void add_routes(rest::route_table& table, const std::string& version) { table.add(graph_routes, services_of(version)); }

answer respond_with(ops::reply<std::string> encoding) {
  auto text = co_await std::move(encoding);
  if (!text) co_return text.error();
  co_return rest::json_response(std::move(*text));
}

result<void> require_no_options(graph_context& c, std::string_view advice) {
  for (const auto& parameter : c.http().parameters)
    if (parameter.name != "user_id" && parameter.name != "tenant_id")
      return failure::validation("query", "takes no options; " + std::string(advice));
  if (c.http().body.find_first_not_of("{} \t\r\n") == std::string::npos) return {};
  return failure::validation("body", "must be empty; " + std::string(advice));
}

answer read_graph(graph_context& c, json_reader read) { return respond_with(run_read(c, std::move(read))); }

ops::reply<std::string> run_read(graph_context& c, json_reader read) {
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  const ops::graph_session::reader reader = [&read](const graph_version_ptr& version) -> result<std::string> {
    std::string out;
    json_writer w(out);
    if (const auto done = read(*version->data, w.begin_object()); !done) return done.error();
    w.end_object();
    return out;
  };
  co_return co_await session->read(reader);
}

answer edit_graph(graph_context& c, json_editor edit, bool changes_indexes) {
  const auto body = co_await rest::read_body(c, c.http().method == "DELETE");
  if (!body) co_return body.error();
  auto editing = respond_with(run_edit(c, body->root(), std::move(edit), changes_indexes));
  co_return co_await std::move(editing);
}

ops::reply<std::string> run_edit(graph_context& c, rest::json_members members, json_editor edit, bool changes_indexes) {
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  const ops::graph_session::editor editor = [&](gq::graph& own, gq::read_set& reads,
                                                const graph_version&) -> result<ops::graph_edit> {
    gq::tracking_graph g(own, reads);
    rest::decoder fields(members);
    gq::graph_writer writer(g);
    std::string out;
    json_writer w(out);
    const auto done = edit(fields, g, writer, w.begin_object());
    if (fields.failed()) return fields.fault();
    if (!done) return done.error();
    w.end_object();
    return ops::graph_edit{writer.finish(), std::move(out)};
  };
  auto response = co_await session->write(editor);
  if (!response) co_return response.error();
  if (changes_indexes) co_await session->finish_rewrite();
  co_return response;
}

}  // namespace waggle::graph_front
