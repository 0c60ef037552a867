#pragma once
// The routes below /qdrant, for Qdrant's own clients (contract qdrant.md).
#include "net/qdrant/collection_rates.hpp"
#include "net/rest/node_state.hpp"
#include "net/rest/routes.hpp"

namespace waggle::qdrant {

using rest::answer;

struct collection_services {
  std::shared_ptr<collection_rates> rates;
};
using handler_context = rest::context_with<collection_services>;

struct node_facts {
  const rest::node_state& node;
};
using service_context = rest::context_with<node_facts>;

void add_routes(rest::route_table& table, const rest::node_state& node, const collection_services& services);
/// A failure as these clients read it.
http_response refusal(const failure& why, const http_request& request);

// service.cpp
answer version(service_context& c);
answer liveness(service_context& c);
answer readiness(service_context& c);
answer telemetry(service_context& c);
answer cluster(service_context& c);

// shards.cpp
answer collection_shards(service_context& c);

// collections.cpp
answer list_collections(handler_context& c);
answer create_collection(handler_context& c);
answer show_collection(handler_context& c);
answer collection_exists(handler_context& c);
answer change_collection(handler_context& c);
answer delete_collection(handler_context& c);
answer create_index(handler_context& c);
answer delete_index(handler_context& c);
answer create_vector(handler_context& c);
answer delete_vector(handler_context& c);

// aliases.cpp
answer change_aliases(handler_context& c);
answer list_aliases(handler_context& c);
answer collection_aliases(handler_context& c);

// read_routes.cpp
answer retrieve(handler_context& c);
answer retrieve_listed(handler_context& c);
answer show_point(handler_context& c);
answer scroll(handler_context& c);
answer count(handler_context& c);
answer facet(handler_context& c);

answer search(handler_context& c);
answer search_batch(handler_context& c);
answer query(handler_context& c);
answer query_batch(handler_context& c);
answer recommend(handler_context& c);
answer recommend_batch(handler_context& c);
answer search_groups(handler_context& c);
answer query_groups(handler_context& c);
answer recommend_groups(handler_context& c);
answer discover(handler_context& c);
answer discover_batch(handler_context& c);

// matrix.cpp
answer matrix_pairs(handler_context& c);
answer matrix_offsets(handler_context& c);

// write_routes.cpp
answer upsert(handler_context& c);
answer delete_points(handler_context& c);
answer update_vectors(handler_context& c);
answer delete_vectors(handler_context& c);
answer set_payload(handler_context& c);
answer overwrite_payload(handler_context& c);
answer delete_payload(handler_context& c);
answer clear_payload(handler_context& c);
answer update_batch(handler_context& c);

// snapshots.cpp
answer delete_snapshot(handler_context& c);

}  // namespace waggle::qdrant
