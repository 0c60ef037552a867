// The full set's tools for collections and for the database as a whole.
#include <array>

#include "actors/operations/collections.hpp"
#include "net/mcp/tool_run.hpp"
#include "net/rest/collection_calls.hpp"
#include "net/rest/embedded_text.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::mcp {
namespace {

void write_vector_space(json_writer& w, const collection_config& config) {
  w.member("name", config.name).member("dimension", config.dimension);
  w.member("metric", rest::metric_name(config.measure));
}

void write_listing(result_writer& out, std::span<const collection_summary> all) {
  auto& w = out.json().key("collections").begin_array();
  for (const auto& one : all) {
    if (!out.has_room()) break;
    write_vector_space(w.begin_object(), one.record.config);
    w.member("vector_count", one.counters.points).end_object();
  }
  w.end_array().member("total", all.size());
}

void write_totals(result_writer& out, std::span<const collection_summary> all) {
  const auto totals = rest::totals_of(all);
  out.json().member("total_collections", all.size()).member("total_vectors", totals.points);
  out.json().member("total_size_bytes", totals.bytes);
}

template <auto write>
tool_reply about_all(tool_run& run) {
  const auto all = co_await run.c.db.list(run.c.scope);
  if (!all) co_return all.error();
  result_writer out;
  write(out, *all);
  co_return out.take();
}

void write_info(json_writer& w, const collection_summary& one) {
  const auto& config = one.record.config;
  write_vector_space(w, config);
  w.member("description", config.description).member("embedding_provider", config.embedding_provider);
  w.member("vector_count", one.counters.points).member("document_count", one.counters.documents);
  w.member("size_bytes", rest::size_bytes_of(one)).member("status", rest::collection_status(one));
  rest::write_indexing_status(w, one);
  rest::write_hnsw(w, config);
  rest::write_quantization(w, config);
  w.member("created_at", format_rfc3339(one.record.created_ms));
  w.member("updated_at", format_rfc3339(one.record.updated_ms));
}

void write_counts(json_writer& w, const collection_summary& one) {
  w.member("status", rest::collection_status(one)).member("collection", one.record.config.name);
  w.member("vector_count", one.counters.points).member("is_empty", one.counters.points == 0);
  w.member("size_bytes", rest::size_bytes_of(one));
}

template <auto write>
tool_reply about_one(tool_run& run) {
  const auto found = co_await rest::describe_collection(run.c, run.collection);
  if (!found) co_return found.error();
  result_writer out;
  write(out.json(), found->summary);
  co_return out.take();
}

tool_reply create_collection_tool(tool_run& run) {
  const auto made = co_await rest::create_collection_from(run.c, run.arguments);
  if (!made) co_return made.error();
  result_writer out;
  write_vector_space(out.json().member("status", "created"), made->record.config);
  out.json().member("embedding_provider", made->record.config.embedding_provider);
  co_return out.take();
}

tool_reply delete_collection_tool(tool_run& run) {
  if (const auto done = co_await ops::delete_collection(run.c, run.collection); !done) co_return done.error();
  result_writer out;
  out.json().member("status", "deleted").member("name", run.collection);
  co_return out.take();
}

tool_reply list_empty_tool(tool_run& run) {
  const auto empty = co_await ops::empty_collections(run.c, false);
  if (!empty) co_return empty.error();
  result_writer out;
  out.json().member("collections", empty->names).member("count", empty->names.size());
  co_return out.take();
}

tool_reply cleanup_tool(tool_run& run) {
  const bool dry_run = run.arguments["dry_run"].as_bool();
  const auto empty = co_await ops::empty_collections(run.c, !dry_run);
  if (!empty) co_return empty.error();
  result_writer out;
  out.json().member("deleted_count", dry_run ? 0 : empty->names.size());
  out.json().member("collections", empty->names).member("dry_run", dry_run);
  co_return out.take();
}

tool_reply list_providers_tool(tool_run& run) {
  result_writer out;
  rest::write_providers(out.json(), run.c);
  co_return out.take();
}

tool_reply embed_tool(tool_run& run) {
  const auto made = co_await rest::embed_requested_text(run.c, run.arguments);
  if (!made) co_return made.error();
  result_writer out;
  out.json().member("embedding", std::span<const float>(made->vector));
  out.json().member("dimension", made->vector.size()).member("model", made->model);
  co_return out.take();
}

constexpr auto collection_runners = std::to_array<tool_runner>({
    {"list_collections", about_all<write_listing>},
    {"get_database_stats", about_all<write_totals>},
    {"get_collection_info", about_one<write_info>},
    {"get_collection_stats", about_one<write_counts>},
    {"create_collection", create_collection_tool},
    {"delete_collection", delete_collection_tool},
    {"list_empty_collections", list_empty_tool},
    {"cleanup_empty_collections", cleanup_tool},
    {"list_providers", list_providers_tool},
    {"embed_text", embed_tool},
});

}  // namespace

std::span<const tool_runner> collection_tools() { return collection_runners; }

}  // namespace waggle::mcp
