#include "net/mcp/tool_call.hpp"

#include <algorithm>
#include <array>

#include "base/text_out.hpp"
#include "net/mcp/schema.hpp"

namespace waggle::mcp {
namespace {
constexpr std::size_t answer_bytes_max = 1 << 20;
constexpr std::array<std::string_view, 3> collection_names{"collection", "collection_name", "name"};

bool is_list(const json_value& schema) { return schema["type"].is_string() && schema["type"].as_string() == "array"; }

json_value schema_of(const tool& t, const argument& a) { return input_schema_of(t)["properties"][a.name]; }

/// A list of objects, each with what it lacks; a text becomes an object.
void write_each(std::string& out, const json_value& list, std::string_view each_gets) {
  const bool adds = each_gets.find('"') != each_gets.npos;
  json_writer w(out);
  w.begin_array();
  for (const auto element : list.as_array()) {
    const json_value item(element);
    if (item.is_string()) {
      w.begin_object().member("text", item.as_string()).end_object();
      continue;
    }
    auto text = item.to_text();
    // The first of two members counts: the client's own.
    if (adds) text.replace(text.size() - 1, 1, (item.size() ? "," : "") + std::string(each_gets) + "}");
    w.raw(text);
  }
  w.end_array();
}

/// The route reads them as 32-bit floats, too: shorter to write than what they were parsed to.
bool write_as_floats(std::string& out, const json_value& list) {
  std::vector<float> numbers;
  if (!read_floats(list, {}, numbers)) return false;
  append_floats(out, numbers);
  return true;
}

void write_value(std::string& out, const tool& t, const argument& a, const json_value& value) {
  if (a.name == "vector" && !t.uses_graph && write_as_floats(out, value)) return;
  if (is_list(schema_of(t, a)) && !value.is_array()) {
    out += '[';
    value.append_text(out);
    out += ']';
  } else if (!a.each_gets.empty()) {
    write_each(out, value, a.each_gets);
  } else {
    value.append_text(out);
  }
}

/// `each(out_name, in_name)` for "id payload=metadata".
template <class F>
void for_each_member(std::string_view members, F each) {
  while (!members.empty()) {
    const auto end = std::min(members.find(' '), members.size());
    const auto pair = members.substr(0, end);
    const auto equals = pair.find('=');
    each(pair.substr(0, equals), equals == pair.npos ? pair : pair.substr(equals + 1));
    members.remove_prefix(std::min(end + 1, members.size()));
  }
}

/// False when the list was cut short.
bool write_rows(json_writer& w, std::string& out, const json_value& list, std::string_view members) {
  w.begin_array();
  if (list.is_array())
    for (const auto row : list.as_array()) {
      // A row of a Cypher result can be of any size, so it counts before it is written.
      const auto whole = members.empty() ? json_value(row).to_text() : std::string();
      if (out.size() + whole.size() > answer_bytes_max) {
        w.end_array();
        return false;
      }
      w.raw(whole);
      if (!members.empty()) write_picked(out, json_value(row), members);
    }
  w.end_array();
  return true;
}

/// Of a batch of which nothing worked: what its first item was told.
std::optional<failure> whole_batch_failed(const json_value& answer) {
  std::uint64_t good = 0, bad = 0;
  answer["failed"].get_uint64(bad);
  (answer["succeeded"].present() ? answer["succeeded"] : answer["successful_operations"]).get_uint64(good);
  if (good > 0 || bad == 0) return std::nullopt;
  std::string why;
  if (const auto errors = answer["errors"]; errors.is_array() && errors.size() > 0)
    why = json_value(*errors.as_array().begin()).as_string();
  return failure(ec::validation_error, "Nothing was done. " + why, "{\"failed\":" + std::to_string(bad) + "}");
}

void write_output(json_writer& w, std::string& out, const output& o, const json_value& arguments, const json_value& answer,
                  const tool& t, bool& whole) {
  const auto from = answer[o.from.empty() ? o.name : o.from];
  switch (o.how) {
    case source::fixed: w.member_raw(o.name, o.from); break;
    case source::from_argument: w.member_raw(o.name, given(t.arguments.front(), arguments).to_text()); break;
    case source::rows:
      w.key(o.name);
      whole = write_rows(w, out, from, o.rows) && whole;
      break;
    case source::group:
      w.key(o.name).raw("");
      write_picked(out, answer, o.rows);
      break;
    case source::first:
      if (from.is_array() && from.size() > 0) w.member_raw(o.name, json_value(*from.as_array().begin()).to_text());
      break;
    case source::is_zero: {
      std::uint64_t n = 0;
      w.member(o.name, from.get_uint64(n) && n == 0);
      break;
    }
    case source::answer:
      if (from.present()) w.member_raw(o.name, from.to_text());
  }
}

}  // namespace

void write_picked(std::string& out, const json_value& object, std::string_view members) {
  json_writer w(out);
  w.begin_object();
  for_each_member(members, [&](std::string_view name, std::string_view from) {
    const auto value = object[from];
    if (!value.present()) return;
    w.key(name).raw("");
    value.append_text(out);
  });
  w.end_object();
}

std::vector<std::string> names_of(const argument& a) {
  std::vector<std::string> names{std::string(a.name)};
  if (!a.also.empty()) names.emplace_back(a.also);
  if (std::ranges::count(collection_names, a.name) > 0) names.insert(names.end(), collection_names.begin(), collection_names.end());
  return names;
}

json_value given(const argument& a, const json_value& arguments) {
  if (const auto value = arguments[a.name]; !value.missing()) return value;
  if (!a.also.empty())
    if (const auto value = arguments[a.also]; !value.missing()) return value;
  if (std::find(collection_names.begin(), collection_names.end(), a.name) != collection_names.end())
    for (const auto name : collection_names)
      if (const auto value = arguments[name]; !value.missing()) return value;
  return {};
}

result<void> check_arguments(const tool& t, const json_value& arguments) {
  for (const auto& a : t.arguments) {
    const auto value = given(a, arguments);
    const std::string name(a.name);
    if (!value.present()) {
      if (a.required) return failure::validation(name, "is required: " + std::string(a.about));
      continue;
    }
    const auto schema = schema_of(t, a);
    const bool one_of_list = !a.also.empty() && is_list(schema) && !value.is_array();
    if (auto fine = check_schema(one_of_list ? schema["items"] : schema, value, name); !fine) return fine;
  }
  return {};
}

route_request request_of(const tool& t, const json_value& arguments) {
  route_request r;
  r.method = t.method;
  r.by_vector = !t.vector_path.empty() && !arguments["vector"].missing();
  auto path = (r.by_vector ? t.vector_path : t.path).substr(1);
  std::string_view in_path;
  while (!path.empty()) {
    const auto part = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(path.size(), part.size() + 1));
    r.segments.emplace_back(part);
    if (part.front() == '{') in_path = part.substr(1, part.size() - 2);
  }
  const bool has_body = t.method == "POST" && !is_plain_search(t);
  json_writer w(r.body);
  if (has_body) w.begin_object();
  for (const auto& a : t.arguments) {
    auto value = given(a, arguments);
    if (!value.present()) value = schema_of(t, a)["default"];
    if (!value.present()) continue;
    if (a.name == in_path) {
      for (auto& segment : r.segments)
        if (segment.front() == '{') segment = value.as_string();
    } else if (has_body) {
      w.key(a.sent_as.empty() ? a.name : a.sent_as).raw("");
      write_value(r.body, t, a, value);
    } else if (t.method != "POST") {
      r.parameters.push_back({std::string(a.name), value.to_text()});
    }
  }
  if (has_body && !t.added.empty()) r.body.append(r.body.size() > 1 ? "," : "").append(t.added);
  if (has_body) w.end_object();
  return r;
}

result<std::string> answer_of(const tool& t, const json_value& arguments, const json_value& answer) {
  if (is_batch(t))
    if (auto failed = whole_batch_failed(answer)) return std::move(*failed);
  std::string out;
  json_writer w(out);
  bool whole = true;
  w.begin_object();
  for (const auto& o : t.answer) write_output(w, out, o, arguments, answer, t, whole);
  if (!whole) w.member("truncated", true);
  w.end_object();
  return out;
}

std::string write_tool_result(std::string_view answer, bool structured) {
  std::string out;
  out.reserve(2 * answer.size() + answer.size() / 4 + 96);
  json_writer w(out);
  w.begin_object().key("content").begin_array().begin_object().member("type", "text").member("text", answer).end_object().end_array();
  if (structured) w.member_raw("structuredContent", answer);
  w.member("isError", false).end_object();
  return out;
}

std::string write_tool_failure(const failure& why) {
  std::string text, out;
  json_writer(text).begin_object().member("code", info(why.code).name).member("message", why.message)
      .member_raw("details", why.details.empty() ? std::string_view("{}") : std::string_view(why.details)).end_object();
  json_writer(out).begin_object().key("content").begin_array().begin_object().member("type", "text").member("text", text)
      .end_object().end_array().member("isError", true).end_object();
  return out;
}

}  // namespace waggle::mcp
