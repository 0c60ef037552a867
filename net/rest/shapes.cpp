#include "net/rest/shapes.hpp"

#include <algorithm>
#include <limits>

#include "actors/operations/collections.hpp"
#include "actors/operations/hashed_texts.hpp"
#include "actors/operations/vector_source.hpp"
#include "base/time_slice.hpp"
#include "net/rest/collection_calls.hpp"
#include "storage/index/encoding.hpp"
#include "storage/json/schema_request.hpp"
#include "storage/json/vector_request.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::rest {

std::string_view similarity_name(metric m) {
  switch (m) {
    case metric::euclidean: return "euclidean";
    case metric::dot: return "dot_product";
    case metric::manhattan: return "manhattan";
    default: return "cosine";
  }
}

std::uint32_t bits_of(const collection_config& config) {
  switch (encoding_of(config.quantization).value_or(encoding::none)) {
    case encoding::sq8:
    case encoding::pq: return 8;
    case encoding::binary: return 1;
    default: return 32;
  }
}

void write_time(json_writer& w, std::string_view name, std::int64_t unix_ms) {
  if (unix_ms == 0)
    w.key(name).null();
  else
    w.member(name, format_rfc3339(unix_ms));
}

namespace {
constexpr std::size_t answer_bytes_max = response_bytes_max;
}  // namespace

void write_collection_members(json_writer& w, const collection_summary& c) {
  const auto& config = c.record.config;
  const bool standalone = c.record.owner.is_nil();
  w.member("name", config.name);
  w.member("full_name", canonical_name(c.record.owner, config.name));
  w.member("collection_id", format_uuid(c.record.uuid));
  if (standalone)
    w.key("owner_id").null();
  else
    w.member("owner_id", to_string(c.record.owner));
  w.member("dimension", config.dimension);
  w.member("metric", metric_name(config.measure));
  w.member("similarity_metric", similarity_name(config.measure));
  write_vector_schema(w, config);
  w.member("description", config.description);
  w.member("embedding_provider", config.embedding_provider);
  if (const auto model = ops::embedding_model_of(c.record); !model.empty()) w.member("provider_model", model);
  w.member("vector_source", name_of(ops::known_vector_source(c.record)));
  w.member_raw("text_analysis", c.record.schema()->analysis_settings());
  w.member("vector_count", c.counters.points);
  w.member("document_count", c.counters.documents);
  w.member("size_bytes", size_bytes_of(c));
  write_sizes(w, c);
  write_quantization(w, config);
  w.key("normalization").begin_object().member("enabled", false).member("level", "none").end_object();
  write_hnsw(w, config);
  if (c.record.schema()->on_disk()) w.member("on_disk", true);
  if (c.record.ttl_seconds != 0) w.member("ttl_secs", c.record.ttl_seconds);
  // Segment files are mapped.
  w.member("storage_type", "mmap").key("sharding").begin_object().member("enabled", config.shard_count > 1);
  w.member("shard_count", config.shard_count);
  if (c.record.spread) {
    w.key("groups").begin_array();
    for (const auto group : c.record.spread->groups) w.value(std::to_string(group.value));
    w.end_array();
  }
  w.end_object().key("graph").begin_object().member("enabled", false).end_object();
  write_indexing_status(w, c);
  w.member("status", collection_status(c));
  w.member("replication_factor", config.replication_factor);
  w.member("write_consistency_factor", config.write_consistency_factor);
  w.member("created_at", format_rfc3339(c.record.created_ms));
  w.member("updated_at", format_rfc3339(c.record.updated_ms));
}

void write_collection(json_writer& w, const collection_summary& c) {
  w.begin_object();
  write_collection_members(w, c);
  w.end_object();
}

std::vector<float> hashes_for_sdks(std::span<const float> stored, std::string_view payload, const collection_config& collection) {
  if (!stored.empty() || collection.embedding_provider != ops::no_provider) return {};
  return ops::content_hashes(payload, collection.dimension);
}

void write_created(json_writer& w, const ops::write_result& done) {
  if (!done.created) return;
  const auto& made = *done.created;
  w.key("created_collection").begin_object().member("name", made.name).member("dimension", made.dimension);
  w.member("metric", metric_name(made.measure)).member("embedding_provider", made.embedding_provider).end_object();
}

void write_vector(json_writer& w, const point_record& p, const collection_config& collection, const std::vector<std::string>& chunk_ids,
                  std::span<const float> hashes) {
  const std::string_view payload = p.data.payload.empty() ? "{}" : std::string_view(p.data.payload);
  std::string floats;
  append_floats(floats, p.data.vector);
  w.begin_object().member("id", p.data.id.str());
  w.member_raw("vector", floats);
  if (hashes.empty())
    w.member_raw("data", floats);
  else
    w.member("data", hashes);
  w.member_raw("payload", payload).member_raw("metadata", payload);
  if (!p.data.sparse.empty()) {
    w.key("sparse").begin_object().key("indices").begin_array();
    for (const auto i : p.data.sparse.indices) w.value(i);
    w.end_array().member("values", std::span<const float>(p.data.sparse.values)).end_object();
  }
  write_named_vectors(w, point_vectors(p.data), &collection.vectors);
  if (!chunk_ids.empty()) w.member("chunk_ids", chunk_ids);
  if (p.data.expires_ms > 0) w.member("expires_at", p.data.expires_ms);
  w.member("collection", collection.name).member("version", p.seq.value).end_object();
}

result<void> answer_fits(std::size_t bytes) {
  if (bytes <= answer_bytes_max) return {};
  return failure(ec::payload_too_large, "The response would be larger than 256 MiB; ask for fewer points, or omit vectors or payloads");
}

result<void> answer_fits(call_context& scope, std::size_t bytes) {
  if (auto fits = answer_fits(bytes); !fits) return fits;
  return scope.reserve_answer(bytes);
}

result<void> answer_size::reserve(call_context& scope, std::string& out) const {
  if (auto fits = answer_fits(out.size() + least); !fits) return fits;
  const auto bytes = out.size() + likely + 256;
  if (auto room = scope.reserve_answer(std::min(bytes, answer_bytes_max)); !room) return room;
  // The row that passes the limit must not make the string grow, which would copy it.
  out.reserve(std::min(bytes, answer_bytes_max + answer_bytes_max / 16));
  return {};
}

std::string write_batch(call_context& scope, const ops::write_result& a, std::string_view collection, std::string_view operation, std::string_view done_member,
                        std::int64_t duration_ms, std::string_view id_member) {
  const auto failed = static_cast<std::size_t>(
      std::count_if(a.items.begin(), a.items.end(), [](const auto& item) { return item.code != ec::ok; }));
  std::string out;
  json_writer w(out);
  w.begin_object().member("collection", collection).member("success", failed == 0).member("operation", operation);
  w.member("count", a.items.size()).member(done_member, a.done).member("failed", failed);
  w.member("total_operations", a.items.size()).member("successful_operations", a.items.size() - failed);
  w.member("failed_operations", failed).member("duration_ms", duration_ms);
  write_created(w, a);
  w.key("errors").begin_array();
  for (const auto& item : a.items)
    if (item.code != ec::ok) w.value(item.error);
  w.end_array();
  w.key("results").begin_array();
  for (const auto& item : a.items) {
    scope.saw_batch_item(item.code);
    w.begin_object().member("index", static_cast<std::size_t>(&item - a.items.data()));
    if (!item.id.empty()) w.member(id_member, item.id);
    w.member("status", item.code == ec::ok ? "ok" : "error");
    if (item.code != ec::ok) {
      std::string type(info(item.code).name);
      std::transform(type.begin(), type.end(), type.begin(), [](unsigned char c) { return std::tolower(c); });
      w.member("error", item.error).member("error_type", type);
    }
    if (!item.point_ids.empty()) w.member("vector_ids", item.point_ids).member("vectors_created", item.point_ids.size()).member("chunked", item.chunked);
    w.end_object();
  }
  w.end_array().end_object();
  return out;
}

}  // namespace waggle::rest
