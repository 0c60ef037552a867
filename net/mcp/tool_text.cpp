// The tools as clients see them: written and parsed once.
#include <memory>
#include <vector>

#include "base/text_out.hpp"
#include "net/mcp/tool.hpp"

namespace waggle::mcp {
namespace {

/// {"type":"object","properties":{…},"required":[…]} of arguments or outputs.
template <class Members>
std::string schema_text(const Members& members) {
  std::string out;
  json_writer w(out);
  std::vector<std::string_view> required;
  w.begin_object().member("type", "object").key("properties").begin_object();
  for (const auto& m : members) {
    std::string one = "{" + std::string(m.schema);
    if constexpr (requires { m.about; }) {
      one += ",\"description\":";
      append_json_string(one, m.about);
      if (m.required) required.push_back(m.name);
    }
    w.member_raw(m.name, one + "}");
  }
  w.end_object();
  if (!required.empty()) w.member("required", required);
  w.end_object();
  return out;
}

std::string write_definition(const tool& t, const std::string& input, bool structured) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("name", t.name);
  if (structured) w.member("title", t.title);
  w.member("description", t.about).member_raw("inputSchema", input);
  if (structured) w.member_raw("outputSchema", schema_text(t.answer));
  w.key("annotations").begin_object().member("title", t.title).member("readOnlyHint", t.permission == 'R' && !raises_class(t));
  w.member("destructiveHint", t.destroys).member("idempotentHint", t.repeatable).member("openWorldHint", false);
  w.end_object().end_object();
  return out;
}

/// Only what a model needs, and the hint by which a client decides whether to ask its user.
std::string write_core_definition(const tool& t, const std::string& input) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("name", t.name).member("description", t.about).member_raw("inputSchema", input);
  w.key("annotations").begin_object().member("readOnlyHint", t.permission == 'R');
  if (t.permission != 'R') w.member("destructiveHint", t.destroys);
  w.member("openWorldHint", false).end_object().end_object();
  return out;
}

struct written_tool {
  std::string full, plain;
  std::unique_ptr<json_parser> parser = std::make_unique<json_parser>();
  json_value input;
};

written_tool write_tool(const tool& t) {
  written_tool w;
  const auto input = schema_text(t.arguments);
  w.full = is_core(t) ? write_core_definition(t, input) : write_definition(t, input, true);
  w.plain = is_core(t) ? w.full : write_definition(t, input, false);
  w.input = w.parser->parse(input).value();
  return w;
}

const written_tool& written(const tool& t) {
  static const auto all = by_tool(write_tool);
  return all.at(&t);
}

}  // namespace

const std::string& definition_of(const tool& t, bool structured) { return structured ? written(t).full : written(t).plain; }
const json_value& input_schema_of(const tool& t) { return written(t).input; }

}  // namespace waggle::mcp
