#include "net/rest/openapi.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "base/url.hpp"
#include "net/rest/route_schemas.hpp"
#include "net/rest/schema_notation.hpp"

namespace waggle::rest {
namespace {
constexpr std::string_view accepted = "202 ", no_content = "204", form_prefix = "form ";

/// Others answer that they come later.
bool is_delivered(const route& r) { return r.handler != not_implemented; }

std::string lower(std::string_view text) {
  std::string out(text);
  std::transform(out.begin(), out.end(), out.begin(), [](unsigned char c) { return std::tolower(c); });
  return out;
}

std::vector<std::string_view> parameters(std::string_view path) {
  std::vector<std::string_view> names;
  for (auto open = path.find('{'); open != path.npos; open = path.find('{', open + 1))
    names.push_back(path.substr(open + 1, path.find('}', open) - open - 1));
  return names;
}

/// The tables are the program's own, and a test reads all of them.
std::string schema_text(std::string_view type) { return json_schema_of(type).value(); }

/// A value for a part of a path: the word before it says what it names.
std::string_view example_of_part(std::string_view path, std::string_view part) {
  constexpr std::pair<std::string_view, std::string_view> values[] = {
      {"/collections/", "docs"}, {"/vectors/", "v1"}, {"/documents/", "bees.md"}, {"/files/", "bees.md"}, {"/points/", "v1"}, {"/users/", "annie"}, {"/nodes/", "2"}, {"/replicas/", "2"}, {"/index/", "kind"}, {"/migrations/", "shard-1"},
      {"/keys/", "hrdQ7IN3w3UW"}, {"/tenant/", "11111111-1111-4111-8111-111111111111"}, {"/tenants/", "11111111-1111-4111-8111-111111111111"},
      {"/migration/", "44444444-4444-4444-8444-444444444444"}, {"/snapshots/", "55555555-5555-4555-8555-555555555555"},
      {"/backups/", "66666666-6666-4666-8666-666666666666"}, {"/jobs/", "66666666-6666-4666-8666-666666666666"}, {"/ui/", "main.js"},
      {"/exports/", "nightly"}, {"/exports/{export}/", "manifest.json"},
      {"/deleted_collections/", "drafts"},
      {"/transactions/", "77777777-7777-4777-8777-777777777777"}, {"/indexes/", "faces"}, {"/statements/", "my-correlation-id"}};
  const auto before = path.substr(0, path.find("{" + std::string(part) + "}"));
  for (const auto& [word, value] : values)
    if (before.ends_with(word)) return value;
  return {};
}

/// The whole request of the example, for people: method, target, body.
std::string example_line(const route& r) {
  auto target = std::string(r.path);
  for (const auto part : parameters(r.path)) target.replace(target.find('{'), part.size() + 2, example_of_part(r.path, part));
  if (r.method != "GET") return std::string(r.method) + " " + target + (r.example.empty() ? "" : " ") + std::string(r.example);
  json_parser parser;
  if (!r.example.empty())
    for (const auto member : parser.parse(r.example)->as_object())
      target.append(target.find('?') == target.npos ? "?" : "&").append(member.key).append("=").append(percent_encode(json_value(member.value).as_string()));
  return "GET " + target;
}

bool is_among(const json_value& names, std::string_view name) {
  if (!names.is_array()) return false;
  for (const auto one : names.as_array())
    if (json_value(one).as_string() == name) return true;
  return false;
}

void write_parameter(json_writer& w, std::string_view name, std::string_view in, bool required, std::string_view type, std::string_view example) {
  w.begin_object().member("name", name).member("in", in).member("required", required).member_raw("schema", type);
  json_parser of_type;
  const auto kind = (*of_type.parse(type))["type"];
  const bool is_text = !kind.is_string() || kind.as_string() == "string";
  if (!example.empty() && is_text) w.member("example", example);
  if (!example.empty() && !is_text) w.member_raw("example", example);
  w.end_object();
}

/// Every read accepts `allow_partial`; it is listed for those that search or page through a collection.
bool can_be_partial(const route& r) {
  constexpr std::string_view others[] = {"list_vectors", "discover", "broad_discovery", "semantic_focus", "file_related"};
  if (r.function == "knn_search" || r.path.ends_with("/lost_points")) return false;
  return r.permission == static_cast<char>(needs::read) && (r.function.find("search") != r.function.npos || std::ranges::count(others, r.function) != 0);
}

void write_parameters(json_writer& w, const route& r, const route_schema& schema) {
  w.key("parameters").begin_array();
  for (const auto name : parameters(r.path)) write_parameter(w, name, "path", true, R"({"type":"string"})", example_of_part(r.path, name));
  if (!schema.parameters.empty()) {
    json_parser of_types, of_examples;
    const auto types = *of_types.parse(schema_text("{" + std::string(schema.parameters) + "}"));
    const auto examples = *of_examples.parse(r.method == "GET" && !r.example.empty() ? r.example : "{}");
    for (const auto member : types["properties"].as_object()) {
      const auto example = examples[member.key];
      write_parameter(w, member.key, "query", is_among(types["required"], member.key), json_value(member.value).to_text(),
                      example.present() ? example.as_string() : "");
    }
  }
  if (can_be_partial(r)) write_parameter(w, "allow_partial", "query", false, R"({"type":"boolean"})", "");
  w.end_array();
}

void write_content(json_writer& w, std::string_view type, std::string_view example) {
  const bool is_form = type.starts_with(form_prefix);
  if (is_form) type.remove_prefix(form_prefix.size());
  const bool is_file = type == "bytes";
  w.key("content").begin_object().key(is_form ? "multipart/form-data" : is_file ? "application/octet-stream" : "application/json");
  w.begin_object().member_raw("schema", schema_text(is_file ? "string" : type));
  if (!example.empty()) w.member_raw("example", example);
  w.end_object().end_object();
}

/// The subject that a route is about: its first word.
std::string_view tag_of(std::string_view path) {
  path.remove_prefix(1);
  const auto word = path.substr(0, path.find('/'));
  constexpr std::string_view subjects[] = {"collections", "auth", "hub", "cluster", "replication"};
  for (const auto subject : subjects)
    if (word == subject) return subject;
  return "node";
}

void write_operation(json_writer& w, const route& r) {
  const auto& schema = schema_of(r);
  w.key(lower(r.method)).begin_object();
  // One function may be reached by several paths; an operation id names one of them.
  auto id = lower(r.method) + std::string(r.path);
  std::replace_if(id.begin(), id.end(), [](char c) { return !std::isalnum(static_cast<unsigned char>(c)); }, '_');
  w.member("operationId", id).member("summary", r.summary).key("tags").begin_array().value(tag_of(r.path)).end_array();
  w.member("x-waggle-function", r.function).member("x-waggle-permission", std::string_view(&r.permission, 1));
  write_parameters(w, r, schema);
  if (auto type = schema.request; !type.empty()) {
    const bool optional = type.ends_with('?');
    type.remove_suffix(optional);
    w.key("requestBody").begin_object().member("required", !optional);
    write_content(w, type, r.example);
    w.end_object();
  }
  w.key("responses").begin_object();
  const bool begun = schema.answer.starts_with(accepted), silent = schema.answer == no_content;
  w.key(begun ? "202" : silent ? "204" : "200").begin_object().member("description", begun ? "Begun" : "Success");
  if (schema.answer != "text" && !silent) write_content(w, schema.answer.substr(begun ? accepted.size() : 0), "");
  w.end_object();
  if (!schema.begun.empty()) {
    const std::string_view when = r.path.starts_with("/qdrant") ? "The response to wait=false" : "Accepted: the response to Prefer: respond-async";
    w.key("202").begin_object().member("description", when);
    write_content(w, schema.begun, "");
    w.end_object();
  }
  constexpr std::string_view item_reports[] = {"Upserted", "Batch", "VectorizerBatch", "Transferred", "{documents: [DocumentPut]}"};
  if (r.function == "batch_search" || std::ranges::count(item_reports, schema.answer) != 0) {
    w.key("422").begin_object().member("description", "No item has succeeded");
    write_content(w, schema.answer, "");
    w.end_object();
  }
  const std::string_view error = calls_routes(r) ? "any" : "Error";  // in the protocol's own words
  w.key("4XX").begin_object().member("description", "Refused");
  write_content(w, error, "");
  w.end_object().key("5XX").begin_object().member("description", "Server error, or temporarily unavailable");
  write_content(w, error, "");
  w.end_object().end_object().end_object();
}

std::map<std::string_view, std::vector<const route*>> by_path(const route_table& table) {
  std::map<std::string_view, std::vector<const route*>> paths;
  for (const auto& r : table.all())
    if (is_delivered(r)) paths[r.path].push_back(&r);
  return paths;
}

void append_html(std::string& out, std::string_view text) {
  for (const char c : text) switch (c) {
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '&': out += "&amp;"; break;
      case '"': out += "&quot;"; break;
      default: out += c;
    }
}

void append_route(std::string& out, const route& r) {
  const auto& schema = schema_of(r);
  out.append("<details><summary><b>").append(r.method).append("</b> <code>").append(r.path).append("</code> ");
  append_html(out, r.summary);
  out.append("</summary><ul><li>function <code>").append(r.function).append("</code>, class ").append(1, r.permission);
  const auto example = example_line(r);
  const std::pair<std::string_view, std::string_view> parts[] = {
      {"query", schema.parameters}, {"takes", schema.request}, {"for example", example}, {"answers", schema.answer}};
  for (const auto& [what, text] : parts) {
    if (text.empty()) continue;
    out.append("<li>").append(what).append(" <code>");
    append_html(out, text);
    out += "</code>";
  }
  out += "</ul></details>";
}

}  // namespace

std::string openapi_json(const route_table& table, std::string_view version) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("openapi", "3.1.0");
  w.key("info").begin_object().member("title", "Waggle").member("version", version);
  w.member("description", "Multi-tenant vector database. Write with POST /collections/{name}/points, and search with POST /collections/{name}/query. "
                          "A member or parameter that a route does not declare is refused.");
  w.member_raw("license", R"({"name":"Apache-2.0","url":"https://www.apache.org/licenses/LICENSE-2.0"})").end_object();
  w.member_raw("servers", R"([{"url":"/","description":"This node"}])").member_raw("security", R"([{},{"bearer":[]},{"key":[]}])");
  w.key("paths").begin_object();
  for (const auto& [path, routes] : by_path(table)) {
    w.key(path).begin_object();
    for (const auto* r : routes) write_operation(w, *r);
    w.end_object();
  }
  w.end_object();
  w.key("components").begin_object().key("schemas").begin_object();
  for (const auto& one : named_schemas()) w.member_raw(one.name, schema_text(one.type));
  w.end_object().member_raw("securitySchemes", R"({"bearer":{"type":"http","scheme":"bearer"},"key":{"type":"apiKey","in":"header","name":"X-API-Key"}})");
  w.end_object().end_object();
  return out;
}

std::string openapi_page(const route_table& table, std::string_view version, std::string_view document) {
  std::string out = "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>Waggle API</title><h1>Waggle ";
  append_html(out, version);
  out += "</h1><p>As JSON: <a href=\"" + std::string(document) + "\">openapi.json</a>. A <code>?</code> marks an optional field; "
         "a capitalised name is a type defined <a href=\"#types\">below</a>.</p>";
  std::map<std::string_view, std::string> by_subject;
  for (const auto& r : table.all())
    if (is_delivered(r)) append_route(by_subject[tag_of(r.path)], r);
  for (const auto& [subject, text] : by_subject) out.append("<h2>").append(subject).append("</h2>").append(text);
  out += "<h2 id=\"types\">Types</h2><dl>";
  for (const auto& one : named_schemas()) {
    out.append("<dt><b>").append(one.name).append("</b><dd><code>");
    append_html(out, one.type);
    out += "</code>";
  }
  return out + "</dl></html>";
}

}  // namespace waggle::rest
