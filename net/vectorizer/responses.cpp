#include "net/vectorizer/responses.hpp"

#include <initializer_list>
#include <string_view>

namespace waggle::vectorizer {
namespace {

/// A null is left out: the Rust SDK has defaults for missing numbers, but rejects null.
void copy_as(json_writer& out, std::string_view name, json_value value) {
  if (!value.missing()) out.member_raw(name, value.to_text());
}

void copy(json_writer& out, json_value from, std::initializer_list<std::string_view> names) {
  for (const auto name : names) copy_as(out, name, from[name]);
}

void write_list(json_writer& out, std::string_view name, json_value from, response_writer write_item) {
  out.key(name).begin_array();
  for (const auto item : from[name].as_array()) {
    write_item(out.begin_object(), json_value(item));
    out.end_object();
  }
  out.end_array();
}

void write_item(json_writer& out, json_value item) {
  copy(out, item,
       {"index", "id", "client_id", "status", "vector_ids", "vectors_created", "chunked", "error", "error_type"});
}

void write_vector_item(json_writer& out, json_value item) {
  copy(out, item, {"index", "status", "error", "error_type"});
  copy_as(out, "client_id", item["id"]);
  if (!item["error"].present()) out.key("vector_ids").begin_array().raw(item["id"].to_text()).end_array();
}

void write_counts(json_writer& out, json_value batch) {
  copy(out, batch, {"collection", "count", "inserted", "updated", "deleted", "failed"});
}

}  // namespace

void write_stats(json_writer& out, json_value native) {
  copy_as(out, "collections", native["total_collections"]);
  copy_as(out, "vectors", native["total_vectors"]);  // Go's GetStats
  copy(out, native,
       {"total_vectors", "uptime_seconds", "version", "default_quantization", "compression_ratio", "providers",
        "default_provider"});
}

void write_collection(json_writer& out, json_value native) {
  copy(out, native,
       {"name", "dimension", "metric", "embedding_provider", "vector_count", "document_count", "size", "quantization",
        "normalization", "status", "created_at", "updated_at"});
  copy(out.key("indexing_status").begin_object(), native["indexing_status"],
       {"status", "progress", "total_documents", "processed_documents", "errors", "start_time", "end_time"});
  out.end_object();
}

void write_collection_list(json_writer& out, json_value native) {
  write_list(out, "collections", native, write_collection);
  copy(out, native, {"total_collections"});
}

void write_creation(json_writer& out, json_value native) {
  copy(out, native, {"message", "collection", "dimension", "metric"});
  copy(out, native, {"name"});  // Go reads this and `config`
  copy(out.key("config").begin_object(), native, {"dimension", "metric"});
  out.end_object();
}

void write_inserted_text(json_writer& out, json_value native) {
  copy(out, native, {"message", "vectors_created", "vector_ids", "collection", "chunked"});
  if (const auto ids = native["vector_ids"]; ids.size() > 0)
    copy_as(out, "vector_id", json_value(*ids.as_array().begin()));  // Go reads only this
}

void write_batch(json_writer& out, json_value native) {
  write_counts(out, native);
  write_list(out, "results", native, write_item);
}

void write_vector_batch(json_writer& out, json_value native) {
  write_counts(out, native);
  write_list(out, "results", native, write_vector_item);
}

void write_embedding(json_writer& out, json_value native) {
  copy(out, native, {"embedding", "text", "dimension", "model"});
  copy_as(out, "provider", native["model"]);  // Rust requires it
}

}  // namespace waggle::vectorizer
