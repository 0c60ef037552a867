#include "graph_query/functions/functions.hpp"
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
  const auto properties = properties_of(in.env.data, in[0]);
  value_list names;
  for (const auto& entry : properties.as_map()) names.push_back(value::string(entry.first));
  return value::list(std::move(names));
}

value named_property(const invocation& in) {
  const auto& key = in[1].as_string();
  const auto* found = in[0].is(value_type::map)
                          ? find(in[0].as_map(), key)
                          : find(*existing(in.env.data, in[0]).properties, in.env.data.find_token(key));
  return found ? *found : value();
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
      {"startNode", {relationship}, node, endpoint_of<&relationship_record::start>},
      {"endNode", {relationship}, node, endpoint_of<&relationship_record::end>},
      {"nodes", {path}, list, every_second_element<0>},
      {"relationships", {path}, list, every_second_element<1>},
      {"length", {path}, integer, [](call in) { return value::integer(std::ssize(in[0].as_list()) / 2); }},
  });
  return table;
}

}  // namespace waggle::graph_query
