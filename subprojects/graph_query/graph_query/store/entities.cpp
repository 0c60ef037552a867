#include "graph_query/store/entities.hpp"

#include <algorithm>
#include <charconv>

#include "graph_query/error.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {
namespace {

/// A deleted node has nothing left to show, and a deleted relationship only its type.
std::string entity_text(const graph& g, const value& entity) {
  const bool is_node = entity.is(value_type::node);
  const auto view = g.view(kind_of(entity), entity.id());
  std::string text;
  if (is_node) {
    for (const auto label : view.labels) text += ":" + quoted_name(g.token_name(label));
  } else {
    text = ":" + quoted_name(g.token_name(entity.relationship_type()));
  }
  if (view.properties && !view.properties->empty())
    text += (text.empty() ? "" : " ") + literal_text(properties_of(g, entity));
  return is_node ? "(" + text + ")" : "[" + text + "]";
}

std::string path_text(const graph& g, const value_list& elements) {
  auto text = "<" + entity_text(g, elements[0]);
  for (std::size_t i = 1; i < elements.size(); i += 2) {
    const auto* record = g.relationship(elements[i].id());
    const bool backward = record && record->start != elements[i - 1].id();
    text += (backward ? "<-" : "-") + entity_text(g, elements[i]) + (record && !backward ? "->" : "-");
    text += entity_text(g, elements[i + 1]);
  }
  return text + ">";
}

}  // namespace

value entity_value(const graph& g, entity_kind kind, entity_id id) {
  return kind == entity_kind::node ? value::node(id) : value::relationship(id, g.relationship(id)->type);
}

entity_view existing(const graph& g, const value& entity) {
  const auto view = g.view(kind_of(entity), entity.id());
  if (!view.properties)
    fail(errors::deleted_entity, "{} {} has been deleted", entity.is(value_type::node) ? "Node" : "Relationship",
         entity.id());
  return view;
}

value properties_of(const graph& g, const value& entity_or_map, std::span<const std::string> unread) {
  if (entity_or_map.is(value_type::map)) return entity_or_map;
  const auto& properties = *existing(g, entity_or_map).properties;
  value_map entries;
  entries.reserve(properties.size());
  for (const auto& p : properties) {
    const auto& key = g.token_name(p.key);
    const bool is_skipped = p.content.is(value_type::embedding) && std::ranges::count(unread, key) != 0;
    entries.emplace_back(key, is_skipped ? value() : readable(p.content));
  }
  return value::map(std::move(entries));
}

std::string element_id(entity_kind kind, entity_id id) {
  return (kind == entity_kind::node ? "n" : "r") + std::to_string(id);
}

std::optional<entity_id> parse_element_id(entity_kind kind, std::string_view text) {
  entity_id id = 0;
  if (!text.empty()) std::from_chars(text.data() + 1, text.data() + text.size(), id);
  return element_id(kind, id) == text ? std::optional(id) : std::nullopt;
}

std::string literal_text(const graph& g, const value& v) {
  return literal_text(v, [&](const value& element) {
    return element.is(value_type::path) ? path_text(g, element.as_list()) : entity_text(g, element);
  });
}

}  // namespace waggle::graph_query
