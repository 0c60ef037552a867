#include "storage/graph/schema.hpp"

#include <algorithm>
#include <array>

#include "graph_query/limits.hpp"
#include "graph_query/store/index_rules.hpp"
#include "graph_query/store/writer.hpp"

namespace waggle {
namespace {

namespace gq = graph_query;

constexpr std::array<std::string_view, 6> index_kind_names{"range", "vector", "fulltext", "text", "point", "lookup"};
constexpr std::array<std::string_view, 2> entity_kind_names{"node", "relationship"};
constexpr std::array<std::string_view, 2> similarity_names{"cosine", "euclidean"};

constexpr std::array<std::pair<std::string_view, std::uint32_t gq::index_definition::*>, 3> vector_settings{{
    {"dimensions", &gq::index_definition::dimensions},
    {"hnsw_m", &gq::index_definition::hnsw_m},
    {"hnsw_ef_construction", &gq::index_definition::hnsw_ef_construction},
}};

/// A missing one is 0.
bool read_count(const json_value& json, std::uint32_t& out) {
  std::uint64_t count = 0;
  if (!json.missing() && (!json.get_uint64(count) || count > UINT32_MAX)) return false;
  out = static_cast<std::uint32_t>(count);
  return true;
}

template <class Number>
bool read_counts(const json_value& json, std::set<Number>& out) {
  if (!json.is_array()) return json.missing();
  for (const auto element : json.as_array()) {
    std::uint32_t count = 0;
    if (!read_count(json_value(element), count)) return false;
    out.insert(count);
  }
  return true;
}

template <class Number>
void write_counts(json_writer& w, std::string_view name, const std::set<Number>& counts) {
  if (counts.empty()) return;
  w.key(name).begin_array();
  for (const auto count : counts) w.value(count);
  w.end_array();
}

/// A missing member leaves the value as it is.
template <class Enum, std::size_t Count>
bool read_choice(const json_value& json, const std::array<std::string_view, Count>& names, Enum& out) {
  if (json.missing()) return true;
  const auto found = std::ranges::find(names, json.is_string() ? json.as_string() : "");
  if (found != names.end()) out = static_cast<Enum>(found - names.begin());
  return found != names.end();
}

std::optional<graph_schema::rewrite> read_rewrite(const json_value& json) {
  const auto next = parse_entity_point_id(json["next"].is_string() ? json["next"].as_string() : "");
  if (!next || !json["keys"].is_array()) return std::nullopt;
  graph_schema::rewrite pending{{}, *next};
  for (const auto element : json["keys"].as_array()) {
    const json_value key(element);
    if (!key.is_string()) return std::nullopt;
    pending.keys.emplace(key.as_string());
  }
  return pending;
}

}  // namespace

void write_index_members(json_writer& w, const gq::graph& g, const gq::index_definition& index) {
  w.member("name", index.name).member("type", index_kind_names.at(static_cast<std::size_t>(index.kind)));
  w.member("entity", entity_kind_names.at(static_cast<std::size_t>(index.entities))).key("labels").begin_array();
  if (index.label != gq::no_token) w.value(g.token_name(index.label));
  for (const auto label : index.more_labels) w.value(g.token_name(label));
  w.end_array().key("properties").begin_array();
  for (const auto key : index.properties) w.value(g.token_name(key));
  w.end_array().member("unique", index.unique);
  if (index.kind == gq::index_kind::fulltext) w.member("analyzer", index.analyzer);
  // Without it, release 0.3.0 would score as 0.2.0 did.
  if (index.kind == gq::index_kind::fulltext) w.member("like_lucene", true);
  if (index.kind != gq::index_kind::vector) return;
  for (const auto& [name, member] : vector_settings)
    if (index.*member != 0) w.member(name, index.*member);
  w.member("similarity", similarity_names.at(static_cast<std::size_t>(index.similarity)));
}

std::optional<gq::index_definition> read_index(gq::graph& g, const json_value& json) {
  gq::index_definition index;
  auto labels = intern_names(g, json["labels"]);
  auto properties = intern_names(g, json["properties"]);
  for (const auto& [name, member] : vector_settings)
    if (!read_count(json[name], index.*member)) return std::nullopt;
  if (!labels || !properties || !json["name"].is_string() || !json["unique"].is_bool() ||
      !read_choice(json["type"], index_kind_names, index.kind) ||
      !read_choice(json["entity"], entity_kind_names, index.entities) ||
      !read_choice(json["similarity"], similarity_names, index.similarity))
    return std::nullopt;
  index.name = json["name"].as_string();
  if (!labels->empty()) {
    index.label = labels->front();
    index.more_labels.assign(labels->begin() + 1, labels->end());
  }
  index.properties = std::move(*properties);
  index.unique = json["unique"].as_bool();
  if (json["analyzer"].is_string()) index.analyzer = json["analyzer"].as_string();
  return index;
}

std::string encode_graph_schema(const gq::graph& g, const graph_schema& schema) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("indexes").begin_array();
  for (const auto* index : g.indexes()) {
    write_index_members(w.begin_object(), g, *index);
    if (const auto space = schema.spaces.find(index->name); space != schema.spaces.end()) {
      w.member("space", space->second.number).member("filled", space->second.filled);
      if (index->dimensions == 0) w.member("space_dimensions", space->second.dimensions);
    }
    w.end_object();
  }
  w.end_array().member("spaces_made", schema.spaces_made);
  write_counts(w, "retired_spaces", schema.retired);
  write_counts(w, "plain_sizes", schema.plain_sizes);
  if (const auto& pending = schema.pending) {
    w.key("rewrite").begin_object().member("next", entity_point_id(pending->next));
    w.member("keys", std::vector(pending->keys.begin(), pending->keys.end())).end_object();
  }
  w.end_object();
  return out;
}

std::optional<graph_schema> load_graph_schema(gq::graph& g, const json_value& payload) {
  graph_schema schema;
  const auto indexes = payload["indexes"];
  if (!indexes.is_array() || indexes.size() > gq::limits::indexes ||
      !payload["spaces_made"].get_uint64(schema.spaces_made) ||
      !read_counts(payload["retired_spaces"], schema.retired) ||
      !read_counts(payload["plain_sizes"], schema.plain_sizes))
    return std::nullopt;
  for (const auto element : indexes.as_array()) {
    const json_value json(element);
    auto index = read_index(g, json);
    if (!index || g.find_index(index->name)) return std::nullopt;
    gq::check_index(g, *index);
    if (index->kind == gq::index_kind::vector) {
      auto& space = schema.spaces[index->name];
      if (!json["space"].get_uint64(space.number) || space.number >= schema.spaces_made || !json["filled"].is_bool())
        return std::nullopt;
      space.filled = json["filled"].as_bool();
      if (!read_count(json[index->dimensions == 0 ? "space_dimensions" : "dimensions"], space.dimensions))
        return std::nullopt;
    }
    g.add_index(std::move(*index));
  }
  if (!payload["rewrite"].present()) return schema;
  schema.pending = read_rewrite(payload["rewrite"]);
  return schema.pending ? std::optional(std::move(schema)) : std::nullopt;
}

}  // namespace waggle
