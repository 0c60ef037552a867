#pragma once
// The handlers of routes.cpp.
#include "actors/cypher/graph_session.hpp"
#include "net/rest/handler.hpp"

namespace waggle::graph_front {

namespace gq = graph_query;
using rest::answer;

struct graph_services {
  const gq::procedure_catalog& procedures;
};
using graph_context = rest::context_with<graph_services>;

/// `version` is the node's.
graph_services services_of(std::string_view version);

// cypher.cpp
answer execute_cypher(graph_context& c);
answer begin_transaction(graph_context& c);
answer continue_transaction(graph_context& c);
answer commit_transaction(graph_context& c);
answer keep_transaction_alive(graph_context& c);
answer roll_back_transaction(graph_context& c);
answer stop_statement(graph_context& c);
// entities.cpp
answer create_node(graph_context& c);
answer get_node(graph_context& c);
answer get_node_by_external_id(graph_context& c);
answer update_node(graph_context& c);
answer delete_node(graph_context& c);
answer create_relationship(graph_context& c);
answer delete_relationship(graph_context& c);
// ingest.cpp
answer ingest(graph_context& c);
// knn_traverse.cpp
answer knn_traverse(graph_context& c);
// schema.cpp
answer list_labels(graph_context& c);
answer list_relationship_types(graph_context& c);
answer list_property_keys(graph_context& c);
answer list_indexes(graph_context& c);
answer get_index(graph_context& c);
answer create_index(graph_context& c);
answer drop_index(graph_context& c);
answer graph_stats(graph_context& c);
answer delete_graph(graph_context& c);

/// Writes the members of the response. It runs as a job, and may run again.
using json_reader = std::function<result<void>(const gq::graph&, json_writer&)>;
/// The same for a change, which is made through the writer and becomes one transaction.
using json_editor = std::function<result<void>(rest::decoder& body, gq::graph&, gq::graph_writer&, json_writer&)>;
answer read_graph(graph_context& c, json_reader read);
/// For a route that changes data and takes no options. Refuses them in the body and the query, with `advice`.
result<void> require_no_options(graph_context& c, std::string_view advice);
/// `changes_indexes`: it may create or drop a vector index.
answer edit_graph(graph_context& c, json_editor edit, bool changes_indexes = false);

// What the handlers share with agent_tools.cpp. A graph operation encodes its result inside its job.
answer respond_with(ops::reply<std::string> encoding);
ops::reply<std::string> run_read(graph_context& c, json_reader read);
ops::reply<std::string> run_edit(graph_context& c, rest::json_members members, json_editor edit,
                                 bool changes_indexes = false);
ops::reply<std::string> graph_statistics(graph_context& c);
/// A `json_editor` that writes `rel_id`.
result<void> add_relationship(rest::decoder& body, gq::graph& g, gq::graph_writer& writer, json_writer& w);

/// The result of one statement of a traversal.
struct stage {
  std::vector<std::string> columns;
  gq::value rows;  ///< a list of lists
  double ms = 0;
};
using traversal_encoder = std::string (*)(const gq::graph& g, const stage& hits, const stage& expanded,
                                          const stage& filtered);
ops::reply<std::string> run_traversal(graph_context& c, rest::json_members members, traversal_encoder encode);

}  // namespace waggle::graph_front
