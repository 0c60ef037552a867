#include "storage/json/collection_request.hpp"

#include <utility>

#include "base/limits.hpp"
#include "storage/index/encoding.hpp"
#include "storage/json/schema_request.hpp"

namespace waggle::rest {
namespace {

struct default_space {
  std::optional<std::uint64_t> dimension;
  std::optional<metric> measure;
};

/// Adds what `object` says. In `config`, Vectorizer's Go and C# SDKs send 0 or "" for what is not set, and C# sends the metric's number.
result<void> read_vector_space(json_members object, bool sdk_config, default_space& space) {
  decoder fields(object);
  if (const auto given = fields.member({"dimension", "size"}); given.present()) {
    std::uint64_t dimension = 0;
    const auto provider = object["embedding_provider"];
    const bool may_be_zero = sdk_config || !object["named_vectors"].missing() || (provider.is_string() && provider.as_string() == "none");
    if (!given.get_uint64(dimension) || (dimension < 1 && !may_be_zero) || dimension > limits::dimension_max)
      return failure(ec::invalid_dimension, "dimension must be an integer between 1 and 65536");
    if (dimension != 0 && std::exchange(space.dimension, dimension).value_or(dimension) != dimension)
      return failure::validation("dimension", "is given twice with different values; send one of them");
  }
  const aliases names{"metric", "similarity_metric", "distance"};
  constexpr std::string_view numbered[] = {"cosine", "euclidean", "dot"};
  std::uint64_t number = 0;
  const bool is_numbered = sdk_config && fields.member(names).get_uint64(number) && number < std::size(numbered);
  const auto text = is_numbered ? std::optional<std::string>(numbered[number]) : fields.optional_text(names);
  if (fields.failed()) return fields.fault();
  if (!text || (sdk_config && text->empty())) return {};
  const auto measure = parse_metric(*text);
  if (!measure) return failure::validation(fields.used(names), "must be cosine, euclidean, dot or manhattan");
  if (space.measure && space.measure != measure) return failure::validation("metric", "is given twice with different values; send one of them");
  space.measure = measure;
  return {};
}

}  // namespace

void read_hnsw(decoder& fields, hnsw_params& p) {
  p.m = static_cast<std::uint32_t>(fields.integer({"m"}, p.m, 2, 128));
  p.ef_construction = static_cast<std::uint32_t>(fields.integer({"ef_construction", "ef_construct"}, p.ef_construction, 4, 4096));
  p.ef_search = static_cast<std::uint32_t>(fields.integer({"ef_search"}, p.ef_search, 0, limits::ef_search_max));
}

std::optional<std::string> read_description(decoder& fields) {
  auto text = fields.optional_text({"description"});
  if (text && text->size() > 4096) fields.refuse("description", "must be at most 4096 bytes");
  return text;
}

result<collection_config> read_config(json_members root, const collection_default_settings& defaults,
                                      const name_reduction& reduce) {
  decoder body(root);
  collection_config config;
  const auto text = body.text({"name"});
  auto name = collection_name::parse(reduce ? reduce(text) : text);
  if (body.failed()) return body.fault();
  if (!name) return name.error();
  config.name = name->str();
  default_space space;
  if (const auto vectors = body.object({"vectors"}); vectors.present()) {
    if (auto read = read_vector_space(vectors, false, space); !read) return read.error();
    if (!space.dimension) body.refuse("vectors", "must be {size, distance}; declare named vectors in `named_vectors`");
  }
  if (const auto nested = body.object({"config"}); nested.present())
    if (auto read = read_vector_space(nested, true, space); !read) return read.error();
  if (auto read = read_vector_space(root, false, space); !read) return read.error();
  config.dimension = static_cast<std::uint32_t>(space.dimension.value_or(root["named_vectors"].missing() ? defaults.dimension : 0));
  config.measure = space.measure.value_or(parse_metric(defaults.metric).value_or(metric::cosine));
  config.description = read_description(body).value_or("");
  config.embedding_provider = body.optional_text({"embedding_provider"}).value_or(defaults.embedding_provider);
  config.hnsw = {defaults.hnsw_m, defaults.hnsw_ef_construction, defaults.hnsw_ef_search};
  if (const auto hnsw = body.section({"hnsw", "hnsw_config"})) {
    decoder h(*hnsw);
    read_hnsw(h, config.hnsw);
    if (h.failed()) body.refuse(h.fault());
  }
  if (config.measure != metric::manhattan) config.quantization = defaults.quantization;
  if (const auto quantization = body.section({"quantization"})) {
    decoder q(*quantization);
    const bool on = q.boolean({"enabled"}, true);
    config.quantization = q.optional_text({"type"}).value_or("none");
    if (!on) config.quantization = "none";
    if (q.failed()) body.refuse(q.fault());
  }
  if (!encoding_of(config.quantization)) body.refuse("quantization.type", "must be none, sq8, pq or binary");
  if (const auto sharding = body.section({"sharding"})) {
    decoder s(*sharding);
    config.shard_count = static_cast<std::uint32_t>(s.integer({"shard_count"}, 1, 1, 64));
    if (s.failed()) body.refuse(s.fault());
  }
  config.replication_factor = static_cast<std::uint32_t>(body.integer({"replication_factor"}, 1, 1, 16));
  config.write_consistency_factor = static_cast<std::uint32_t>(body.integer({"write_consistency_factor"}, 1, 1, 16));
  if (const auto graph = body.section({"graph"})) {
    decoder g(*graph);
    if (g.boolean({"enabled"}, false)) return failure(ec::not_implemented, "Graph collections are not available yet");
  }
  if (body.failed()) return body.fault();
  if (auto fine = check_quantization(config.measure, config.quantization); !fine) return fine.error();
  if (auto read = read_vector_schema(root, config); !read) return read.error();
  return config;
}

}  // namespace waggle::rest
