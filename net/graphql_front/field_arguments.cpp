#include "net/graphql_front/field_arguments.hpp"

namespace waggle::rest {
namespace {

std::string input_json(const graphql::input& value) {
  std::string text;
  value.append_json(text);
  return text;
}

}  // namespace

const graphql::input* given_input(const graphql::input& object, std::string_view name) {
  const auto* found = object.member(name);
  return found != nullptr && !found->is_null() ? found : nullptr;
}

std::string input_text(const graphql::input& value) {
  json_parser parser;
  const auto json = parser.parse(value.json);
  return json ? std::string(json->as_string()) : std::string();
}

std::string collection_named_by(const graphql::input& arguments) {
  for (const auto* member : {"name", "collection"})
    if (const auto* name = arguments.member(member)) return input_text(*name);
  const auto* nested = arguments.member("input");
  return nested != nullptr ? collection_named_by(*nested) : std::string();
}

result<json_members> input_binder::bind(const graphql::input& object, input_names names) {
  members_.clear();
  for (const auto& one : names) {
    const auto* value = given_input(object, one.name);
    if (value == nullptr) continue;
    if (parsers_.size() == members_.size()) parsers_.emplace_back();
    auto& parser = parsers_[members_.size()];
    const auto parsed =
        value->is == graphql::input::kind::json ? parser.parse(value->json) : parser.parse(input_json(*value));
    if (!parsed) return parsed.error();
    members_.push_back({one.read_as, *parsed, one.section});
  }
  return json_members(members_);
}

void write_identity(json_writer& w, const graphql::input& object, input_names names, std::string_view section) {
  for (const auto& one : names)
    if (const auto* value = given_input(object, one.name); value != nullptr && one.section == section)
      w.member_raw(one.read_as, input_json(*value));
}

}  // namespace waggle::rest
