#include "net/rest/request_shape.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "base/names.hpp"
#include "base/nearest_name.hpp"
#include "base/time_slice.hpp"
#include "net/rest/client_hints.hpp"

namespace waggle::rest {
namespace {

/// Where a member stands in the body. It becomes text only when it is reported.
struct member_path {
  const member_path* parent = nullptr;
  std::string_view name;

  [[nodiscard]] std::string text() const {
    return parent == nullptr ? std::string(name) : parent->text().append(".").append(name);
  }
};

failure unknown_member(const member_path& path, const request_shape& shape) {
  std::vector<std::string_view> known;
  known.reserve(shape.members.size());
  for (const auto& member : shape.members) known.emplace_back(member.names.front());
  return unknown_name(path.text(), path.name, known);
}

/// Whether a number is whole is for its decoder to say, which knows the range.
std::uint8_t types_of(json_value value) {
  if (value.is_bool()) return json_type::boolean;
  if (value.is_number()) return json_type::integer | json_type::number;
  if (value.is_string()) return json_type::string;
  return value.is_array() ? json_type::array : json_type::object;
}

failure wrong_type(std::string_view path, std::uint8_t types) {
  constexpr std::array<std::string_view, 6> by_bit{"true or false", "an integer", "a number",
                                                   "a string",      "an array",   "an object"};
  std::string wanted;
  for (std::size_t bit = 0; bit < by_bit.size(); ++bit)
    if ((types & (1U << bit)) != 0) wanted.append(wanted.empty() ? "" : " or ").append(by_bit[bit]);
  return failure::validation(path, "must be " + wanted);
}

/// A point that was read has its vector and its payload under two names, and their decoders know which counts.
bool contradicts(json_value a, json_value b) {
  if (a.missing() || b.missing() || a.is_array() || a.is_object()) return false;
  const auto lower = [](unsigned char c) { return std::tolower(c); };
  return !std::ranges::equal(a.to_text(), b.to_text(), {}, lower, lower);
}

/// `field` is the second mention of `member` in `object`.
result<void> check_repetition(json_value object, simdjson::dom::key_value_pair field, const declared_member& member,
                              const member_path& path) {
  for (const auto earlier : object.as_object()) {
    if (earlier.key.data() == field.key.data()) break;
    if (earlier.key == field.key) return failure::validation(path.text(), "is given more than once");
    if (std::ranges::count(member.names, earlier.key) > 0 &&
        contradicts(json_value(earlier.value), json_value(field.value)))
      return failure::validation(path.text(), "contradicts '" + std::string(earlier.key) + "'; send one of them");
  }
  return {};
}

struct object_place {
  const member_path* path = nullptr;
  std::string_view collection;
  bool in_list = false;
};

result<void> check_object(json_value object, const request_shape& shape, const object_place& place);

result<void> check_items(json_value list, const request_shape& shape, const member_path* path) {
  std::size_t index = 0;
  for (const auto item : list.as_array()) {
    end_slice_if_over();
    const auto checked = item.is_object() ? check_object(json_value(item), shape, {path, {}, true}) : result<void>();
    if (!checked) {
      auto why = checked.error();
      if (list.size() > 1) why.message += " (in " + path->text() + "[" + std::to_string(index) + "])";
      return why;
    }
    ++index;
  }
  return {};
}

result<void> check_value(json_value value, const declared_member& member, const member_path& path, bool in_list) {
  if (value.is_null()) return {};
  if (!in_list && (types_of(value) & member.types) == 0) return wrong_type(path.text(), member.types);
  if (!member.nested) return {};
  if (value.is_object() && !member.is_list) return check_object(value, *member.nested, {&path, {}, in_list});
  return value.is_array() && member.is_list ? check_items(value, *member.nested, &path) : result<void>();
}

result<void> check_object(json_value object, const request_shape& shape, const object_place& place) {
  std::uint64_t seen = 0;  // a bit for each member; beyond 64 they share bits, which costs only time
  for (const auto field : object.as_object()) {
    const member_path path{place.path, field.key};
    const json_value value(field.value);
    const auto* member = shape.find(field.key);
    if (member == nullptr) {
      end_slice_if_over();
      if (is_client_hint(field.key, value, shape, place.collection)) continue;
      return unknown_member(path, shape);
    }
    const auto bit = std::uint64_t{1} << (static_cast<std::size_t>(member - shape.members.data()) % 64);
    if ((std::exchange(seen, seen | bit) & bit) != 0)
      if (auto once = check_repetition(object, field, *member, path); !once) return once;
    if (auto checked = check_value(value, *member, path, place.in_list); !checked) return checked;
  }
  return {};
}

}  // namespace

const declared_member* request_shape::find(std::string_view name) const {
  for (const auto& member : members)
    for (const auto& declared : member.names)
      if (declared == name) return &member;
  return nullptr;
}

result<void> check_members(json_value json, const request_shape& shape, std::string_view collection) {
  if (json.missing()) return {};
  if (!json.is_object()) return failure::validation("body", "must be a JSON object");
  return check_object(json, shape, {nullptr, collection, false});
}

result<void> check_nested(std::string_view name, json_value value, const declared_member& member) {
  return check_value(value, member, {nullptr, name}, true);
}

result<void> check_parameter(std::string_view name, std::string& value, const request_shape& shape) {
  const auto* member = shape.find(name);
  if (member == nullptr) {
    auto refused = unknown_member({nullptr, name}, shape);
    refused.message += " (in the URL)";
    return refused;
  }
  if (member->types != json_type::boolean) return {};
  if (value == "true" || value == "True" || value == "1")
    value = "true";
  else if (value == "false" || value == "False" || value == "0")
    value = "false";
  else
    return wrong_type(name, member->types);
  return {};
}

failure unknown_name(std::string_view path, std::string_view name, std::span<const std::string_view> known) {
  constexpr std::size_t path_bytes_max = 96;
  path = path.substr(0, path_bytes_max);
  while (!path.empty() && !is_utf8(path)) path.remove_suffix(1);
  if (known.empty()) return failure::validation(path, "is unknown; this request takes no members");
  if (const auto nearest = nearest_name(name, known); !nearest.empty())
    return failure::validation(path, "is unknown; did you mean '" + std::string(nearest) + "'?");
  std::string list;
  for (const auto one : known) list.append(list.empty() ? "" : ", ").append(one);
  return failure::validation(path, "is unknown; the known names are " + list);
}

}  // namespace waggle::rest
