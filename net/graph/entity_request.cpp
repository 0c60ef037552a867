#include "net/graph/entity_request.hpp"

#include "net/graph/json_values.hpp"

namespace waggle::graph_front {

std::vector<std::string> read_names(rest::decoder& fields, std::string_view member) {
  std::vector<std::string> names;
  const auto list = fields.member({member});
  if (list.is_string()) return {std::string(list.as_string())};
  if (list.is_array())
    for (const auto item : list.as_array())
      if (const json_value name(item); name.is_string()) names.emplace_back(name.as_string());
  if (list.present() && (!list.is_array() || names.size() != list.size()))
    fields.refuse(member, "must be a list of strings");
  return names;
}

graph_query::value_map read_properties(rest::decoder& fields) {
  const auto properties = value_of(fields.object({"properties"}));
  return properties.is(graph_query::value_type::map) ? properties.as_map() : graph_query::value_map();
}

graph_query::value read_external_id(rest::decoder& fields, std::string_view member) {
  const auto id = fields.member({member});
  if (!id.present() || id.is_string() || id.is_integer()) return value_of(id);
  fields.refuse(member, "must be a string or an integer");
  return {};
}

conflict_policy read_conflict_policy(rest::decoder& fields) {
  const auto name = fields.optional_text({"conflict_policy"}).value_or("error");
  if (name == "match") return conflict_policy::match;
  if (name == "replace") return conflict_policy::replace;
  if (name != "error") fields.refuse("conflict_policy", "must be error, match or replace");
  return conflict_policy::error;
}

new_node read_node(rest::decoder& fields, std::string_view id_member, graph_query::graph_writer& writer) {
  new_node node{{}, read_properties(fields), read_external_id(fields, id_member)};
  for (const auto& label : read_names(fields, "labels")) node.labels.push_back(writer.intern(label));
  return node;
}

}  // namespace waggle::graph_front
