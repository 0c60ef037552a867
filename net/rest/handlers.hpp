#pragma once
// The handlers of this folder, by the function name of the contract. The table that binds them to paths is routes.cpp.
#include "metrics/metrics.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

class node_state;
class slow_searches;

struct server_route_services {
  const settings& node_config;
  const node_state& node;
  metric_registry& metrics;
  slow_searches& slow;
};
using server_context = context_with<server_route_services>;
extern const route_group<server_context> server_routes;
extern const route_group<handler_context> data_routes;

// server.cpp
answer health(server_context& c);
answer server_info(server_context& c);
answer server_status(server_context& c);
answer get_database_stats(server_context& c);
answer metrics_text(server_context& c);
answer indexing_progress(server_context& c);
answer liveness(server_context& c);
answer readiness(server_context& c);
answer openapi_document(server_context& c);
answer docs_page(server_context& c);
answer slow_queries(server_context& c);
answer set_slow_queries(server_context& c);

// collections.cpp
answer list_collections(handler_context& c);
answer create_collection_route(handler_context& c);
answer get_collection_info(handler_context& c);
answer update_collection(handler_context& c);
answer delete_collection(handler_context& c);
answer flush_collection(handler_context& c);
answer list_empty_collections(handler_context& c);
answer cleanup_empty_collections(handler_context& c);
answer rename_collection(handler_context& c);
answer create_snapshot(handler_context& c);
answer list_snapshots(handler_context& c);
answer delete_snapshot(handler_context& c);
answer restore_snapshot(handler_context& c);
answer reindex_collection(handler_context& c);
answer reencode_collection(handler_context& c);

// deleted_collection_routes.cpp
answer list_deleted_collections(handler_context& c);
answer restore_collection(handler_context& c);
answer purge_collection(handler_context& c);

// fork_route.cpp
answer fork_collection(handler_context& c);

// expiry.cpp
answer set_collection_ttl(handler_context& c);
answer set_vector_expiry(handler_context& c);

// point_routes.cpp
answer insert_text(handler_context& c);
answer batch_insert_texts(handler_context& c);
answer insert_vectors(handler_context& c);
answer insert_vectors_into(handler_context& c);
answer upsert_points(handler_context& c);

// point_routes.cpp, vectors.cpp
answer list_vectors(handler_context& c);
answer list_lost_points(handler_context& c);
answer get_vector(handler_context& c);
answer get_vector_by_body(handler_context& c);
answer update_vector(handler_context& c);
answer update_vector_by_body(handler_context& c);
answer delete_vector(handler_context& c);
answer delete_vector_by_body(handler_context& c);
answer batch_update(handler_context& c);
answer batch_delete(handler_context& c);
answer move_vectors(handler_context& c);
answer copy_vectors(handler_context& c);
answer delete_by_filter(handler_context& c);
answer bulk_update_metadata(handler_context& c);

// embedded_text.cpp
answer embed_text(handler_context& c);

// search_routes.cpp
answer query_collection(handler_context& c);
answer search(handler_context& c);
answer search_in(handler_context& c);
answer search_text(handler_context& c);
answer search_hybrid(handler_context& c);
answer batch_search(handler_context& c);
answer query_batch(handler_context& c);
answer explain_search(handler_context& c);
answer search_by_file(handler_context& c);
answer multi_collection_search(handler_context& c);
answer intelligent_search(handler_context& c);
answer semantic_search(handler_context& c);
answer contextual_search(handler_context& c);

}  // namespace waggle::rest
