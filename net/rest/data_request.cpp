#include "net/rest/data_request.hpp"

namespace waggle::rest {

result<std::string> collection_of(handler_context& c, json_members root) {
  if (!root.is_object()) return failure::validation("body", "must be a JSON object");
  const auto named = root["collection"];
  std::string text;
  if (named.is_string())
    text = named.as_string();
  else if (!named.missing())
    return failure::validation("collection", "must be a string");
  else if (const auto header = c.http().header("x-waggle-collection"))
    text = *header;
  else
    return failure::validation("collection", "is required");
  if (read_canonical_name(text) && !c.scope.who().standalone()) return c.scope.bare_name(text);
  auto name = collection_name::parse(text);
  if (!name) return name.error();
  return name->str();
}

result<void> batch_fits(handler_context& c, json_value list, std::string_view field) {
  if (list.size() <= c.config.limits.batch_items_max) return {};
  return failure::validation(field, "holds more than " + std::to_string(c.config.limits.batch_items_max) + " items");
}

result<std::vector<std::string>> read_ids(json_value list, std::string_view field) {
  std::vector<std::string> ids;
  for (const auto element : list.as_array()) {
    const auto id = read_id(json_value(element), field);
    if (!id) return id.error();
    ids.push_back(id->str());
  }
  return ids;
}

}  // namespace waggle::rest
