// MCP messages as clients send them: read, checked, and bound. Input: the body of a POST.
#include <string>

#include "fuzz.hpp"
#include "net/mcp/message.hpp"
#include "net/mcp/revision.hpp"
#include "net/mcp/tool_arguments.hpp"
#include "net/mcp/tool_result.hpp"

using namespace waggle;
using namespace waggle::mcp;
using fuzz::require;

namespace {

void require_json(std::string_view text, const char* what) {
  json_parser parser;
  require(parser.parse(text).has_value(), what);
}

void call(const tool& t, const json_value& arguments) {
  if (const auto fine = check_arguments(t, arguments); !fine) {
    require(fine.error().code == ec::validation_error && !fine.error().message.empty(), "a refusal says what is wrong");
    require_json(write_tool_failure(fine.error()), "a failure is JSON");
    return;
  }
  const auto bound = bind_arguments(t, arguments);
  for (const auto& member : bound.members) require(member.value.present(), "a bound argument has a value");
  if (const auto identity = identity_of(t, arguments); !identity.empty()) require_json(identity, "an identity is JSON");
  if (!arguments.is_object()) return;
  std::string hit;
  json_writer w(hit);
  write_short_payload(w.begin_object(), arguments.to_text(), 16);
  w.end_object();
  require_json(write_tool_result(hit, true), "a result is JSON");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  json_parser parser;
  const auto json = parser.parse(fuzz::view(data, size));
  if (!json) return 0;
  std::string id;
  const auto asked = read_message(*json, id);
  if (!asked) {
    require_json(write_error(id, asked.error()), "an error is JSON");
    return 0;
  }
  http_request http;
  if (const auto rev = read_stateless(http, *asked); !rev) require_json(write_error(id, rev.error()), "a refusal is JSON");
  const auto arguments = asked->params["arguments"];
  if (const auto name = asked->params["name"]; name.is_string())
    if (const auto* t = find_tool(name.as_string())) return call(*t, arguments), 0;
  for (const auto set : {tool_set::all, tool_set::core})
    for (const auto& t : tools_of(set)) call(t, asked->params);
  return 0;
}
