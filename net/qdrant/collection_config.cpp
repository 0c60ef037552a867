#include "net/qdrant/collection_config.hpp"

#include <algorithm>
#include <array>

#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "storage/payload/payload.hpp"
#include "storage/shard/shard_config.hpp"

namespace waggle::qdrant {
namespace {

/// Kept and shown again: they tune what works otherwise here.
constexpr std::array<std::string_view, 4> kept = {"hnsw_config", "optimizers_config", "wal_config", "on_disk_payload"};

result<void> read_vector_params(const json_value& params, wanted_collection& wanted) {
  rest::decoder d(params);
  if (!params["multivector_config"].missing()) return failure(ec::validation_error, "Several vectors for one point are not available");
  wanted.config.dimension = static_cast<std::uint32_t>(d.integer({"size"}, 0, 1, limits::dimension_max));
  const auto distance = d.text({"distance"});
  if (d.failed()) return d.fault();
  if (wanted.config.dimension == 0) return failure::validation("vectors.size", "is required");
  const auto measure = rest::parse_metric(distance);
  if (!measure) return failure::validation("vectors.distance", "must be Cosine, Euclid or Dot");
  wanted.config.measure = *measure;
  if (auto read = read_quantization(params["quantization_config"], wanted.config.quantization); !read) return read.error();
  for (const auto name : {"hnsw_config", "on_disk", "datatype"})
    if (!params[name].missing()) wanted.notes.params[std::string("vectors.") + name] = params[name].to_text();
  return {};
}

result<void> read_vector_config(const json_value& vectors, wanted_collection& wanted) {
  if (!vectors.is_object() || vectors.size() == 0) return failure::validation("vectors", "must be an object with size and distance");
  if (vectors["size"].present() || vectors["distance"].present()) return read_vector_params(vectors, wanted);
  if (vectors.size() > 1) return failure(ec::not_implemented, "Several named vectors are not available: name one at most");
  const auto only = *vectors.as_object().begin();
  wanted.notes.vector = only.key;
  if (!is_utf8(wanted.notes.vector)) return failure::validation("vectors", "has a name that is not UTF-8");
  return read_vector_params(json_value(only.value), wanted);
}

/// Whatever else was said, it is as clients say it.
std::string_view shown_quantization(const collection_config& config) {
  if (config.quantization == "sq8") return R"({"scalar":{"type":"int8"}})";
  if (config.quantization == "pq") return R"({"product":{"compression":"x16"}})";
  return config.quantization == "binary" ? R"({"binary":{}})" : "null";
}

/// `own` with what was asked for in its place.
std::string with_asked(const std::string& own, const std::map<std::string, std::string>& params, const std::string& name) {
  const auto asked = params.find(name);
  if (asked == params.end()) return own;
  json_parser parser;
  const auto over = parser.parse(asked->second);
  auto merged = over ? merge_patch(own, *over) : result<std::string>(own);
  return merged ? std::move(*merged) : own;
}

void write_vectors(json_writer& w, const collection_config& config, const collection_notes& notes) {
  const auto write = [&] {
    const auto distance = config.measure == metric::euclidean ? "Euclid" : config.measure == metric::dot ? "Dot" : "Cosine";
    w.begin_object().member("size", config.dimension).member("distance", distance);
    for (const auto name : {"hnsw_config", "on_disk", "datatype"})
      if (const auto kept = notes.params.find(std::string("vectors.") + name); kept != notes.params.end()) w.member_raw(name, kept->second);
    w.end_object();
  };
  w.key("vectors");
  if (notes.vector.empty()) return write();
  w.begin_object().key(notes.vector);
  write();
  w.end_object();
}

void write_config(json_writer& w, const collection_config& config, const collection_notes& notes) {
  const auto on_disk = notes.params.find("on_disk_payload");
  w.key("config").begin_object().key("params").begin_object();
  write_vectors(w, config, notes);
  w.member("shard_number", config.shard_count).member("replication_factor", config.replication_factor);
  w.member("write_consistency_factor", config.write_consistency_factor);
  w.member_raw("on_disk_payload", on_disk == notes.params.end() ? "true" : on_disk->second).end_object();
  std::string graph, optimizer;
  json_writer(graph).begin_object().member("full_scan_threshold", limits::graph_rows_min).member("max_indexing_threads", 0).member("on_disk", true).end_object();
  // Segments come as they are needed, and what was answered is on disk.
  json_writer(optimizer).begin_object().member("deleted_threshold", build_bounds().dead_percent_max / 100.0)
      .member("default_segment_number", 0).member("indexing_threshold", limits::graph_rows_min).member("flush_interval_sec", 0).end_object();
  // What graphs are built with is the collection's own, however it was asked for.
  std::string built;
  json_writer(built).begin_object().member("m", config.hnsw.m).member("ef_construct", config.hnsw.ef_construction).end_object();
  graph = with_asked(graph, notes.params, "hnsw_config");
  json_parser parser;
  const auto in_force = parser.parse(built);
  const auto shown = in_force ? merge_patch(graph, *in_force) : result<std::string>(graph);
  w.member_raw("hnsw_config", shown ? *shown : graph);
  w.member_raw("optimizer_config", with_asked(optimizer, notes.params, "optimizers_config"));
  const auto wal = notes.params.find("wal_config");
  w.member_raw("wal_config", wal == notes.params.end() ? "null" : wal->second);
  w.member_raw("quantization_config", shown_quantization(config));
  if (!notes.metadata.empty()) w.member_raw("metadata", notes.metadata);
  w.end_object();
}

}  // namespace

result<void> read_graph(const json_value& hnsw, hnsw_params& graph) {
  if (hnsw.missing()) return {};
  rest::decoder d(hnsw);
  graph.m = static_cast<std::uint32_t>(d.integer({"m"}, graph.m, 2, 128, true));
  graph.ef_construction = static_cast<std::uint32_t>(d.integer({"ef_construct"}, graph.ef_construction, 4, 4096, true));
  return d.failed() ? result<void>(d.fault()) : result<void>();
}

result<void> read_quantization(const json_value& asked, std::string& quantization) {
  if (asked.missing()) return {};
  const auto scalar = asked["scalar"], binary = asked["binary"];
  if (asked.is_string() && asked.as_string() == "Disabled") {
    quantization = "none";
  } else if (asked["product"].is_object()) {
    quantization = "pq";
  } else if (binary["encoding"].is_string() && binary["encoding"].as_string() != "one_bit") {
    return failure(ec::not_implemented, "Of quantization there are scalar, product, and binary with one bit");
  } else if (binary.is_object()) {
    quantization = "binary";
  } else if (scalar["type"].is_string() && scalar["type"].as_string() == "int8") {
    quantization = "sq8";
  } else {
    return failure::validation("quantization_config", "must be {\"scalar\":{\"type\":\"int8\"}}, {\"product\":{}} or {\"binary\":{}}");
  }
  return {};
}

result<wanted_collection> read_collection(json_value body, std::string name, const collection_default_settings& defaults) {
  if (const auto config = body["config"]; config.is_object()) body = config;
  wanted_collection wanted;
  auto& config = wanted.config;
  config.name = std::move(name);
  config.embedding_provider = defaults.embedding_provider;
  config.hnsw = {defaults.hnsw_m, defaults.hnsw_ef_construction, defaults.hnsw_ef_search};
  const auto params = body["params"];
  const auto vectors = body["vectors"].missing() ? params["vectors"] : body["vectors"];
  config.quantization = defaults.quantization;
  if (auto read = read_quantization(body["quantization_config"], config.quantization); !read) return read.error();
  if (auto read = read_vector_config(vectors, wanted); !read) return read.error();
  if (auto read = read_graph(body["hnsw_config"], config.hnsw); !read) return read.error();
  rest::decoder d(body);
  if (const auto sparse = body["sparse_vectors"]; sparse.is_object() && sparse.size() > 0)
    return failure(ec::not_implemented, "Named sparse vectors are not available yet");
  if (const auto method = d.optional_text({"sharding_method"}); method && *method != "auto") d.refuse("sharding_method", "must be auto");
  config.shard_count = static_cast<std::uint32_t>(d.integer({"shard_number"}, 1, 1, 64));
  config.replication_factor = static_cast<std::uint32_t>(d.integer({"replication_factor"}, 1, 1, 16));
  config.write_consistency_factor = static_cast<std::uint32_t>(d.integer({"write_consistency_factor"}, 1, 1, 16));
  static_cast<void>(d.optional_boolean({"on_disk_payload"}));
  for (const auto object : {"hnsw_config", "optimizers_config", "wal_config", "metadata"}) static_cast<void>(d.object({object}));
  if (d.failed()) return d.fault();
  for (const auto member : kept)
    if (!body[member].missing()) wanted.notes.params[std::string(member)] = body[member].to_text();
  if (!body["metadata"].missing()) wanted.notes.metadata = body["metadata"].to_text();
  return wanted;
}

std::string write_collection_info(const collection_summary& summary, const collection_notes& notes, const collection_state& state) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("status", summary.degraded ? "red" : summary.indexing ? "yellow" : "green").key("optimizer_status");
  if (summary.build_errors > 0)
    w.begin_object().member("error", std::to_string(summary.build_errors) + " builds of segments failed").end_object();
  else
    w.value("ok");
  w.member("indexed_vectors_count", state.indexed_points).member("points_count", summary.counters.points);
  w.member("segments_count", state.segments);
  write_config(w, summary.record.config, notes);
  w.key("payload_schema").begin_object();
  for (const auto& [key, schema] : notes.indexes) {
    json_parser parser;
    const auto root = parser.parse(schema);
    const bool detailed = root && root->is_object();
    const auto points = state.points_with.find(key);
    w.key(key).begin_object().member_raw("data_type", detailed ? (*root)["type"].to_text() : schema);
    if (detailed) w.member_raw("params", schema);
    w.member("points", points == state.points_with.end() ? 0 : points->second).end_object();
  }
  w.end_object().end_object();
  return out;
}

}  // namespace waggle::qdrant
