#include "net/qdrant/collection_config.hpp"

#include <algorithm>
#include <array>

#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "net/qdrant/members.hpp"
#include "net/qdrant/strict_mode.hpp"
#include "storage/payload/payload.hpp"
#include "storage/shard/shard_config.hpp"

namespace waggle::qdrant {
namespace {

/// Kept and shown again: they tune what works otherwise here.
constexpr std::array<std::string_view, 4> kept = {"hnsw_config", "optimizers_config", "wal_config", "on_disk_payload"};
constexpr std::string_view immutable = "cannot be changed; create a new collection with this value";

/// `m` and `ef_construct` of an hnsw_config in the place of what `graph` has.
result<void> read_graph(const json_value& hnsw, hnsw_params& graph) {
  if (hnsw.missing()) return {};
  rest::decoder d(hnsw);
  graph.m = static_cast<std::uint32_t>(d.integer({"m"}, graph.m, 2, 128, true));
  graph.ef_construction = static_cast<std::uint32_t>(d.integer({"ef_construct"}, graph.ef_construction, 4, 4096, true));
  return d.failed() ? result<void>(d.fault()) : result<void>();
}

/// What a quantization_config, or "Disabled", asks for, in the place of `quantization`.
result<void> read_quantization(const json_value& asked, std::string& quantization) {
  if (asked.missing()) return {};
  const auto scalar = asked["scalar"], binary = asked["binary"];
  if (asked.is_string() && asked.as_string() == "Disabled") {
    quantization = "none";
  } else if (asked["product"].is_object()) {
    quantization = "pq";
  } else if (const auto encoding = binary["encoding"]; !encoding.missing() && (!encoding.is_string() || encoding.as_string() != "one_bit")) {
    return unsupported("quantization_config.binary.encoding", "two_bits and one_and_half_bits are not supported; use one_bit");
  } else if (!asked["turbo"].missing()) {
    return failure::validation("quantization_config.turbo", "is not supported; use scalar, product or binary");
  } else if (binary.is_object()) {
    quantization = "binary";
  } else if (scalar["type"].is_string() && scalar["type"].as_string() == "int8") {
    quantization = "sq8";
  } else {
    return failure::validation("quantization_config", "must be {\"scalar\":{\"type\":\"int8\"}}, {\"product\":{}} or {\"binary\":{}}");
  }
  return {};
}

/// The settings of a collection. Clients put them at the top of the body, in `config`, or in the `params` of either.
class collection_body {
 public:
  explicit collection_body(const json_value& body) : places_{body["config"], body["config"]["params"], body, body["params"]} {}

  json_value operator[](std::string_view name) const { return place_of(name)[name]; }
  /// Faults go to `faults`.
  std::optional<std::uint64_t> number(std::string_view name, std::uint64_t most, rest::decoder& faults) const {
    if ((*this)[name].missing()) return std::nullopt;
    rest::decoder d(place_of(name));
    const auto value = d.optional_integer({name}, 1, most);
    if (d.failed()) faults.refuse(d.fault());
    return value;
  }

  /// The checks that creation and update have in common.
  result<void> check() const {
    for (const auto& place : places_) {
      if (!place.is_object()) continue;
      if (auto checked = check_members(place, request_kind::write); !checked) return checked;
      rest::decoder d(place);
      for (const auto object : {"hnsw_config", "optimizers_config", "wal_config", "metadata", "params", "strict_mode_config"}) static_cast<void>(d.object({object}));
      static_cast<void>(d.optional_boolean({"on_disk_payload"}));
      if (d.optional_text({"sharding_method"}).value_or("auto") != "auto") d.refuse("sharding_method", "must be auto; custom sharding is not supported");
      if (place["sparse_vectors"].size() > 0) d.refuse(unsupported("sparse_vectors", "named sparse vectors are not supported; use one dense vector"));
      if (d.failed()) return d.fault();
    }
    return {};
  }

 private:
  json_value place_of(std::string_view name) const {
    const auto found = std::ranges::find_if(places_, [name](const json_value& place) { return !place[name].missing(); });
    return found == places_.end() ? json_value() : *found;
  }
  std::array<json_value, 4> places_;
};

/// A vector's own index settings override the collection's. float16 only trades precision for memory, so float32 serves it.
result<void> read_vector_storage(const json_value& params, hnsw_params& graph, std::string& quantization) {
  if (!params["multivector_config"].missing()) return failure::validation("vectors.multivector_config", "multivectors are not supported; remove it");
  rest::decoder d(params);
  const auto datatype = d.optional_text({"datatype"}).value_or("float32");
  if (d.failed()) return d.fault();
  if (datatype == "uint8") return unsupported("vectors.datatype", "uint8 is not supported; use float32 with scalar quantization");
  if (datatype != "float32" && datatype != "float16") return failure::validation("vectors.datatype", "must be float32 or float16");
  if (auto read = read_graph(params["hnsw_config"], graph); !read) return read;
  return read_quantization(params["quantization_config"], quantization);
}

result<void> read_vector_change(const json_value& params, const collection_config& config, collection_change& change) {
  if (!params.is_object()) return failure::validation("vectors", R"(must map the vector's name, or "", to an object)");
  rest::decoder d(params);
  if (d.optional_integer({"size"}).value_or(config.dimension) != config.dimension) d.refuse("vectors.size", immutable);
  if (const auto distance = d.optional_text({"distance"}); distance && rest::parse_metric(*distance) != config.measure) d.refuse("vectors.distance", immutable);
  static_cast<void>(d.optional_boolean({"on_disk"}));
  if (d.failed()) return d.fault();
  for (const std::string name : {"hnsw_config", "on_disk"})
    if (!params[name].missing()) change.params["vectors." + name] = params[name];
  return read_vector_storage(params, change.graph, change.quantization);
}

result<void> read_vector_changes(const json_value& vectors, const collection_config& config, const vector_name& name, collection_change& change) {
  if (vectors.missing()) return {};
  if (!vectors.is_object() || vectors["size"].is_number()) return read_vector_change(vectors, config, change);
  for (const auto member : vectors.as_object()) {
    if (member.key != name) return unknown_vector("vectors", member.key, name);
    if (auto read = read_vector_change(json_value(member.value), config, change); !read) return read;
  }
  return {};
}

result<void> read_vector_params(const json_value& params, wanted_collection& wanted) {
  rest::decoder d(params);
  wanted.config.dimension = static_cast<std::uint32_t>(d.integer({"size"}, 0, 1, limits::dimension_max));
  const auto distance = d.text({"distance"});
  if (d.failed()) return d.fault();
  if (wanted.config.dimension == 0) return failure::validation("vectors.size", "is required");
  const auto measure = rest::parse_metric(distance);
  if (!measure) return failure::validation("vectors.distance", "must be Cosine, Euclid or Dot; Manhattan is not supported");
  wanted.config.measure = *measure;
  if (auto read = read_vector_storage(params, wanted.config.hnsw, wanted.config.quantization); !read) return read.error();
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

/// The strict mode settings after `asked`, in which null removes a limit.
result<std::string> merged_strict_mode(const collection_notes& notes, const json_value& asked) {
  const auto before = notes.params.find(std::string(strict_mode_member));
  auto merged = merge_patch(before == notes.params.end() ? "" : before->second, asked);
  if (!merged || merged->empty()) return merged;
  json_parser parser;
  const auto root = parser.parse(*merged);
  if (!root) return root.error();
  if (auto fine = check_strict_mode_config(*root); !fine) return fine.error();
  return merged;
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

/// A vector's setting as it is in force. The graph may have been changed since, and release 0.1.0 noted settings that it did not apply.
std::string shown_vector_setting(std::string_view name, const std::string& noted, const hnsw_params& graph) {
  if (name == "datatype" && noted == R"("uint8")") return R"("float32")";
  json_parser parser;
  const auto root = parser.parse(noted);
  if (name != "hnsw_config" || !root || !root->is_object()) return noted;
  std::string out;
  json_writer w(out);
  w.begin_object();
  for (const auto member : root->as_object()) {
    if (member.key == "m" || member.key == "ef_construct")
      w.member(member.key, member.key == "m" ? graph.m : graph.ef_construction);
    else
      w.member_raw(member.key, json_value(member.value).to_text());
  }
  w.end_object();
  return out;
}

void write_vectors(json_writer& w, const collection_config& config, const collection_notes& notes) {
  const auto write = [&] {
    const auto distance = config.measure == metric::euclidean ? "Euclid" : config.measure == metric::dot ? "Dot" : "Cosine";
    w.begin_object().member("size", config.dimension).member("distance", distance);
    for (const auto name : {"hnsw_config", "on_disk", "datatype"})
      if (const auto kept = notes.params.find(std::string("vectors.") + name); kept != notes.params.end())
        w.member_raw(name, shown_vector_setting(name, kept->second, config.hnsw));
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
  if (const auto strict = notes.params.find(std::string(strict_mode_member)); strict != notes.params.end())
    w.member_raw(strict_mode_member, strict->second);
  if (!notes.metadata.empty()) w.member_raw("metadata", notes.metadata);
  w.end_object();
}

}  // namespace

result<wanted_collection> read_collection(json_value json, std::string name, const collection_default_settings& defaults) {
  const collection_body body(json);
  if (auto checked = body.check(); !checked) return checked.error();
  wanted_collection wanted;
  auto& config = wanted.config;
  config.name = std::move(name);
  config.embedding_provider = defaults.embedding_provider;
  config.hnsw = {defaults.hnsw_m, defaults.hnsw_ef_construction, defaults.hnsw_ef_search};
  config.quantization = defaults.quantization;
  if (auto read = read_quantization(body["quantization_config"], config.quantization); !read) return read.error();
  if (auto read = read_graph(body["hnsw_config"], config.hnsw); !read) return read.error();
  if (auto read = read_vector_config(body["vectors"], wanted); !read) return read.error();
  rest::decoder d(json);
  config.shard_count = static_cast<std::uint32_t>(body.number("shard_number", 64, d).value_or(1));
  config.replication_factor = static_cast<std::uint32_t>(body.number("replication_factor", 16, d).value_or(1));
  config.write_consistency_factor = static_cast<std::uint32_t>(body.number("write_consistency_factor", 16, d).value_or(1));
  if (d.failed()) return d.fault();
  for (const auto member : kept)
    if (!body[member].missing()) wanted.notes.params[std::string(member)] = body[member].to_text();
  if (const auto strict = body[strict_mode_member]; !strict.missing()) {
    auto merged = merged_strict_mode(wanted.notes, strict);
    if (!merged) return merged.error();
    if (!merged->empty()) wanted.notes.params[std::string(strict_mode_member)] = std::move(*merged);
  }
  if (!body["metadata"].missing()) wanted.notes.metadata = body["metadata"].to_text();
  return wanted;
}

result<collection_change> read_change(const json_value& json, const collection_config& config, const collection_notes& notes) {
  const collection_body body(json);
  if (auto checked = body.check(); !checked) return checked.error();
  rest::decoder d(json);
  collection_change change{config.hnsw, config.quantization, body.number("replication_factor", 16, d), {}, body["metadata"]};
  if (const auto factor = body.number("write_consistency_factor", 16, d); factor && *factor != config.write_consistency_factor)
    d.refuse(unsupported("params.write_consistency_factor", "cannot be changed; pass write_concern with each write"));
  if (d.failed()) return d.fault();
  if (auto read = read_graph(body["hnsw_config"], change.graph); !read) return read.error();
  if (auto read = read_quantization(body["quantization_config"], change.quantization); !read) return read.error();
  if (auto read = read_vector_changes(body["vectors"], config, notes.vector, change); !read) return read.error();
  for (const auto member : kept)
    if (!body[member].missing()) change.params[std::string(member)] = body[member];
  if (const auto strict = body[strict_mode_member]; !strict.missing()) {
    if (const auto merged = merged_strict_mode(notes, strict); !merged) return merged.error();
    change.params[std::string(strict_mode_member)] = strict;
  }
  return change;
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
