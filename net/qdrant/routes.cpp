// The routes for Qdrant's clients.
#include "net/qdrant/handlers.hpp"
#include "net/qdrant/snapshots.hpp"

namespace waggle::qdrant {

using rest::needs;
using rest::not_implemented;
using rest::route_group;

namespace {
// NOLINTBEGIN(bugprone-throwing-static-initialization): rows are built at compile time
// clang-format off
constinit const route_group<service_context> service_routes = {
    {"GET", "/qdrant", needs::nothing, "server_info", version, "Show the name and Qdrant API version", ""},
    {"GET", "/qdrant/healthz", needs::nothing, "health", liveness, "Liveness probe", ""},
    {"GET", "/qdrant/livez", needs::nothing, "health", liveness, "Liveness probe", ""},
    {"GET", "/qdrant/readyz", needs::nothing, "health", readiness, "Readiness probe", ""},
    {"GET", "/qdrant/telemetry", needs::read, "get_database_stats", telemetry, "Show the API version and collection count", ""},
    {"GET", "/qdrant/cluster", needs::node_operator, "cluster.health", cluster, "Show the cluster's members and leader", ""},
    {"GET", "/qdrant/collections/{name}/cluster", needs::read, "get_collection_info", collection_shards, "List a collection's shards and their replicas", ""},
};

constinit const route_group<handler_context> collection_routes = {
    {"GET", "/qdrant/collections", needs::read, "list_collections", list_collections, "List collections", ""},
    {"PUT", "/qdrant/collections/{name}", needs::manage, "create_collection", create_collection, "Create a collection",
     R"({"vectors":{"size":4,"distance":"Cosine"}})"},
    {"GET", "/qdrant/collections/{name}", needs::read, "get_collection_info", show_collection, "Describe a collection", ""},
    {"PATCH", "/qdrant/collections/{name}", needs::manage, "update_collection", change_collection, "Change parameters and metadata",
     R"({"metadata":{"owner":"library"}})"},
    {"DELETE", "/qdrant/collections/{name}", needs::manage, "delete_collection", delete_collection, "Delete a collection and its points", ""},
    {"GET", "/qdrant/collections/{name}/exists", needs::read, "get_collection_info", collection_exists, "Check whether a collection exists", ""},
    {"PUT", "/qdrant/collections/{name}/index", needs::manage, "update_collection", create_index, "Declare a payload index",
     R"({"field_name":"kind","field_schema":"keyword"})"},
    {"DELETE", "/qdrant/collections/{name}/index/{id}", needs::manage, "update_collection", delete_index, "Delete a payload index", ""},
    {"POST", "/qdrant/collections/aliases", needs::manage, "rename_collection", change_aliases, "Create, rename and delete aliases",
     R"({"actions":[{"create_alias":{"alias_name":"docs_now","collection_name":"docs"}}]})"},
    {"GET", "/qdrant/aliases", needs::read, "list_collections", list_aliases, "List all aliases", ""},
    {"GET", "/qdrant/collections/{name}/aliases", needs::read, "get_collection_info", collection_aliases, "List a collection's aliases", ""},
    {"PUT", "/qdrant/collections/{name}/points", needs::write, "insert_vectors", upsert, "Upsert points",
     R"({"points":[{"id":1,"vector":[0.9,0.1,0.1,0.1],"payload":{"kind":"b"}}]})"},
    {"POST", "/qdrant/collections/{name}/points", needs::read, "get_vector", retrieve, "Get points by id", R"({"ids":["v1"]})"},
    {"GET", "/qdrant/collections/{name}/points", needs::read, "get_vector", retrieve_listed, "Get points by id", R"({"ids":"v1,v2"})"},
    {"GET", "/qdrant/collections/{name}/points/{id}", needs::read, "get_vector", show_point, "Get a point", ""},
    {"POST", "/qdrant/collections/{name}/points/delete", needs::erase, "batch_delete", delete_points, "Delete points", R"({"points":["v1"]})"},
    {"PUT", "/qdrant/collections/{name}/points/vectors", needs::write, "batch_update", update_vectors, "Replace vectors",
     R"({"points":[{"id":"v1","vector":[0.4,0.3,0.2,0.1]}]})"},
    {"POST", "/qdrant/collections/{name}/points/vectors/delete", needs::erase, "batch_update", delete_vectors, "Delete vectors, keep the points",
     R"({"vector":[""],"points":["v1"]})"},
    {"POST", "/qdrant/collections/{name}/points/payload", needs::write, "bulk_update_metadata", set_payload, "Set payload keys",
     R"({"payload":{"seen":true},"points":["v1"]})"},
    {"PUT", "/qdrant/collections/{name}/points/payload", needs::write, "bulk_update_metadata", overwrite_payload, "Replace payloads",
     R"({"payload":{"kind":"c"},"points":["v1"]})"},
    {"POST", "/qdrant/collections/{name}/points/payload/delete", needs::write, "bulk_update_metadata", delete_payload, "Delete payload keys",
     R"({"keys":["kind"],"points":["v1"]})"},
    {"POST", "/qdrant/collections/{name}/points/payload/clear", needs::write, "bulk_update_metadata", clear_payload, "Clear payloads",
     R"({"points":["v1"]})"},
    {"POST", "/qdrant/collections/{name}/points/batch", needs::write, "batch_update", update_batch, "Run several writes",
     R"({"operations":[{"set_payload":{"payload":{"seen":true},"points":["v1"]}},{"delete":{"points":["v2"]}}]})"},
    {"POST", "/qdrant/collections/{name}/points/scroll", needs::read, "list_vectors", scroll, "Page through the points by id", R"({"limit":2})"},
    {"POST", "/qdrant/collections/{name}/points/count", needs::read, "list_vectors", count, "Count the points that match a filter", R"({"exact":true})"},
    {"POST", "/qdrant/collections/{name}/facet", needs::read, "list_vectors", facet, "Count the points per value of a payload key", R"({"key":"kind"})"},
    {"POST", "/qdrant/collections/{name}/points/search", needs::read, "search", search, "Search by vector",
     R"({"vector":[0.1,0.2,0.3,0.4],"limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/search/batch", needs::read, "batch_search", search_batch, "Run several searches",
     R"({"searches":[{"vector":[0.1,0.2,0.3,0.4],"limit":3}]})"},
    {"POST", "/qdrant/collections/{name}/points/search/groups", needs::read, "search", search_groups, "Search by vector, grouped by a payload key",
     R"({"vector":[0.1,0.2,0.3,0.4],"group_by":"kind","limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/query", needs::read, "search", query, "Query by vector, id, fusion, formula or order",
     R"({"query":[0.1,0.2,0.3,0.4],"limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/query/batch", needs::read, "batch_search", query_batch, "Run several queries",
     R"({"searches":[{"query":"v1","limit":3}]})"},
    {"POST", "/qdrant/collections/{name}/points/query/groups", needs::read, "search", query_groups, "Query, grouped by a payload key",
     R"({"query":[0.1,0.2,0.3,0.4],"group_by":"kind","limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/recommend", needs::read, "search", recommend, "Recommend points by positive and negative examples",
     R"({"positive":["v1"],"limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/recommend/batch", needs::read, "batch_search", recommend_batch, "Run several recommendations",
     R"({"searches":[{"positive":["v1"],"limit":3}]})"},
    {"POST", "/qdrant/collections/{name}/points/recommend/groups", needs::read, "search", recommend_groups, "Recommendations, grouped by a payload key",
     R"({"positive":["v1"],"group_by":"kind","limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/discover", needs::read, "search", discover, "Points near a target, steered by pairs of examples",
     R"({"target":"v1","context":[{"positive":[0.9,0.1,0.1,0.1],"negative":[0.1,0.9,0.1,0.1]}],"limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/discover/batch", needs::read, "batch_search", discover_batch, "Several discovery searches",
     R"({"searches":[{"target":"v1","limit":3}]})"},
    {"POST", "/qdrant/collections/{name}/points/search/matrix/pairs", needs::read, "search", matrix_pairs, "Distances within a sample, as pairs",
     R"({"sample":1000,"limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/search/matrix/offsets", needs::read, "search", matrix_offsets, "Distances within a sample, as a sparse matrix",
     R"({"sample":1000,"limit":3})"},
    {"DELETE", "/qdrant/collections/{name}/snapshots/{id}", needs::manage, "delete_snapshot", delete_snapshot, "Delete a snapshot", ""},
    {"PUT", "/qdrant/collections/{name}/vectors/{id}", needs::manage, "update_collection", create_vector, "Declare a named vector",
     R"({"sparse":{"modifier":"idf"}})"},
    {"DELETE", "/qdrant/collections/{name}/vectors/{id}", needs::manage, "update_collection", delete_vector, "Delete a named vector from the collection and its points", ""},
    {"POST", "/qdrant/collections/{name}/cluster", needs::node_operator, "cluster.rebalance", not_implemented, "Move its shards", ""},
    {"GET", "/qdrant/collections/{name}/shards", needs::read, "get_collection_info", not_implemented, "Keys of its shards", ""},
    {"PUT", "/qdrant/collections/{name}/shards", needs::manage, "update_collection", not_implemented, "Make a shard for a key", ""},
    {"POST", "/qdrant/collections/{name}/shards/delete", needs::manage, "update_collection", not_implemented, "Delete a key's shard", ""},
    {"GET", "/qdrant/snapshots", needs::node_operator, "admin.backups", not_implemented, "Snapshots of the whole node", ""},
    {"POST", "/qdrant/snapshots", needs::node_operator, "admin.backups", not_implemented, "Back up the whole node", ""},
    {"DELETE", "/qdrant/snapshots/{id}", needs::node_operator, "admin.backups", not_implemented, "Delete a snapshot of the whole node", ""},
    {"DELETE", "/qdrant/cluster/peer/{id}", needs::node_operator, "cluster.nodes.remove", not_implemented, "Remove a node", ""},
    {"POST", "/qdrant/cluster/recover", needs::node_operator, "cluster.rebalance", not_implemented, "Recover this node", ""},
    {"GET", "/qdrant/issues", needs::node_operator, "admin.runtime", not_implemented, "Reports of what is wrong", ""},
    {"DELETE", "/qdrant/issues", needs::node_operator, "admin.runtime", not_implemented, "Forget them", ""},
    {"GET", "/qdrant/quotas", needs::node_operator, "tenant.quota", not_implemented, "Limits of the node", ""},
};

}  // namespace

constinit const route_group<snapshot_file_context> snapshot_file_routes = {
    {"GET", "/qdrant/collections/{name}/snapshots", needs::read, "list_snapshots", list_snapshots, "List a collection's snapshots", ""},
    {"POST", "/qdrant/collections/{name}/snapshots", needs::manage, "create_snapshot", create_snapshot, "Create a snapshot", ""},
    {"PUT", "/qdrant/collections/{name}/snapshots/recover", needs::manage, "restore_snapshot", recover_snapshot, "Restore a snapshot",
     R"({"location":"55555555-5555-4555-8555-555555555555"})"},
    {"POST", "/qdrant/collections/{name}/snapshots/recover", needs::manage, "restore_snapshot", recover_snapshot, "Restore a snapshot",
     R"({"location":"55555555-5555-4555-8555-555555555555"})"},
    {"GET", "/qdrant/collections/{name}/snapshots/{id}", needs::read, "backup.download", download_snapshot, "Download a snapshot", ""},
    {"POST", "/qdrant/collections/{name}/snapshots/upload", needs::manage, "upload_snapshot", upload_snapshot, "Create or replace a collection from a snapshot file", ""},
};
// clang-format on
// NOLINTEND(bugprone-throwing-static-initialization)

void add_routes(rest::route_table& table, const rest::node_state& node, const collection_services& services) {
  table.add(service_routes, {node});
  table.add(collection_routes, services);
  table.set_error_writer("qdrant", refusal);
}

}  // namespace waggle::qdrant
