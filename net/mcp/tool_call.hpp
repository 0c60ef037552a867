#pragma once
// From a tool's arguments to its route's request, and from the route's answer to the tool's. Pure; any thread.
#include <string>
#include <vector>

#include "net/http/types.hpp"
#include "net/mcp/tool.hpp"

namespace waggle::mcp {

/// What the route is asked.
struct route_request {
  std::string_view method;
  std::vector<std::string> segments;
  std::string body;
  std::vector<http_parameter> parameters;
  bool by_vector = false;
};

/// The names under which `given` looks.
std::vector<std::string> names_of(const argument& a);
/// What was given for `a`, under any of its names; not present when nothing was.
json_value given(const argument& a, const json_value& arguments);
/// VALIDATION_ERROR that names the argument and says what would be right.
result<void> check_arguments(const tool& t, const json_value& arguments);
/// Its arguments are decoded straight into a search operation, so its request has no body.
inline bool is_plain_search(const tool& t) { return t.path.ends_with("/search/text"); }
/// Of arguments that were checked.
route_request request_of(const tool& t, const json_value& arguments);
/// The tool's answer, JSON, of at most about 1 MiB: lists that are longer end early, with "truncated":true. A batch of which
/// nothing worked is a failure.
result<std::string> answer_of(const tool& t, const json_value& arguments, const json_value& answer);
/// `rows` as the table says: "id score payload=metadata".
void write_picked(std::string& out, const json_value& object, std::string_view members);

/// The result of tools/call. `structured`: also as an object, for clients that know of it.
std::string write_tool_result(std::string_view answer, bool structured);
/// The tool's own fault, told to the model: it may try again.
std::string write_tool_failure(const failure& why);

}  // namespace waggle::mcp
