#include "net/rest/collection_calls.hpp"

#include <algorithm>

#include "actors/operations/collections.hpp"
#include "actors/operations/default_provider.hpp"
#include "actors/operations/query_result.hpp"
#include "actors/operations/vector_source.hpp"
#include "base/limits.hpp"
#include "net/rest/shapes.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/index/product_codes.hpp"
#include "storage/json/collection_request.hpp"
#include "storage/schema/on_disk_setting.hpp"
#include "storage/text/analysis_settings.hpp"

namespace waggle::rest {
namespace {

/// To name the provider `bm25` is to choose word hashes, unless the body repeats what a collection has shown.
result<vector_origin> read_vector_source(json_members members) {
  const auto stated = members["vector_source"], provider = members["embedding_provider"];
  if (stated.missing())
    return provider.is_string() && provider.as_string() == "bm25" ? vector_origin::word_hashes
                                                                  : vector_origin::automatic;
  const auto* name = std::ranges::find(vector_origin_names, stated.is_string() ? stated.as_string() : "");
  if (name == vector_origin_names.end())
    return failure::validation("vector_source",
                               "must be automatic, word_hashes or client, or what the provider implies");
  return static_cast<vector_origin>(name - vector_origin_names.begin());
}

bool fits_provider(vector_origin source, const collection_config& config, const embedder& providers) {
  if (config.dimension == 0) return source != vector_origin::model;
  if (config.embedding_provider == "bm25") return source != vector_origin::model && source != vector_origin::none;
  const bool has_model =
      providers.is_remote(config.embedding_provider) || config.embedding_provider != ops::no_provider;
  return source == (has_model ? vector_origin::model : vector_origin::client);
}

/// Vectorizer's Go and C# SDKs send a dimension of 0 in `config` for none.
bool announces_own_vectors(json_members members) {
  for (const std::string_view name : {"dimension", "size"}) {
    std::uint64_t nested = 0;
    if (!members[name].missing() || (members["config"][name].get_uint64(nested) && nested != 0)) return true;
  }
  const auto source = members["vector_source"];
  return !members["vectors"].missing() || !members["named_vectors"].missing() ||
         (source.is_string() && source.as_string() == "client");
}

/// These sources are only those of the provider `bm25`.
bool states_word_hashes(json_members members) {
  const auto source = members["vector_source"];
  return source.is_string() && (source.as_string() == "word_hashes" || source.as_string() == "automatic");
}

result<ops::wanted_collection> read_wanted_collection(handler_context& c, json_members members) {
  auto defaults = c.config.collections;
  const auto named = members["embedding_provider"];
  const bool is_chosen = named.is_string() || states_word_hashes(members);
  if (named.is_string())
    defaults.embedding_provider = named.as_string();
  else
    defaults.embedding_provider = is_chosen ? std::string("bm25") : ops::default_provider(c);
  if (const auto own = c.db.providers().dimension(defaults.embedding_provider, defaults.dimension))
    defaults.dimension = static_cast<decltype(defaults.dimension)>(*own);
  else if (is_chosen && defaults.embedding_provider == ops::no_provider)
    defaults.dimension = 0;
  auto config = read_config(members, defaults, [&c](std::string_view name) { return c.scope.bare_name(name); });
  if (!config) return config.error();
  if (!is_chosen && announces_own_vectors(members))
    config->embedding_provider = ops::default_provider(c, config->dimension);
  ops::wanted_collection wanted{std::move(*config), {}, true};
  if (const auto analysis = members["text_analysis"]; !analysis.missing()) {
    const auto valid = read_text_analysis(analysis);
    if (!valid) return valid.error();
    wanted.notes.text_analysis = analysis.to_text();
  }
  // Earlier releases took any value here, so one that is no boolean cannot be refused.
  const auto on_disk = members["on_disk"].is_bool() ? members["on_disk"] : members["vectors"]["on_disk"];
  set_on_disk(wanted.notes.params, on_disk.is_bool() && on_disk.as_bool());
  const auto source = read_vector_source(members);
  if (!source) return source.error();
  if (!members["vector_source"].missing() && !fits_provider(*source, wanted.config, c.db.providers()))
    return failure::validation("vector_source", "contradicts `embedding_provider`; omit it");
  const bool is_noted = *source == vector_origin::word_hashes || *source == vector_origin::client;
  if (is_noted && wanted.config.embedding_provider == "bm25") wanted.notes.vector_source = name_of(*source);
  return wanted;
}

}  // namespace

ops::reply<collection_summary> create_collection_from(handler_context& c, json_members members) {
  auto wanted = read_wanted_collection(c, members);
  if (!wanted) co_return wanted.error();
  const auto made = co_await ops::create_collection(c, *wanted);
  if (!made) co_return made.error();
  collection_summary summary;
  summary.record = *made->collection;
  co_return summary;
}

ops::reply<collection_description> describe_collection(handler_context& c, const std::string& name) {
  const auto reader = co_await c.db.open_catalog(c.scope, name);
  if (!reader) co_return reader.error();
  auto summary = co_await c.db.summarize(c.scope, *reader);
  if (!summary) co_return summary.error();
  collection_description found{std::move(*summary), (*reader)->history()};
  co_return found;
}

std::string collection_document(const collection_description& found) {
  std::string out;
  json_writer w(out);
  write_collection_members(w.begin_object(), found.summary);
  w.key("vector_count_history").begin_array();
  for (const auto& [at, count] : found.history)
    w.begin_object().member("at", format_rfc3339(at)).member("count", count).end_object();
  w.end_array().end_object();
  return out;
}

ops::reply<collection_page> list_requested_collections(handler_context& c) {
  const auto limit = query_number(c.http(), "limit", limits::list_page_items_max * 100, 1);
  const auto offset = query_number(c.http(), "offset", 0);
  if (!limit) co_return limit.error();
  if (!offset) co_return offset.error();
  auto all = co_await c.db.list(c.scope);
  if (!all) co_return all.error();
  collection_page page{std::move(*all)};
  page.total = page.items.size();
  ops::keep_page(page.items, *offset, *limit);
  co_return page;
}

database_totals totals_of(std::span<const collection_summary> all) {
  database_totals totals;
  double numbers = 0;
  double bits = 0;
  for (const auto& one : all) {
    const auto& config = one.record.config;
    const auto points = static_cast<double>(one.counters.points);
    const std::size_t codes =
        config.quantization == "pq" ? product_codes::parts_for(config.dimension) : config.dimension;
    totals.points += one.counters.points;
    totals.bytes += size_bytes_of(one);
    numbers += points * config.dimension;
    bits += points * static_cast<double>(codes) * bits_of(config);
  }
  if (bits > 0) totals.compression_ratio = 32 * numbers / bits;
  return totals;
}

std::string_view collection_status(const collection_summary& one) {
  if (one.degraded) return "degraded";
  return one.indexing ? "indexing" : "ready";
}

void write_indexing_status(json_writer& w, const collection_summary& one, unknown_values unknown) {
  const bool nulls = unknown == unknown_values::null;
  const auto documents = one.counters.documents;
  w.key("indexing_status").begin_object().member("status", one.indexing ? "indexing" : "completed");
  w.member("progress", one.progress()).member("total_documents", documents);
  // Segments hold points. How many documents that is, is known only while each is one point.
  if (!one.indexing || documents == one.counters.points) {
    w.member("processed_documents", one.indexing ? std::min(one.sealed_points, documents) : documents);
  } else if (nulls) {
    w.key("processed_documents").null();
  }
  w.member("errors", one.build_errors);
  if (nulls || one.build_began_ms != 0) write_time(w, "start_time", one.build_began_ms);
  if (nulls || one.build_ended_ms != 0) write_time(w, "end_time", one.build_ended_ms);
  w.end_object();
}

void write_sizes(json_writer& w, const collection_summary& one) {
  const auto total = size_bytes_of(one);
  const auto payload = one.counters.payload_bytes;
  w.key("size").begin_object().member("total", format_bytes(total)).member("total_bytes", total);
  w.member("index", format_bytes(one.index_bytes)).member("index_bytes", one.index_bytes);
  w.member("payload", format_bytes(payload)).member("payload_bytes", payload).end_object();
}

void write_quantization(json_writer& w, const collection_config& config) {
  w.key("quantization").begin_object().member("enabled", config.quantization != "none");
  w.member("type", config.quantization).member("bits", bits_of(config)).end_object();
}

void write_hnsw(json_writer& w, const collection_config& config) {
  w.key("hnsw").begin_object().member("m", config.hnsw.m).member("ef_construction", config.hnsw.ef_construction);
  w.member("ef_search", config.hnsw.ef_search).end_object();
}

void write_providers(json_writer& w, const handler_context& c) {
  const auto chosen = ops::default_provider(c);
  w.key("providers").begin_array();
  for (const auto& one : c.db.providers().list(c.config.collections.dimension)) {
    w.begin_object().member("name", one.name).member("dimension", one.dimension);
    w.member("default", one.name == chosen).end_object();
  }
  w.end_array();
}

}  // namespace waggle::rest
