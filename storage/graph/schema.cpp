#include "storage/graph/schema.hpp"

#include <algorithm>
#include <array>

#include "graph_query/limits.hpp"
#include "graph_query/store/writer.hpp"

namespace waggle {
namespace {

namespace gq = graph_query;

constexpr std::array<std::string_view, 3> index_kind_names{"range", "vector", "fulltext"};
constexpr std::array<std::string_view, 2> entity_kind_names{"node", "relationship"};
constexpr std::array<std::string_view, 2> similarity_names{"cosine", "euclidean"};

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
  if (index.kind != gq::index_kind::vector) return;
  w.member("dimensions", index.dimensions);
  w.member("similarity", similarity_names.at(static_cast<std::size_t>(index.similarity)));
}

std::optional<gq::index_definition> read_index(gq::graph& g, const json_value& json) {
  gq::index_definition index;
  auto labels = intern_names(g, json["labels"]);
  auto properties = intern_names(g, json["properties"]);
  std::uint64_t dimensions = 0;
  if (!labels || !properties || !json["name"].is_string() || !json["unique"].is_bool() ||
      !read_choice(json["type"], index_kind_names, index.kind) ||
      !read_choice(json["entity"], entity_kind_names, index.entities) ||
      !read_choice(json["similarity"], similarity_names, index.similarity) ||
      (!json["dimensions"].missing() && (!json["dimensions"].get_uint64(dimensions) || dimensions > UINT32_MAX)))
    return std::nullopt;
  index.name = json["name"].as_string();
  if (!labels->empty()) {
    index.label = labels->front();
    index.more_labels.assign(labels->begin() + 1, labels->end());
  }
  index.properties = std::move(*properties);
  index.unique = json["unique"].as_bool();
  index.dimensions = static_cast<std::uint32_t>(dimensions);
  if (json["analyzer"].is_string()) index.analyzer = json["analyzer"].as_string();
  return index;
}

std::string encode_graph_schema(const gq::graph& g, const graph_schema& schema) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("indexes").begin_array();
  for (const auto* index : g.indexes()) {
    write_index_members(w.begin_object(), g, *index);
    if (const auto space = schema.spaces.find(index->name); space != schema.spaces.end())
      w.member("space", space->second.number).member("filled", space->second.filled);
    w.end_object();
  }
  w.end_array().member("spaces_made", schema.spaces_made);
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
      !payload["spaces_made"].get_uint64(schema.spaces_made))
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
    }
    g.add_index(std::move(*index));
  }
  if (!payload["rewrite"].present()) return schema;
  schema.pending = read_rewrite(payload["rewrite"]);
  return schema.pending ? std::optional(std::move(schema)) : std::nullopt;
}

}  // namespace waggle
