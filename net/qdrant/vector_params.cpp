#include "net/qdrant/vector_params.hpp"

#include "base/limits.hpp"
#include "net/qdrant/index_params.hpp"
#include "net/qdrant/members.hpp"
#include "storage/json/schema_request.hpp"

namespace waggle::qdrant {
namespace {

constexpr std::string_view immutable = "cannot be changed; create a new collection with this value";
/// Shown again as they were given. Their key among a collection's notes begins with `noted_as`.
constexpr std::array<std::string_view, 6> noted_settings{
    "hnsw_config", "quantization_config", "on_disk", "memory", "datatype", "index"};

/// Among the notes of a collection whose only dense vector was given as `{"": …}`.
constexpr std::string_view declared_as_map = "vectors.as_map";

std::string noted_as(const vector_target& target, std::string_view setting) {
  return (target.is_default ? "vectors." : "named." + target.space.name + ".").append(setting);
}

result<void> read_space_settings(const json_value& params, vector_space& space) {
  if (auto known = check_members(params, request_kind::vector_params); !known) return known;
  rest::decoder d(params);
  static_cast<void>(d.optional_boolean({"on_disk"}));
  if (space.layout.kind == vector_kind::sparse) {
    for (const auto& type : {d.object({"index"})["datatype"], params["datatype"]})
      if (!rest::read_datatype(type, "datatype"))
        d.refuse("datatype", "sparse vectors do not support it; use float32, float16 or uint8");
    const auto modifier = d.optional_text({"modifier"});
    if (modifier && modifier != "idf" && modifier != "none") d.refuse("modifier", "must be idf or none");
    if (modifier) space.idf = modifier == "idf";
    return d.failed() ? result<void>(d.fault()) : result<void>();
  }
  if (d.failed()) return d.fault();
  if (auto read = read_graph(params["hnsw_config"], space.hnsw); !read) return read;
  if (auto read = read_quantization(params["quantization_config"], space.quantization); !read) return read;
  return rest::check_quantization(space.layout.measure, space.quantization);
}

result<vector_space> read_dense_params(std::string_view name, const json_value& params, const collection_config& of,
                                       bool quantized) {
  vector_space space{std::string(name), {}, of.hnsw, of.quantization};
  auto& layout = space.layout;
  if (std::uint64_t size = 0; params["size"].get_uint64(size) && (size == 0 || size > limits::dimension_max))
    return unprocessable("vectors.size", "value " + std::to_string(size) + " invalid, must be from 1 to 65536");
  rest::decoder d(params);
  layout.dimension = static_cast<std::uint32_t>(d.integer({"size"}, 0, 1, limits::dimension_max));
  const auto measure = rest::parse_metric(d.text({"distance"}));
  if (layout.dimension == 0) d.refuse("vectors.size", "is required");
  if (!measure) d.refuse("vectors.distance", "must be Cosine, Euclid, Dot or Manhattan");
  if (const auto multi = d.object({"multivector_config"}); multi.present()) {
    if (!multi["comparator"].is_string() || multi["comparator"].as_string() != "max_sim")
      d.refuse("vectors.multivector_config.comparator", "must be max_sim");
    layout.kind = vector_kind::multi;
  }
  if (d.failed()) return d.fault();
  layout.measure = *measure;
  const auto type = rest::read_datatype(params["datatype"], "vectors.datatype");
  if (!type) return type.error();
  layout.stored_as = *type;
  if (layout.measure == metric::manhattan && !quantized) space.quantization = "none";  // the node's default
  if (auto read = read_space_settings(params, space); !read) return read.error();
  return space;
}

result<vector_space> read_sparse_params(std::string_view name, const json_value& params) {
  if (name.empty()) return failure::validation("sparse_vectors", "Sparse vector name cannot be empty");
  vector_space space{std::string(name), {vector_kind::sparse}, {}};
  if (auto read = read_space_settings(params, space); !read) return read.error();
  return space;
}

using params_by_name = std::vector<std::pair<std::string_view, json_value>>;

result<params_by_name> members_of(const json_value& json, std::string_view field, bool may_be_unnamed) {
  params_by_name all;
  if (json.missing()) return all;
  if (!json.is_object()) return failure::validation(field, "must be an object");
  const auto is_setting = [&json](std::string_view name) { return !json[name].missing() && !json[name].is_object(); };
  if (may_be_unnamed && (is_setting("size") || is_setting("distance"))) return params_by_name{{"", json}};
  if (json.size() > limits::named_vectors_max) return failure::validation(field, "has more than 256 vectors");
  for (const auto member : json.as_object()) all.emplace_back(member.key, json_value(member.value));
  return all;
}

result<void> declare(vector_target target, const json_value& params, wanted_collection& wanted) {
  auto& config = wanted.config;
  auto& space = target.space;
  if (catalog_of(config, wanted.notes).find(space.name) != nullptr)
    return failure::validation(
        "vectors", "Dense and sparse vector names must be unique - duplicate found with '" + space.name + "'");
  for (const auto setting : noted_settings)
    if (!params[setting].missing()) wanted.notes.params[noted_as(target, setting)] = params[setting].to_text();
  if (!target.is_default) {
    if (auto fine = rest::check_space(space, config, "vectors"); !fine) return fine;
    put_by_name(config.vectors.named, std::move(space));
    config.vectors.default_optional = true;
    return {};
  }
  if (!is_utf8(space.name)) return failure::validation("vectors", "has a name that is not UTF-8");
  wanted.notes.vector = space.name;
  config.dimension = space.layout.dimension;
  config.measure = space.layout.measure;
  config.vectors.default_stored_as = space.layout.stored_as;
  config.hnsw = space.hnsw;
  config.quantization = space.quantization;
  return {};
}

result<void> change_one(vector_target& target, const json_value& params, collection_change& change) {
  if (!params.is_object()) return failure::validation("vectors", R"(must map the vector's name, or "", to an object)");
  const auto& layout = target.space.layout;
  rest::decoder d(params);
  if (d.optional_integer({"size"}).value_or(layout.dimension) != layout.dimension) d.refuse("vectors.size", immutable);
  if (const auto distance = d.optional_text({"distance"}); distance && rest::parse_metric(*distance) != layout.measure)
    d.refuse("vectors.distance", immutable);
  if (const auto type = d.optional_text({"datatype"}); type && *type != rest::name_of(layout.stored_as))
    d.refuse("vectors.datatype", immutable);
  if (!params["multivector_config"].missing() && layout.kind != vector_kind::multi)
    d.refuse("vectors.multivector_config", immutable);
  if (d.failed()) return d.fault();
  for (const auto setting : noted_settings)
    if (!params[setting].missing()) change.params[noted_as(target, setting)] = params[setting];
  return read_space_settings(params, target.space);
}

/// What is asked of the collection reaches a dense vector in each setting that it does not have itself.
void inherit_changes(const index_changes& asked, const collection_change& change, const collection_notes& notes,
                     vector_target& target) {
  auto& space = target.space;
  if (space.layout.kind == vector_kind::sparse) return;
  json_parser parser;
  const auto own = noted_json(parser, notes, noted_as(target, "hnsw_config"));
  if (asked.hnsw["m"].is_number() && asked.hnsw["m"].as_double() != 0 && own["m"].missing())
    space.hnsw.m = change.graph.m;
  if (!asked.hnsw["ef_construct"].missing() && own["ef_construct"].missing())
    space.hnsw.ef_construction = change.graph.ef_construction;
  if (!asked.quantization.missing() && space.layout.kind == vector_kind::dense &&
      !noted_json(parser, notes, noted_as(target, "quantization_config")).is_object())
    space.quantization = change.quantization;
}

/// A vector's setting as it is in force. The graph may have been changed since, and release 0.1.0 noted settings that
/// it did not apply.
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

std::string_view distance_name(metric measure) {
  constexpr std::array<std::string_view, 4> names{"Cosine", "Euclid", "Dot", "Manhattan"};
  return names.at(static_cast<std::size_t>(measure));
}

void write_params(json_writer& w, const vector_target& target, const collection_notes& notes) {
  const auto& space = target.space;
  const auto& layout = space.layout;
  w.begin_object();
  if (layout.kind != vector_kind::sparse)
    w.member("size", layout.dimension).member("distance", distance_name(layout.measure));
  if (layout.kind == vector_kind::multi) w.member_raw("multivector_config", R"({"comparator":"max_sim"})");
  if (layout.stored_as != datatype::float32) w.member("datatype", rest::name_of(layout.stored_as));
  if (space.idf) w.member("modifier", "idf");
  for (const auto setting : noted_settings) {
    const auto noted = notes.params.find(noted_as(target, setting));
    if (noted == notes.params.end() || (setting == "datatype" && layout.stored_as != datatype::float32)) continue;
    if (setting != "quantization_config") {
      w.member_raw(setting, shown_vector_setting(setting, noted->second, space.hnsw));
    } else if (space.quantization != "none") {
      json_parser parser;
      w.member_raw(setting, shown_quantization(space.quantization, noted_json(parser, notes, noted->first)));
    }
  }
  w.end_object();
}

}  // namespace

json_value noted_json(json_parser& parser, const collection_notes& notes, const std::string& key) {
  const auto noted = notes.params.find(key);
  if (noted == notes.params.end()) return {};
  const auto root = parser.parse(noted->second);
  return root ? *root : json_value();
}

collection_config as_inherited(collection_config config, const collection_notes& notes,
                               const collection_default_settings& defaults) {
  json_parser own_parser, parser;
  hnsw_params graph{defaults.hnsw_m, defaults.hnsw_ef_construction};
  if (read_graph(noted_json(parser, notes, "hnsw_config"), graph)) {
    const auto own = noted_json(own_parser, notes, "vectors.hnsw_config");
    if (!own["m"].missing()) config.hnsw.m = graph.m;
    if (!own["ef_construct"].missing()) config.hnsw.ef_construction = graph.ef_construction;
  }
  // A setting that can't be read leaves what is in force.
  if (notes.params.contains("vectors.quantization_config"))
    static_cast<void>(read_quantization(noted_json(parser, notes, "quantization_config"), config.quantization));
  return config;
}

result<void> read_vector_config(const json_value& vectors, const json_value& sparse, bool quantized,
                                wanted_collection& wanted) {
  auto dense = members_of(vectors, "vectors", true);
  const auto sparse_ones = members_of(sparse, "sparse_vectors", false);
  if (!dense) return dense.error();
  if (!sparse_ones) return sparse_ones.error();
  if (dense->size() == 1 && vectors[""].is_object()) wanted.notes.params[std::string(declared_as_map)] = "true";
  if (dense->size() + sparse_ones->size() > limits::named_vectors_max)
    return failure::validation("vectors", "has more than 256 vectors");
  const auto inherited = wanted.config;
  wanted.config.dimension = 0;
  for (const auto& [name, params] : *dense) {
    auto space = read_dense_params(name, params, inherited, quantized);
    if (!space) return space.error();
    const bool is_default = space->layout.kind == vector_kind::dense && (name.empty() || dense->size() == 1);
    if (auto declared = declare({std::move(*space), is_default}, params, wanted); !declared) return declared;
  }
  for (const auto& [name, params] : *sparse_ones) {
    auto space = read_sparse_params(name, params);
    if (!space) return space.error();
    if (auto declared = declare({std::move(*space), false}, params, wanted); !declared) return declared;
  }
  return {};
}

result<void> read_vector_changes(const index_changes& asked_for, const collection_config& config,
                                 const collection_notes& notes, collection_change& change) {
  const auto& [hnsw, quantization, vectors, sparse] = asked_for;
  if (auto read = read_graph(hnsw, change.graph); !read) return read;
  if (auto read = read_quantization(quantization, change.quantization); !read) return read;
  const auto before = catalog_of(config, notes);
  auto after = before.all();
  for (auto& target : after) inherit_changes(asked_for, change, notes, target);
  for (const bool is_sparse : {false, true}) {
    const auto field = is_sparse ? "sparse_vectors" : "vectors";
    const auto asked = members_of(is_sparse ? sparse : vectors, field, !is_sparse);
    if (!asked) return asked.error();
    for (const auto& [name, params] : *asked) {
      const bool whole = !is_sparse && vectors["size"].is_number();  // as at its creation, without a name
      const auto known = whole ? before.for_query(name, field) : before.require(name, field);
      if (!known) return known.error();
      auto& target = after[static_cast<std::size_t>(*known - before.all().data())];
      if (is_sparse != (target.space.layout.kind == vector_kind::sparse))
        return failure::validation(field, "`" + target.space.name + "` is a vector of another kind");
      if (auto read = change_one(target, params, change); !read) return read;
    }
  }
  for (std::size_t i = 0; i < after.size(); ++i) {
    const auto& space = after[i].space;
    if (auto fine = rest::check_quantization(space.layout.measure, space.quantization); !fine) return fine;
    if (after[i].is_default) {
      change.graph = space.hnsw;
      change.quantization = space.quantization;
    } else if (space != before.all()[i].space) {
      change.spaces.push_back(space);
    }
  }
  return {};
}

result<vector_space> read_added_vector(const std::string& name, const json_value& body, const collection_config& of) {
  const auto dense = body["dense"], sparse = body["sparse"];
  if (dense.missing() == sparse.missing()) return failure::validation("body", "must have either `dense` or `sparse`");
  return dense.missing() ? read_sparse_params(name, sparse) : read_dense_params(name, dense, of, false);
}

void write_warnings(json_writer& w, const collection_config& config, const collection_notes& notes) {
  json_parser own_parser, parser, quantization_parser;
  const auto inherited = noted_json(parser, notes, "hnsw_config")["inline_storage"];
  const auto of_collection = noted_json(quantization_parser, notes, "quantization_config");
  const auto catalog = catalog_of(config, notes);
  bool any = false;
  const auto warn = [&](const std::string& message) {
    if (!std::exchange(any, true)) w.key("warnings").begin_array();
    w.begin_object().member("message", message).end_object();
  };
  for (const auto& target : catalog.all()) {
    const auto& space = target.space;
    const auto of_vector = noted_json(own_parser, notes, noted_as(target, "quantization_config"));
    if (substitute_quantization(of_vector.missing() ? of_collection : of_vector) == space.quantization)
      warn("quantization_config of vector '" + space.name + "' is not available; the nearest is used instead: " +
           (space.quantization == "sq8" ? "scalar, int8" : "binary, one_bit"));
    const auto own = noted_json(own_parser, notes, noted_as(target, "hnsw_config"))["inline_storage"];
    const auto asked = own.missing() ? inherited : own;
    const bool multi = space.layout.kind == vector_kind::multi;
    if (!asked.is_bool() || !asked.as_bool() || space.layout.kind == vector_kind::sparse) continue;
    if (!multi && space.quantization != "none") continue;
    const auto cause = multi ? "a multivector has no graph" : "the vector has no quantization";
    warn("hnsw_config.inline_storage of vector '" + space.name + "' is ignored: " + cause);
  }
  if (any) w.end_array();
}

void write_vectors(json_writer& w, const collection_config& config, const collection_notes& notes) {
  const auto catalog = catalog_of(config, notes);
  std::vector<const vector_target*> dense, sparse;
  for (const auto& target : catalog.all())
    (target.space.layout.kind == vector_kind::sparse ? sparse : dense).push_back(&target);
  const auto write_all = [&](const std::vector<const vector_target*>& targets) {
    w.begin_object();
    for (const auto* target : targets) write_params(w.key(target->space.name), *target, notes);
    w.end_object();
  };
  w.key("vectors");
  if (dense.size() == 1 && dense.front()->space.name.empty() && !notes.params.contains(std::string(declared_as_map))) {
    write_params(w, *dense.front(), notes);
  } else {
    write_all(dense);
  }
  if (sparse.empty()) return;
  w.key("sparse_vectors");
  write_all(sparse);
}

}  // namespace waggle::qdrant
