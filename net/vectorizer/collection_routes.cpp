// Collections and totals. The requests are the native ones. The SDKs reject members that they do not know, and Rust's
// rejects null for a number, so the responses are Vectorizer's own.
#include "actors/operations/default_provider.hpp"
#include "net/rest/collection_calls.hpp"
#include "net/rest/node_state.hpp"
#include "net/vectorizer/handlers.hpp"

namespace waggle::vectorizer {
namespace {

void write_sdk_collection(json_writer& w, const collection_summary& one) {
  const auto& config = one.record.config;
  w.member("name", config.name).member("dimension", config.dimension);
  w.member("metric", rest::metric_name(config.measure)).member("embedding_provider", config.embedding_provider);
  w.member("vector_count", one.counters.points).member("document_count", one.counters.documents);
  rest::write_sizes(w, one);
  rest::write_quantization(w, config);
  w.key("normalization").begin_object().member("enabled", false).member("level", "none").end_object();
  w.member("status", rest::collection_status(one)).member("created_at", format_rfc3339(one.record.created_ms));
  w.member("updated_at", format_rfc3339(one.record.updated_ms));
  rest::write_indexing_status(w, one, rest::unknown_values::omitted);
}

void write_creation(json_writer& w, const collection_config& config) {
  const auto metric = rest::metric_name(config.measure);
  w.member("message", "Collection '" + config.name + "' created").member("collection", config.name);
  w.member("dimension", config.dimension).member("metric", metric);
  w.member("name", config.name);  // Go reads this and `config`
  w.key("config").begin_object().member("dimension", config.dimension).member("metric", metric).end_object();
}

}  // namespace

answer get_stats(rest::server_context& c) {
  const auto all = co_await c.db.list(c.scope);
  if (!all) co_return all.error();
  const auto totals = rest::totals_of(*all);
  std::string text;
  json_writer w(text);
  w.begin_object().member("collections", all->size()).member("vectors", totals.points);  // Go reads `vectors`
  w.member("total_vectors", totals.points).member("uptime_seconds", c.node.uptime_seconds());
  w.member("version", c.node.version).member("default_quantization", c.config.collections.quantization);
  rest::write_providers(w.member("compression_ratio", totals.compression_ratio), c);
  w.member("default_provider", ops::default_provider(c)).end_object();
  co_return rest::json_response(std::move(text));
}

answer list_collections(handler_context& c) {
  const auto page = co_await rest::list_requested_collections(c);
  if (!page) co_return page.error();
  std::string text;
  json_writer w(text);
  w.begin_object().key("collections").begin_array();
  for (const auto& one : page->items) {
    write_sdk_collection(w.begin_object(), one);
    w.end_object();
  }
  w.end_array().member("total_collections", page->total).end_object();
  co_return rest::json_response(std::move(text));
}

/// Rust requires `message` and `collection`, and Python rejects both. Only Python sends `similarity_metric`.
answer create_collection(handler_context& c) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto made = co_await rest::create_collection_from(c, body->root());
  if (!made) co_return made.error();
  std::string text;
  json_writer w(text);
  if (body->root()["similarity_metric"].present()) {
    write_sdk_collection(w.begin_object(), *made);
  } else {
    write_creation(w.begin_object(), made->record.config);
  }
  w.end_object();
  co_return rest::json_response(std::move(text));
}

answer get_collection(handler_context& c) {
  const auto found = co_await rest::describe_collection(c, c.scope.path_value(0));
  if (!found) co_return found.error();
  std::string text;
  json_writer w(text);
  write_sdk_collection(w.begin_object(), found->summary);
  w.key("vector_count_history").begin_array();
  for (const auto& [unix_ms, count] : found->history)
    w.begin_object().member("at", unix_ms / 1000).member("count", count).end_object();
  w.end_array().end_object();
  co_return rest::json_response(std::move(text));
}

}  // namespace waggle::vectorizer
