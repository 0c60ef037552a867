#include "storage/graph/entity_codec.hpp"

#include <algorithm>
#include <charconv>

#include "base/names.hpp"
#include "graph_query/error.hpp"
#include "storage/graph/property_codec.hpp"

namespace waggle {
namespace {

namespace gq = graph_query;

std::optional<gq::property_list> read_properties(gq::graph& g, const json_value& json,
                                                 function_ref<gq::value(const gq::embedding::layout&)> open_embedding) {
  gq::property_list properties;
  if (!json.present()) return properties;
  if (!json.is_object()) return std::nullopt;
  properties.reserve(json.size());
  for (const auto member : json.as_object()) {
    const json_value stored(member.value);
    const auto reference = read_embedding_reference(stored);
    auto content = reference ? std::optional(open_embedding(*reference)) : read_property(stored);
    if (!content || member.key.empty()) return std::nullopt;
    properties.push_back({g.intern(member.key), std::move(*content)});
  }
  std::ranges::sort(properties, {}, &gq::property::key);
  if (std::ranges::adjacent_find(properties, {}, &gq::property::key) != properties.end()) return std::nullopt;
  return properties;
}

}  // namespace

std::string entity_point_id(entity_key key) {
  constexpr std::size_t digits_min = 12;
  const auto digits = std::to_string(key.id);
  std::string id(1, key.kind == gq::entity_kind::node ? 'n' : 'r');
  return id.append(digits_min - std::min(digits_min, digits.size()), '0').append(digits);
}

std::optional<entity_key> parse_entity_point_id(std::string_view id) {
  if (id.empty()) return std::nullopt;
  entity_key key{id.front() == 'n' ? gq::entity_kind::node : gq::entity_kind::relationship};
  const auto digits = id.substr(1);
  if (std::from_chars(digits.begin(), digits.end(), key.id).ec != std::errc{} || key.id < 0 ||
      entity_point_id(key) != id)
    return std::nullopt;
  return key;
}

std::string entity_payload(const gq::graph& g, entity_key key) {
  std::string out;
  json_writer w(out);
  w.begin_object();
  const auto entity = g.view(key.kind, key.id);
  if (key.kind == gq::entity_kind::relationship) {
    const auto& record = *g.relationship(key.id);
    w.member("type", g.token_name(record.type)).member("start", record.start).member("end", record.end);
  } else {
    w.key("labels").begin_array();
    for (const auto label : entity.labels) w.value(g.token_name(label));
    w.end_array();
  }
  if (!entity.properties->empty()) {
    // By name, so that equal entities have equal bytes, in whatever order their keys were first used.
    std::vector<std::pair<std::string_view, const gq::value*>> named;
    named.reserve(entity.properties->size());
    for (const auto& p : *entity.properties) named.emplace_back(g.token_name(p.key), &p.content);
    std::ranges::sort(named, {}, [](const auto& one) { return one.first; });
    w.key("properties").begin_object();
    for (const auto& [name, content] : named) write_property(w.key(name), *content);
    w.end_object();
  }
  w.end_object();
  if (!is_utf8(out)) gq::fail(gq::errors::invalid_property, "Names and strings in the graph must be valid Unicode");
  return out;
}

bool put_entity(gq::graph& g, entity_key key, const json_value& payload,
                function_ref<gq::value(const gq::embedding::layout&)> open_embedding) {
  auto properties = read_properties(g, payload["properties"], open_embedding);
  if (!properties) return false;
  if (key.kind == gq::entity_kind::node) {
    auto labels = intern_names(g, payload["labels"]);
    if (labels) g.put(key.id, gq::node_record{std::move(*labels), std::move(*properties)});
    return labels.has_value();
  }
  gq::relationship_record record{.properties = std::move(*properties)};
  const auto type = payload["type"];
  if (!type.is_string() || type.as_string().empty() || !payload["start"].get_int64(record.start) ||
      !payload["end"].get_int64(record.end) || !g.node(record.start) || !g.node(record.end))
    return false;
  record.type = g.intern(type.as_string());
  g.put(key.id, std::move(record));
  return true;
}

std::optional<std::vector<gq::token>> intern_names(gq::graph& g, const json_value& names) {
  std::vector<gq::token> tokens;
  if (!names.present()) return tokens;
  if (!names.is_array()) return std::nullopt;
  tokens.reserve(names.size());
  for (const auto element : names.as_array()) {
    const json_value name(element);
    if (!name.is_string() || name.as_string().empty()) return std::nullopt;
    tokens.push_back(g.intern(name.as_string()));
  }
  if (tokens.size() < 2) return tokens;
  auto sorted = tokens;
  std::ranges::sort(sorted);
  if (std::ranges::adjacent_find(sorted) != sorted.end()) return std::nullopt;
  return tokens;
}

}  // namespace waggle
