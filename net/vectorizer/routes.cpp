// Each row has the method, path, permission class and function of the native route that it replaces below the prefix.
#include "net/vectorizer/routes.hpp"

#include "net/vectorizer/handlers.hpp"

namespace waggle::vectorizer {
namespace {

using rest::needs;

// NOLINTBEGIN(bugprone-throwing-static-initialization): rows are built at compile time
// clang-format off
constinit const rest::route_group<rest::server_context> server_routes = {
    {"GET", "/vectorizer/stats", needs::read, "get_database_stats", get_stats, "Count collections and points", ""},
};

constinit const rest::route_group<handler_context> data_routes = {
    {"GET", "/vectorizer/collections", needs::read, "list_collections", list_collections, "List collections", ""},
    {"POST", "/vectorizer/collections", needs::manage, "create_collection", create_collection, "Create a collection",
     R"({"name":"docs","dimension":4,"metric":"cosine"})"},
    {"GET", "/vectorizer/collections/{name}", needs::read, "get_collection_info", get_collection, "Describe a collection", ""},
    {"POST", "/vectorizer/insert", needs::write, "insert_text", insert_text, "Insert one text",
     R"({"collection":"docs","text":"Honeybees dance to tell the hive where the flowers are."})"},
    {"POST", "/vectorizer/insert_texts", needs::write, "batch_insert_texts", insert_texts, "Insert many texts",
     R"({"collection":"docs","texts":[{"id":"t1","text":"one"},{"id":"t2","text":"two"}]})"},
    {"POST", "/vectorizer/batch_insert", needs::write, "batch_insert_texts", insert_texts, "Insert many texts",
     R"({"collection":"docs","texts":[{"text":"three"}]})"},
    {"POST", "/vectorizer/insert_vectors", needs::write, "insert_vectors", insert_vectors, "Insert vectors",
     R"({"collection":"docs","vectors":[{"id":"v1","embedding":[0.1,0.2,0.3,0.4],"payload":{"kind":"a"}}]})"},
    {"POST", "/vectorizer/batch_update", needs::write, "batch_update", batch_update, "Update many points",
     R"({"collection":"docs","updates":[{"id":"v1","payload":{"kind":"e"}}]})"},
    {"POST", "/vectorizer/batch_delete", needs::erase, "batch_delete", batch_delete, "Delete many points",
     R"({"collection":"docs","ids":["v1","v2"]})"},
    {"POST", "/vectorizer/embed", needs::read, "embed_text", embed_text, "Embed a text", R"({"text":"waggle dance","model":"bm25"})"},
    {"POST", "/vectorizer/collections/{name}/search", needs::read, "search", search, "Search by vector or by text",
     R"({"vector":[0.1,0.2,0.3,0.4],"limit":3})"},
    {"POST", "/vectorizer/collections/{name}/search/text", needs::read, "search_semantic", search_text, "Search by text",
     R"({"query":"honeybee dance","limit":3})"},
    {"POST", "/vectorizer/collections/{name}/search/file", needs::read, "search_by_file", search_file, "Find the points of a stored file",
     R"({"file_path":"bees.md","limit":3})"},
    {"POST", "/vectorizer/collections/{name}/hybrid_search", needs::read, "search_hybrid", hybrid_search, "Fuse a vector search and a text search",
     R"({"query":"honeybee dance"})"},
    {"POST", "/vectorizer/batch_search", needs::read, "batch_search", batch_search, "Run many searches in one collection",
     R"({"collection":"docs","queries":[{"query":"dance"},{"vector":[0.1,0.2,0.3,0.4]}]})"},
    {"POST", "/vectorizer/semantic_search", needs::read, "search_semantic", semantic_search, "Search by the embedding of a text",
     R"({"query":"dance","collection":"docs"})"},
    {"POST", "/vectorizer/contextual_search", needs::read, "contextual_search", contextual_search, "Search by text among points with given payload values",
     R"({"query":"dance","collection":"docs","context_filters":{"kind":"a"}})"},
    {"POST", "/vectorizer/multi_collection_search", needs::read, "multi_collection_search", multi_collection_search, "Search several collections by text",
     R"({"query":"dance","collections":["docs"]})"},
    {"POST", "/vectorizer/intelligent_search", needs::read, "search_intelligent", intelligent_search, "Search by text with query expansion and diversification",
     R"({"query":"honeybee dance"})"},
};
// clang-format on
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace

void add_routes(rest::route_table& table, const rest::server_route_services& server) {
  table.add(server_routes, server);
  table.add(data_routes);
}

}  // namespace waggle::vectorizer
