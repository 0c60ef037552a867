#include <algorithm>

#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/store/entities.hpp"

namespace waggle::graph_query {
namespace {

value labels_of(const invocation& in) {
  value_list names;
  for (const auto label : existing(in.env.data, in[0]).labels)
    names.push_back(value::string(in.env.data.token_name(label)));
  return value::list(std::move(names));
}

value keys_of(const invocation& in) {
  value_list names;
  if (in[0].is(value_type::map)) {
    for (const auto& entry : in[0].as_map()) names.push_back(value::string(entry.first));
  } else {
    for (const auto& p : *existing(in.env.data, in[0]).properties)
      names.push_back(value::string(in.env.data.token_name(p.key)));
    std::ranges::sort(names, {}, &value::as_string);
  }
  return value::list(std::move(names));
}

value named_property(const invocation& in) {
  const auto& key = in[1].as_string();
  const auto* found = in[0].is(value_type::map)
                          ? find(in[0].as_map(), key)
                          : find(*existing(in.env.data, in[0]).properties, in.env.data.find_token(key));
  return found ? readable(*found) : value();
}

template <entity_id relationship_record::* End>
value endpoint_of(const invocation& in) {
  existing(in.env.data, in[0]);
  return value::node(in.env.data.relationship(in[0].id())->*End);
}

template <std::size_t First>
value every_second_element(const invocation& in) {
  const auto& elements = in[0].as_list();
  value_list items;
  for (auto i = First; i < elements.size(); i += 2) items.push_back(elements[i]);
  return value::list(std::move(items));
}

value slice_of_path(const invocation& in) {
  const auto& elements = in[0].as_list();
  const auto steps = std::ssize(elements) / 2;
  const auto first = std::clamp<std::int64_t>(in.has(1) ? in[1].as_integer() : 0, 0, steps);
  const auto length =
      in.has(2) && in[2].as_integer() >= 0 ? std::min(in[2].as_integer(), steps - first) : steps - first;
  return value::path({elements.begin() + 2 * first, elements.begin() + 2 * (first + length) + 1});
}

value combined_paths(const invocation& in) {
  auto elements = in[0].as_list();
  const auto& rest = in[1].as_list();
  if (elements.back().id() != rest[0].id())
    fail(errors::invalid_argument, "The second path must begin where the first one ends");
  elements.insert(elements.end(), rest.begin() + 1, rest.end());
  return value::path(std::move(elements));
}

}  // namespace

std::span<const function> graph_functions() {
  using namespace types;
  using call = const invocation&;
  static constexpr auto table = std::to_array<function>({
      {"id", {entity}, integer, [](call in) { return value::integer(in[0].id()); }},
      {"elementId", {entity}, string, [](call in) { return value::string(element_id(kind_of(in[0]), in[0].id())); }},
      {"labels", {node}, list, labels_of},
      {"type",
       {relationship},
       string,
       [](call in) { return value::string(in.env.data.token_name(in[0].relationship_type())); }},
      {"properties", {entity | map}, map, [](call in) { return properties_of(in.env.data, in[0]); }},
      {"keys", {entity | map}, list, keys_of},
      {"apoc.any.property", {entity | map, string}, any, named_property},
      {"apoc.any.properties", {entity | map}, map, [](call in) { return properties_of(in.env.data, in[0]); }},
      {"apoc.path.elements", {path}, list, [](call in) { return value::list(in[0].as_list()); }},
      {"apoc.path.slice", {path, integer, integer}, path, slice_of_path, 2},
      {"apoc.path.combine", {path, path}, path, combined_paths},
      {"startNode", {relationship}, node, endpoint_of<&relationship_record::start>},
      {"endNode", {relationship}, node, endpoint_of<&relationship_record::end>},
      {"nodes", {path}, list, every_second_element<0>},
      {"relationships", {path}, list, every_second_element<1>},
      {"length", {path}, integer, [](call in) { return value::integer(std::ssize(in[0].as_list()) / 2); }},
  });
  return table;
}

}  // namespace waggle::graph_query
