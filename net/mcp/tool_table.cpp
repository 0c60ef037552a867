// The table. Each tool's arguments and answer stand above it.
#include <algorithm>
#include <array>

#include "net/mcp/tool.hpp"

namespace waggle::mcp {
namespace {

// clang-format off
constexpr std::string_view is_text = R"("type":"string","minLength":1)";
constexpr std::string_view is_words = R"("type":"string")";
constexpr std::string_view is_count = R"("type":"integer")";
constexpr std::string_view is_number = R"("type":"number")";
constexpr std::string_view is_flag = R"("type":"boolean")";
constexpr std::string_view is_object = R"("type":"object")";
constexpr std::string_view is_id = R"("type":["string","integer"])";
constexpr std::string_view is_vector = R"("type":"array","items":{"type":"number"},"minItems":1)";
constexpr std::string_view is_1_to_100 = R"("type":"integer","minimum":1,"maximum":100,"default":10)";

constexpr argument collection{"collection", is_text, "Name of the collection", true};
constexpr argument query{"query", is_text, "The query text", true};
constexpr argument threshold{"similarity_threshold", is_number, "Omit results with a lower score; its scale depends on the metric, and keyword (BM25) scores have no fixed one"};
constexpr argument filter{"filter", is_object, R"(Conditions on the payload: {"must":[{"key":"kind","match":{"value":"a"}}]}; also should, must_not)"};
constexpr argument with_vectors{"include_vectors", R"("type":"boolean","default":false)", "Include the vectors in the results"};
constexpr argument max_results{"max_results", is_1_to_100, "Maximum number of results", false, "limit"};
constexpr argument skipped{"offset", R"("type":"integer","minimum":0)", "Number of results to skip, for paging"};
constexpr argument metadata{"metadata", is_object, "A JSON payload to store with the point; filters can match it"};
constexpr argument auto_chunk{"auto_chunk", is_flag, "False stores a long text as one point instead of chunks"};
constexpr argument chunk_size{"chunk_size", is_count, "Bytes in a chunk of a long text; 2048 or the embedding provider's size if left out"};
constexpr argument chunk_overlap{"chunk_overlap", is_count, "Bytes that neighbouring chunks share; an eighth of the default chunk size if left out"};
constexpr argument expires_at{"expires_at", is_count, "Expiry time in Unix milliseconds; never expires if left out"};

// What searches answer.
constexpr std::string_view are_hits = R"("type":"array","items":{"type":"object","properties":{"id":{"type":"string"},"score":{"type":"number"},"payload":{"type":"object"},"collection":{"type":"string"}},"required":["id","score","payload"]})";
constexpr output hits{"results", are_hits};
constexpr output total{"total", is_count};
constexpr std::array hits_answer{hits, total};

// What batches answer.
constexpr auto batch_answer(std::string_view done) {
  return std::array{
      output{"collection", is_words}, output{"success", is_flag}, output{"operation", is_words}, output{"count", is_count}, output{done, is_count}, output{"failed", is_count},
      output{"total_operations", is_count}, output{"successful_operations", is_count}, output{"failed_operations", is_count}, output{"duration_ms", is_number},
      output{"errors", R"("type":"array","items":{"type":"string"})"},
      output{"results", R"("type":"array","items":{"type":"object"})"}};
}
constexpr auto inserted_answer = batch_answer("inserted");
constexpr auto updated_answer = batch_answer("updated");
constexpr auto deleted_answer = batch_answer("deleted");

constexpr std::array<argument, 0> no_arguments{};
constexpr std::array only_collection{collection};
constexpr std::array only_name{argument{"name", is_text, "Name of the collection", true}};

constexpr std::array batch_delete_in{collection, argument{"ids", R"("type":"array","items":{"type":["string","integer"]},"minItems":1)", "Ids of the vectors", true}};

constexpr std::array texts_in{
    argument{"collection_name", is_text, "Name of the collection", true, "collection"},
    argument{"texts", R"("type":"array","items":{"type":["object","string"],"properties":{"text":{"type":"string"},"id":{"type":["string","integer"]},"metadata":{"type":"object"},"expires_at":{"type":"integer"}},"required":["text"]},"minItems":1)",
             "The texts: each a string, or an object with text and optionally id, metadata and expires_at (Unix milliseconds)", true},
    auto_chunk, chunk_size, chunk_overlap};

constexpr std::array batch_search_in{collection,
    argument{"queries", R"("type":"array","items":{"type":"object","properties":{"query":{"type":"string"},"vector":{"type":["array","object"],"items":{"type":["number","array"],"items":{"type":"number"}}},"using":{"type":"string"},"limit":{"type":"integer"},"filter":{"type":"object"}}},"minItems":1,"maxItems":100)",
             "Each has a query or a vector, and optionally using (the named vector to search by), limit, similarity_threshold and filter", true}};
constexpr std::array batch_search_out{
    output{"collection", is_words}, output{"success", is_flag}, output{"count", is_count}, output{"succeeded", is_count}, output{"failed", is_count},
    output{"errors", R"("type":"array","items":{"type":"string"})"},
    output{"results", R"("type":"array","items":{"type":"object"})"}};

constexpr std::array update_many_in{collection,
    argument{"updates", R"("type":"array","items":{"type":"object","properties":{"id":{"type":["string","integer"]},"text":{"type":"string"},"vector":{"type":"array","items":{"type":"number"}},"metadata":{"type":"object"}},"required":["id"]},"minItems":1)",
             "Each has an id and the parts to replace: text, vector, metadata", true}};

constexpr std::array cleanup_in{argument{"dry_run", R"("type":"boolean","default":false)", "Only list the collections that would be deleted"}};
constexpr std::array cleanup_out{output{"deleted_count", is_count}, output{"collections", R"("type":"array","items":{"type":"string"})"}, output{"dry_run", is_flag}};

constexpr std::array contextual_in{query, collection,
    argument{"context_filters", is_object, R"(Payload values that every result must have: {"kind":"a"})"},
    argument{"context_boost", is_object, R"(Payload values that boost the results that have them: {"kind":"a"})"},
    argument{"context_weight", R"("type":"number","minimum":0,"maximum":1,"default":0.3)", "Weight of the boost"},
    argument{"context_reranking", is_flag, "Accepted, but has no effect"},
    argument{"max_results", is_1_to_100, "Maximum number of results"}, skipped, threshold, filter};

constexpr std::array create_in{
    argument{"name", is_text, "Name of the new collection", true},
    argument{"dimension", R"("type":"integer","minimum":0,"maximum":65536)", "Only for vectors of your own; 0 if there are only named_vectors"},
    argument{"metric", R"("type":"string","default":"cosine")", "cosine, euclidean, dot or manhattan"},
    argument{"named_vectors", is_object, "Further vectors, by name: {type: dense, sparse or multi; dimension; metric; idf}"},
    argument{"description", is_words, "What the collection is for"},
    argument{"embedding_provider", is_words, "One of list_providers, or none; if left out, the default, or none beside a dimension. With none or bm25, texts are found by their words and not by meaning"},
    argument{"graph", R"("type":"object","properties":{"enabled":{"type":"boolean"}})", "Not available yet: leave it out"}};
constexpr std::array create_out{output{"status", is_words}, output{"name", is_words}, output{"dimension", is_count}, output{"metric", is_words}, output{"embedding_provider", is_words}};
constexpr std::array delete_collection_out{output{"status", is_words}, output{"name", is_words}};

constexpr std::array delete_in{collection,
    argument{"vector_ids", R"("type":"array","items":{"type":["string","integer"]},"minItems":1)", "Ids of the vectors", true, "ids", "vector_id"}};
constexpr std::array delete_out{output{"status", is_words}, output{"collection", is_words}, output{"count", is_count}};

constexpr std::array embed_in{argument{"text", is_text, "The text", true}, argument{"model", is_words, "One of list_providers; the default if left out"}};
constexpr std::array embed_out{output{"embedding", R"("type":"array","items":{"type":"number"})"}, output{"dimension", is_count}, output{"model", is_words}};

constexpr std::array info_out{output{"name", is_words}, output{"dimension", is_count}, output{"metric", is_words}, output{"description", is_words},
    output{"embedding_provider", is_words}, output{"vector_count", is_count}, output{"document_count", is_count}, output{"size_bytes", is_count},
    output{"status", is_words}, output{"indexing_status", is_object}, output{"hnsw", is_object}, output{"quantization", is_object},
    output{"created_at", is_words}, output{"updated_at", is_words}};
constexpr std::array stats_out{output{"status", is_words}, output{"collection", is_words}, output{"vector_count", is_count},
    output{"is_empty", is_flag}, output{"size_bytes", is_count}};
constexpr std::array database_out{output{"total_collections", is_count}, output{"total_vectors", is_count}, output{"total_size_bytes", is_count}};

constexpr std::array get_vector_in{collection, argument{"vector_id", is_id, "Id of the vector", true, "id"},
    argument{"include_vectors", is_flag, "False leaves the vectors out"}};
constexpr std::array get_vector_out{output{"id", is_words}, output{"data", R"("type":"array","items":{"type":"number"})"}, output{"named_vectors", is_object}, output{"payload", is_object}, output{"collection", is_words}};

constexpr std::array insert_text_in{argument{"collection_name", is_text, "Name of the collection", true, "collection"},
    argument{"text", is_text, "The text; a long one is stored in chunks", true}, argument{"id", is_id, "A text with the same id is replaced"}, metadata, expires_at,
    auto_chunk, chunk_size, chunk_overlap};
constexpr std::array insert_text_out{output{"status", is_words}, output{"vector_id", is_words},
    output{"vector_ids", R"("type":"array","items":{"type":"string"})"}, output{"collection", is_words}, output{"encrypted", is_flag}};

constexpr std::array insert_vectors_in{collection,
    argument{"vectors", R"("type":"array","items":{"type":"object","properties":{"id":{"type":["string","integer"]},"vector":{"type":"array","items":{"type":"number"}},"payload":{"type":"object"},"named_vectors":{"type":"object"},"expires_at":{"type":"integer"}}},"minItems":1)",
             "Each has a vector or named_vectors, and optionally id, payload and expires_at (Unix milliseconds)", true}};

constexpr std::array list_out{output{"collections", R"("type":"array","items":{"type":"object","properties":{"name":{"type":"string"},"dimension":{"type":"integer"},"metric":{"type":"string"},"vector_count":{"type":"integer"}}})"}, total};
constexpr std::array empty_out{output{"collections", R"("type":"array","items":{"type":"string"})"}, output{"count", is_count}};
constexpr std::array providers_out{output{"providers", R"("type":"array","items":{"type":"object","properties":{"name":{"type":"string"},"dimension":{"type":"integer"},"default":{"type":"boolean"}}})"}};

constexpr std::array many_in{query, argument{"collections", R"("type":"array","items":{"type":"string"},"minItems":1,"maxItems":100)", "Names of the collections", true},
    argument{"max_per_collection", R"("type":"integer","minimum":1,"maximum":100,"default":5)", "Maximum number of results per collection"},
    argument{"max_total_results", R"("type":"integer","minimum":1,"maximum":100,"default":20)", "Maximum number of results"}, skipped, threshold, filter};

constexpr std::array search_in{collection, argument{"query", is_text, "The query text; or give a vector"},
    argument{"vector", R"("type":["array","object"],"items":{"type":["number","array"],"items":{"type":"number"}})", "The query vector; with `using` also an array of vectors, or {indices, values}"},
    argument{"using", is_words, "The named vector to search by"},
    argument{"limit", is_1_to_100, "Maximum number of results"}, skipped, threshold, filter, with_vectors};
constexpr std::array extra_in{query, collection,
    argument{"strategies", R"("type":"array","items":{"type":"string","enum":["basic","semantic","hybrid","intelligent"]},"minItems":1,"maxItems":4,"default":["basic","semantic"])",
             "Search strategies whose results are fused; basic and semantic are the same"},
    max_results, argument{"similarity_threshold", is_number, "Applies to each strategy's own scores; those of hybrid are at most 0.033"}, filter};

constexpr std::array hybrid_in{argument{"query", is_text, "The query text; optional if vector and query_sparse are given"}, collection,
    argument{"vector", R"("type":"array","items":{"type":["number","array"],"items":{"type":"number"}})", "A query vector to use instead of the text's embedding; with `using` also an array of vectors"},
    argument{"using", is_words, "The named vector that `vector` is compared with"},
    argument{"query_sparse", R"("type":"object","properties":{"indices":{"type":"array","items":{"type":"integer"}},"values":{"type":"array","items":{"type":"number"}}},"required":["indices","values"])", "A sparse vector instead of the query's words"},
    argument{"sparse_using", is_words, "The named sparse vector that query_sparse is compared with"},
    argument{"alpha", R"("type":"number","minimum":0,"maximum":1)", "Weight of the vector search, from 0 to 1; the text search gets the rest"},
    argument{"algorithm", R"("type":"string","enum":["rrf","weighted","alpha"])", "Fusion method; weighted if alpha is given, else rrf"},
    argument{"dense_k", R"("type":"integer","minimum":1,"maximum":1000)", "Candidates from the vector search; enough for final_k if left out"},
    argument{"sparse_k", R"("type":"integer","minimum":1,"maximum":1000)", "Candidates from the text search; enough for final_k if left out"},
    argument{"final_k", is_1_to_100, "Maximum number of results"}, skipped,
    argument{"similarity_threshold", is_number, "Omit results with a lower fused score, which is at most 0.033 with rrf and 1 with weighted"}, filter, with_vectors};
constexpr std::array hybrid_out{hits, total, output{"config", is_object}};

constexpr std::array intelligent_in{query,
    argument{"collections", R"("type":"array","items":{"type":"string"})", "Names of the collections; all if left out"},
    argument{"max_results", is_1_to_100, "Maximum number of results"},
    argument{"domain_expansion", R"("type":"boolean","default":true)", "Also search for single words of the query"}, threshold, filter};
constexpr std::array intelligent_out{hits, total, output{"metadata", is_object}};  // which collections could not answer
constexpr std::array semantic_in{query, collection, max_results, skipped, threshold, filter, with_vectors};

constexpr std::array update_in{collection, argument{"vector_id", is_id, "Id of the vector", true, "id"},
    argument{"text", is_words, "Replaces the text, and the vector with it"}, argument{"vector", is_vector, "Replaces the vector", false, "", "data"},
    argument{"named_vectors", is_object, "Replaces these vectors, by name; null deletes one"}, metadata};
constexpr std::array update_out{output{"status", is_words}, output{"vector_id", is_words}, output{"collection", is_words}};

// The graph.
constexpr argument properties{"properties", is_object, "Each value is a string, a number, a boolean, or a list of one of these"};
constexpr std::array cypher_in{argument{"query", is_text, "One openCypher statement. Add LIMIT to one that may return many rows", true},
    argument{"params", is_object, R"(Values of the statement's parameters: {"name":"Ada"} for $name)", false, "", "parameters"},
    argument{"read_only", is_flag, "True refuses a statement that writes"},
    argument{"timeout_ms", R"("type":"integer","minimum":1)", "Stop the statement after this many milliseconds"}};
constexpr std::array cypher_out{output{"columns", R"("type":"array","items":{"type":"string"})"}, output{"row_count", is_count}, output{"stats", is_object},
    output{"rows", R"("type":"array","items":{"type":"array","items":{}})"}};
constexpr std::array node_in{argument{"labels", R"("type":"array","items":{"type":"string"})", "Labels of the node", true}, properties,
    argument{"external_id", is_id, "An id of your own, unique among all nodes; it is stored as the property _id"},
    argument{"conflict_policy", R"("type":"string","enum":["error","match","replace"])", "What happens if a node has this external_id; error if left out"}};
constexpr std::array node_out{output{"node_id", is_count}, output{"created", is_flag}};
constexpr std::array relationship_in{argument{"source_id", is_count, "The node_id of the start node, which is id(n) in Cypher", true},
    argument{"target_id", is_count, "The node_id of the end node", true}, argument{"rel_type", is_text, "Type of the relationship", true}, properties};
constexpr std::array relationship_out{output{"rel_id", is_count}};
constexpr std::array knn_in{argument{"label", is_text, "A label that has a vector index", true}, argument{"vector", is_vector, "The query vector", true},
    argument{"k", R"("type":"integer","minimum":1,"default":10)", "Number of nearest nodes"},
    argument{"expand", R"("type":"array","items":{"type":"string"})", "What to follow from each of them: a relationship type, or a pattern such as (n)-[:WROTE]->(m:Paper)"},
    argument{"where", is_text, "A Cypher condition on n and on the variables of expand"},
    argument{"params", is_object, R"(Values of the condition's parameters: {"name":"Ada"} for $name)"},
    argument{"limit", R"("type":"integer","minimum":1,"default":100)", "Maximum number of results"}};
constexpr std::array knn_out{output{"result_count", is_count}, output{"results", R"("type":"array","items":{"type":"object"})"}};
constexpr std::array graph_stats_out{output{"node_count", is_count}, output{"relationship_count", is_count}, output{"label_count", is_count},
    output{"relationship_type_count", is_count}, output{"index_count", is_count}, output{"storage_bytes", is_count}, output{"limits", is_object}};

constexpr tool of_graph(tool t) {
  t.uses_graph = true;
  return t;
}

constexpr std::array table{
    tool{"batch_delete", "Delete vectors", "Delete many vectors of a collection by id, and report for each whether it existed.", 'D', true, true, "POST", "/batch_delete", batch_delete_in, deleted_answer},
    tool{"batch_insert_texts", "Insert texts", "Insert many texts into a collection; they can be searched at once. A missing collection is created with the default provider, if the key may.", 'W', true, false, "POST", "/insert_texts", texts_in, inserted_answer},
    tool{"batch_search", "Run several searches", "Run up to 100 searches in one collection.", 'R', false, true, "POST", "/batch_search", batch_search_in, batch_search_out},
    tool{"batch_update", "Update vectors", "Replace text, vector or metadata of many vectors.", 'W', true, true, "POST", "/batch_update", update_many_in, updated_answer},
    tool{"cleanup_empty_collections", "Delete empty collections", "Delete all empty collections. Preview with dry_run.", 'C', true, true, "DELETE", "/collections/cleanup", cleanup_in, cleanup_out},
    tool{"contextual_search", "Search in a context", "Search one collection by text, among the points whose payload matches a context.", 'R', false, true, "POST", "/contextual_search", contextual_in, hits_answer},
    tool{"create_collection", "Create a collection", "Create an empty collection.", 'C', false, true, "POST", "/collections", create_in, create_out},
    of_graph(tool{"create_node", "Create a node", "Create a node in the property graph.", 'W', true, false, "POST", "/data/nodes", node_in, node_out}),
    of_graph(tool{"create_relationship", "Create a relationship", "Create a relationship between two nodes of the property graph.", 'W', false, false, "POST", "/data/relationships", relationship_in, relationship_out}),
    tool{"delete_collection", "Delete a collection", "Delete a collection and its points. No tool can undo this.", 'C', true, true, "DELETE", "/collections/{name}", only_name, delete_collection_out},
    tool{"delete_vector", "Delete vectors", "Delete vectors of a collection by id.", 'D', true, true, "POST", "/batch_delete", delete_in, delete_out},
    tool{"embed_text", "Embed a text", "Return the embedding of a text; with bm25, a hash of its words.", 'R', false, true, "POST", "/embed", embed_in, embed_out},
    of_graph(tool{"execute_cypher", "Run a Cypher statement", "Read or change the property graph with one Cypher statement. It is one transaction, unless it has IN TRANSACTIONS. CALL db.labels() and CALL db.relationshipTypes() show what it holds.", 'R', true, false, "POST", "/cypher", cypher_in, cypher_out}),
    tool{"get_collection_info", "Describe a collection", "Dimension, metric, size and state of a collection.", 'R', false, true, "GET", "/collections/{name}", only_name, info_out},
    tool{"get_collection_stats", "Size of a collection", "Number of vectors and bytes in a collection.", 'R', false, true, "GET", "/collections/{name}", only_collection, stats_out},
    tool{"get_database_stats", "Size of the database", "Total number of collections, vectors and bytes.", 'R', false, true, "GET", "/stats", no_arguments, database_out},
    of_graph(tool{"get_stats", "Size of the graph", "Number of nodes, relationships, labels, types, indexes and bytes in the property graph.", 'R', false, true, "GET", "/graph/stats", no_arguments, graph_stats_out}),
    tool{"get_vector", "Get a vector", "A vector and its payload, by id.", 'R', false, true, "POST", "/vector", get_vector_in, get_vector_out},
    tool{"insert_text", "Insert a text", "Insert a text into a collection; it can be searched at once. A missing collection is created with the default provider, if the key may.", 'W', true, false, "POST", "/insert", insert_text_in, insert_text_out},
    tool{"insert_vectors", "Insert vectors", "Insert vectors of your own into a collection.", 'W', true, false, "POST", "/insert_vectors", insert_vectors_in, inserted_answer},
    of_graph(tool{"knn_search", "Search the graph by vector", "Find the nodes of a label that are nearest to a vector, and optionally follow their relationships.", 'R', false, true, "POST", "/knn_traverse", knn_in, knn_out}),
    tool{"list_collections", "List collections", "All collections, by name. Start here.", 'R', false, true, "GET", "/collections", no_arguments, list_out},
    tool{"list_empty_collections", "List empty collections", "List the collections that have no points.", 'R', false, true, "GET", "/collections/empty", no_arguments, empty_out},
    tool{"list_providers", "List embedding models", "List the embedding providers that turn texts into vectors. bm25 is no model: it matches words.", 'R', false, true, "GET", "/stats", no_arguments, providers_out},
    tool{"multi_collection_search", "Search some collections", "Search several collections by text at once.", 'R', false, true, "POST", "/multi_collection_search", many_in, hits_answer},
    tool{"search", "Search", "Search one collection by vector, or by text as search_semantic does.", 'R', false, true, "POST", "/collections/{name}/search/text", search_in, hits_answer, "/collections/{name}/search"},
    tool{"search_extra", "Search in several ways", "Search one collection by text with several strategies, and fuse the results by rank.", 'R', false, true, "", "", extra_in, hits_answer},
    tool{"search_hybrid", "Hybrid search", "Run a vector search and a text search in one collection, and fuse the results.", 'R', false, true, "POST", "/collections/{name}/hybrid_search", hybrid_in, hybrid_out},
    tool{"search_intelligent", "Search everything", "Search all or some collections by text, and diversify the results.", 'R', false, true, "POST", "/intelligent_search", intelligent_in, intelligent_out},
    tool{"search_semantic", "Search by text", "Search one collection by text: by meaning if its embedding_provider is a model, by keywords only if it is none or bm25.", 'R', false, true, "POST", "/collections/{name}/search/text", semantic_in, hits_answer},
    tool{"update_vector", "Update a vector", "Replace text, vector or metadata of one vector; the rest stays.", 'W', true, true, "POST", "/update", update_in, update_out},
};
// clang-format on

struct earlier_name {
  std::string_view name, now;
};
constexpr std::array earlier_names{
    earlier_name{"delete_vectors", "delete_vector"},       earlier_name{"hybrid_search", "search_hybrid"},
    earlier_name{"insert_texts", "batch_insert_texts"},    earlier_name{"intelligent_search", "search_intelligent"},
    earlier_name{"semantic_search", "search_semantic"},
};
static_assert(std::is_sorted(table.begin(), table.end(), [](const tool& a, const tool& b) { return a.name < b.name; }));

}  // namespace

std::span<const tool> tool_table() { return table; }

const tool* find_tool(std::string_view name) {
  for (const auto& earlier : earlier_names)
    if (earlier.name == name) name = earlier.now;
  const auto it = std::lower_bound(table.begin(), table.end(), name, [](const tool& t, std::string_view n) { return t.name < n; });
  return it != table.end() && it->name == name ? &*it : nullptr;
}

}  // namespace waggle::mcp
