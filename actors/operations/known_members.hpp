#pragma once
// For an object whose every member changes the result, so that a misspelt one must not be ignored. Pure; any thread.
#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "base/json.hpp"

namespace waggle::ops {

/// `field` names the object in the error. Members that are null count as absent, and other kinds of value pass.
inline result<void> only_members(const json_value& object, std::string_view field,
                                 std::initializer_list<std::string_view> known) {
  if (!object.is_object()) return {};
  for (const auto member : object.as_object()) {
    if (member.value.is_null() || std::ranges::find(known, member.key) != known.end()) continue;
    std::string names;
    for (const auto name : known) names.append(names.empty() ? "" : ", ").append(name);
    return failure::validation(std::string(field) + "." + std::string(member.key), "is not known; use " + names);
  }
  return {};
}

}  // namespace waggle::ops
