#pragma once
// What REST, MCP, GraphQL and Vectorizer's routes share about collections: operations with typed results, and the
// members that their JSON has in common. The handler's executor.
#include <span>

#include "actors/data/collection_reader.hpp"
#include "actors/data/collection_summary.hpp"
#include "base/text_out.hpp"
#include "net/rest/handler.hpp"

namespace waggle::rest {

/// `members`: those of POST /collections.
ops::reply<collection_summary> create_collection_from(handler_context& c, json_members members);

struct collection_description {
  collection_summary summary;
  count_history history;
};
ops::reply<collection_description> describe_collection(handler_context& c, const std::string& name);
/// As GET /collections/{name} and MCP's resource show it.
std::string collection_document(const collection_description& found);

struct collection_page {
  std::vector<collection_summary> items;
  std::size_t total = 0;
};
/// By the URL's `limit` and `offset`.
ops::reply<collection_page> list_requested_collections(handler_context& c);

struct database_totals {
  std::uint64_t points = 0, bytes = 0;
  double compression_ratio = 1;
};
database_totals totals_of(std::span<const collection_summary> all);
inline std::uint64_t size_bytes_of(const collection_summary& one) { return one.counters.bytes + one.index_bytes; }
std::string_view collection_status(const collection_summary& one);

// Each writes one member into the open object.
enum class unknown_values : std::uint8_t { null, omitted };
void write_indexing_status(json_writer& w, const collection_summary& one,
                           unknown_values unknown = unknown_values::null);
void write_sizes(json_writer& w, const collection_summary& one);
void write_quantization(json_writer& w, const collection_config& config);
void write_hnsw(json_writer& w, const collection_config& config);
void write_providers(json_writer& w, const handler_context& c);

}  // namespace waggle::rest
