#include "storage/json/schema_request.hpp"

#include <array>
#include <span>

#include "base/limits.hpp"
#include "storage/index/encoding.hpp"
#include "storage/json/collection_request.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {
namespace {

constexpr std::array<std::string_view, 3> datatype_names{"float32", "float16", "uint8"};
constexpr std::array<std::string_view, 3> kind_names{"dense", "sparse", "multi"};

result<void> check_space_members(const json_value& json, vector_kind kind, const std::string& field) {
  static constexpr std::array<std::string_view, 7> members{"idf",      "type", "dimension",   "metric",
                                                           "datatype", "hnsw", "quantization"};
  const auto known = kind == vector_kind::sparse ? std::span(members).first(2)
                                                 : std::span(members).subspan(1, kind == vector_kind::dense ? 6 : 4);
  for (const auto member : json.as_object()) {
    if (json_value(member.value).is_null() || std::ranges::count(known, member.key) != 0) continue;
    std::string reason =
        "does not take `" + std::string(member.key.size() <= 64 ? member.key : "…") + "` with its type, only";
    for (const auto name : known) reason.append(name == known.front() ? " " : ", ").append(name);
    return failure::validation(field, reason);
  }
  return {};
}

void read_space_index(decoder& fields, vector_space& space) {
  if (const auto hnsw = fields.object({"hnsw"}); hnsw.present()) {
    decoder graph(hnsw);
    read_hnsw(graph, space.hnsw);
    if (graph.failed()) fields.refuse(graph.fault());
  }
  if (const auto quantization = fields.object({"quantization"}); quantization.present())
    space.quantization = quantization["type"].is_string() ? quantization["type"].as_string() : "";
  if (!encoding_of(space.quantization)) fields.refuse("quantization.type", "must be none, sq8, pq or binary");
}

void write_named_space(json_writer& w, const vector_space& space) {
  const auto& layout = space.layout;
  w.key(space.name).begin_object().member("type", kind_names.at(static_cast<std::size_t>(layout.kind)));
  if (layout.kind == vector_kind::sparse) {
    w.member("idf", space.idf);
  } else {
    w.member("dimension", layout.dimension).member("metric", metric_name(layout.measure));
    w.member("datatype", name_of(layout.stored_as));
  }
  if (layout.kind == vector_kind::dense) {
    w.key("hnsw").begin_object().member("m", space.hnsw.m).member("ef_construction", space.hnsw.ef_construction);
    w.member("ef_search", space.hnsw.ef_search).end_object();
    w.key("quantization").begin_object().member("type", space.quantization).end_object();
  }
  w.end_object();
}

}  // namespace

std::string_view name_of(datatype type) { return datatype_names.at(static_cast<std::size_t>(type)); }

result<datatype> read_datatype(const json_value& json, std::string_view field) {
  if (json.missing()) return datatype::float32;
  const auto* found = std::ranges::find(datatype_names, json.is_string() ? json.as_string() : "");
  if (found == datatype_names.end()) return failure::validation(field, "must be float32, float16 or uint8");
  return static_cast<datatype>(found - datatype_names.begin());
}

result<void> check_quantization(metric measure, std::string_view quantization) {
  if (measure != metric::manhattan || quantization == "none") return {};
  return failure::validation(
      "quantization", "is not available under the Manhattan metric; remove it, or set it only on the other vectors");
}

result<void> check_space(const vector_space& space, const collection_config& of, std::string_view field) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20; };
  if (space.name.size() > limits::vector_name_bytes_max || !is_utf8(space.name) ||
      std::ranges::any_of(space.name, is_control))
    return failure::validation(field, "a name must be at most 200 bytes of UTF-8, without control characters");
  if (space.name.empty() && (space.layout.kind != vector_kind::multi || of.dimension != 0))
    return failure::validation(field, "a name cannot be empty");
  return check_quantization(space.layout.measure, space.quantization);
}

result<vector_space> read_named_space(std::string_view name, const json_value& json, const collection_config& of) {
  vector_space space{std::string(name), {}, of.hnsw};
  decoder fields(json);
  const auto* kind = std::ranges::find(kind_names, fields.optional_text({"type"}).value_or("dense"));
  if (kind == kind_names.end()) fields.refuse("type", "must be dense, sparse or multi");
  if (fields.failed()) return fields.fault();
  auto& layout = space.layout;
  layout.kind = static_cast<vector_kind>(kind - kind_names.begin());
  if (auto fine = check_space(space, of, "named_vectors"); !fine) return fine.error();
  const auto field = "named_vectors." + space.name;
  if (auto known = check_space_members(json, layout.kind, field); !known) return known.error();
  space.idf = fields.boolean({"idf"}, false);
  if (layout.kind != vector_kind::sparse) {
    layout.dimension = static_cast<std::uint32_t>(fields.integer({"dimension"}, 0, 1, limits::dimension_max));
    if (layout.dimension == 0) fields.refuse(field + ".dimension", "is required");
    const auto measure = parse_metric(fields.optional_text({"metric"}).value_or("cosine"));
    if (!measure) fields.refuse(field + ".metric", "must be cosine, euclidean, dot or manhattan");
    layout.measure = measure.value_or(metric::cosine);
    const auto type = read_datatype(json["datatype"], field + ".datatype");
    if (!type) return type.error();
    layout.stored_as = *type;
  }
  if (layout.kind == vector_kind::dense && layout.measure != metric::manhattan) space.quantization = of.quantization;
  read_space_index(fields, space);
  if (fields.failed()) return fields.fault();
  if (auto fine = check_quantization(layout.measure, space.quantization); !fine) return fine.error();
  return space;
}

result<void> read_vector_schema(const json_members& root, collection_config& config) {
  decoder fields(root);
  const auto named = fields.object({"named_vectors"});
  config.vectors.default_optional = fields.boolean({"optional_vector"}, named.size() > 0);
  if (named.size() > limits::named_vectors_max) fields.refuse("named_vectors", "has more than 256 members");
  if (named.size() > 0 && !config.vectors.default_optional)
    fields.refuse("optional_vector", "is always true beside named vectors");
  if (fields.failed()) return fields.fault();
  const auto type = read_datatype(root["datatype"], "datatype");
  if (!type) return type.error();
  config.vectors.default_stored_as = *type;
  if (!named.present()) return {};
  for (const auto member : named.as_object()) {
    auto space = read_named_space(member.key, json_value(member.value), config);
    if (!space) return space.error();
    if (config.vectors.find(member.key) != nullptr)
      return failure::validation("named_vectors." + space->name, "is given twice");
    put_by_name(config.vectors.named, std::move(*space));
  }
  return {};
}

void write_vector_schema(json_writer& w, const collection_config& config) {
  if (!config.has_new_vector_kinds()) return;
  w.member("datatype", name_of(config.vectors.default_stored_as));
  w.member("optional_vector", config.may_lack_default_vector());
  w.key("named_vectors").begin_object();
  for (const auto& space : config.vectors.named) write_named_space(w, space);
  w.end_object();
}

}  // namespace waggle::rest
