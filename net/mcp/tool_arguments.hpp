#pragma once
// A tool's arguments: their names, their checks, and their binding to the readers of requests. Pure; any thread.
#include <forward_list>
#include <string>
#include <vector>

#include "net/mcp/tool.hpp"
#include "storage/json/json_members.hpp"

namespace waggle::mcp {

/// The names under which `given` looks.
std::vector<std::string> names_of(const argument& a);
/// Not present if it was given under none of its names.
json_value given(const argument& a, const json_value& arguments);
/// Empty if the arguments name none.
std::string_view collection_named_in(const tool& t, const json_value& arguments);
/// VALIDATION_ERROR that names the argument and says what would be right.
result<void> check_arguments(const tool& t, const json_value& arguments);

/// The declared arguments, or their defaults, under the names that the reader has for them. Refers to `arguments`.
struct bound_arguments {
  std::vector<rest::bound_member> members;
  std::forward_list<json_parser> rewritten;  ///< holds the values that are not the client's own
};
// Both take arguments that were checked.
bound_arguments bind_arguments(const tool& t, const json_value& arguments);
/// For `operation_call::identity`.
std::string identity_of(const tool& t, const json_value& arguments);

}  // namespace waggle::mcp
