#include "storage/backup/collection_settings.hpp"

#include "base/names.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/json/collection_request.hpp"
#include "storage/json/decoder.hpp"
#include "storage/json/schema_request.hpp"
#include "storage/schema/notes_document.hpp"

namespace waggle {
namespace {
constexpr std::size_t provider_bytes_max = 256;
constexpr std::uint64_t ttl_seconds_max = 100ull * 366 * 86400;

std::vector<std::string> indexed_keys(const std::string& notes) {
  std::vector<std::string> keys;
  if (const notes_document stored(notes); stored["indexes"].is_object())
    for (const auto index : stored["indexes"].as_object()) keys.emplace_back(index.key);
  return keys;
}

std::string config_json(const collection_record& record) {
  const auto& c = record.config;
  std::string out;
  json_writer w(out);
  w.begin_object().key("hnsw").begin_object().member("m", c.hnsw.m).member("ef_construction", c.hnsw.ef_construction);
  w.member("ef_search", c.hnsw.ef_search).end_object().key("quantization").begin_object().member("type", c.quantization).end_object();
  w.member("embedding_provider", c.embedding_provider).key("normalization").begin_object().member("enabled", false).end_object();
  w.member("description", c.description).key("ttl");
  if (record.ttl_seconds == 0)
    w.null();
  else
    w.value(record.ttl_seconds);
  w.member("aliases", record.aliases).key("notes");
  if (record.notes.empty())
    w.null();
  else
    w.raw(record.notes);
  // Which those are is in the notes, with their schemas.
  w.member("payload_indexes", indexed_keys(record.notes));
  rest::write_vector_schema(w, c);
  w.key("sharding").begin_object().member("shard_count", c.shard_count).end_object();
  w.member("replication_factor", c.replication_factor).member("write_consistency_factor", c.write_consistency_factor).end_object();
  return out;
}

/// What a collection has beside its configuration.
result<void> read_belongings(const json_value& root, archived_collection& out) {
  rest::decoder d(root);
  out.ttl_seconds = d.integer({"ttl"}, 0, 1, ttl_seconds_max);
  if (const auto notes = d.object({"notes"}); notes.present()) out.notes = notes.to_text();
  if (out.notes.size() > collection_notes_bytes_max) d.refuse("notes", "is too long");
  if (d.member({"aliases"}).size() > collection_aliases_max) return failure::validation("aliases", "has too many entries");
  if (d.member({"aliases"}).is_array())
    for (const auto one : d.array({"aliases"}).as_array()) {
      const json_value alias(one);
      auto name = collection_name::parse(alias.is_string() ? alias.as_string() : "", "aliases");
      if (!name) return name.error();
      out.aliases.push_back(name->str());
    }
  return d.failed() ? result<void>(d.fault()) : result<void>();
}
}  // namespace

void write_collection_settings(json_writer& w, const collection_record& record, std::uint64_t points, std::string_view sha256) {
  w.member("name", record.config.name).member("full_name", canonical_name(record.owner, record.config.name));
  w.member("dimension", record.config.dimension).member("metric", rest::metric_name(record.config.measure));
  w.key("metadata").begin_object().member_raw("config", config_json(record));
  w.member("collection_id", format_uuid(record.uuid)).member("vector_count", points);
  if (!sha256.empty()) w.member("content_sha256", sha256);
  w.end_object();
}

std::string bare_name_of(std::string_view name) {
  const auto canonical = read_canonical_name(name);
  return std::string(canonical ? canonical->bare : name);
}

archived_collection read_collection_settings(const said_collection& said, const collection_default_settings& defaults,
                                             json_parser& parser) {
  archived_collection out;
  // What the file says of the settings comes behind what it is.
  std::string request;
  json_writer w(request);
  const bool is_graph = said.name == graph_collection_name;  // no request may have that name
  w.begin_object().member("name", is_graph ? "graph" : said.name).member("dimension", said.dimension).member("metric", said.metric).end_object();
  if (said.config.size() > 2) request.replace(request.size() - 1, 1, "," + said.config.substr(1));
  const auto root = parser.parse(request);
  auto of_archive = defaults;
  if (defaults.embedding_provider.empty() || defaults.embedding_provider == "none") of_archive.embedding_provider = "bm25";  // Vectorizer's default
  auto config = root ? rest::read_config(*root, of_archive, {}) : result<collection_config>(root.error());
  if (config && config->embedding_provider.size() > provider_bytes_max) config = failure::validation("embedding_provider", "is too long");
  if (config)
    if (auto read = read_belongings(*root, out); !read) config = read.error();
  if (config) {
    out.config = std::move(*config);
    if (is_graph) out.config.name = said.name;
    return out;
  }
  archived_collection none;
  none.config.name = said.name;
  none.problem = config.error().message;
  return none;
}

}  // namespace waggle
