// Collections, and the vectors in them, as resources: waggle://collections/{name} and …/vectors/{id}.
#include <algorithm>
#include <charconv>

#include "base/text_out.hpp"
#include "net/http/target.hpp"
#include "net/mcp/refusal.hpp"
#include "net/mcp/turn.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::mcp {
namespace {
constexpr std::string_view root = "waggle://collections/";
constexpr std::uint64_t page_items = 100;
constexpr std::string_view templates =
    R"({"resourceTemplates":[{"uriTemplate":"waggle://collections/{name}","name":"collection",)"
    R"("description":"A collection: dimension, metric, size and state","mimeType":"application/json"},)"
    R"({"uriTemplate":"waggle://collections/{name}/vectors/{id}","name":"vector",)"
    R"("description":"A vector and its payload","mimeType":"application/json"}])";

/// A page's cursor is the number of what comes before it.
std::optional<std::uint64_t> read_cursor(const json_value& cursor) {
  if (cursor.missing()) return 0;
  if (!cursor.is_string()) return std::nullopt;
  const auto text = cursor.as_string();
  std::uint64_t offset = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), offset);
  if (text.empty() || error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return offset;
}

/// {"collections", name} or {"collections", name, "vectors", id}; nothing for what is no resource of this kind.
std::optional<std::vector<std::string>> path_of(std::string_view uri) {
  if (!uri.starts_with(root)) return std::nullopt;
  auto rest = uri.substr(root.size());
  std::vector<std::string> path{"collections"};
  while (!rest.empty()) {
    const auto part = rest.substr(0, rest.find('/'));
    rest.remove_prefix(std::min(rest.size(), part.size() + 1));
    if (part.empty() || !percent_decode(part, false, path.emplace_back())) return std::nullopt;
  }
  const bool known = path.size() == 2 || (path.size() == 4 && path[2] == "vectors");
  return known ? std::optional(std::move(path)) : std::nullopt;
}

rpc_error no_such_resource(const turn& t, std::string_view uri) {
  rpc_error e{t.rev.stateless() ? rpc_code::invalid_params : rpc_code::not_authenticated, "Resource not found"};
  std::string data;
  json_writer(data).begin_object().member("uri", uri).member("request_id", t.c.http().correlation_id).end_object();
  e.data = data.substr(1, data.size() - 2);
  return e;
}

boost::asio::awaitable<result<http_response>> ask(const turn& t, std::vector<std::string> path, std::vector<http_parameter> parameters) {
  rest::route_call call{"mcp", "GET", std::move(path), {}, std::move(parameters), false, {}};
  co_return co_await t.c.routes.call(t.c, std::move(call));
}

}  // namespace

rpc_answer list_resources(const turn& t) {
  const auto offset = read_cursor(t.asked.params["cursor"]);
  if (!offset) co_return bad_params("cursor: is not a cursor of this server");
  std::vector<std::string> path{"collections"};
  std::vector<http_parameter> page{{"offset", std::to_string(*offset)}, {"limit", std::to_string(page_items)}};
  auto answer = co_await ask(t, std::move(path), std::move(page));
  if (!answer) co_return error_of(answer.error(), t.c.http().correlation_id, "resources/list");
  json_parser parser;
  const auto json = parser.parse(answer->body);
  if (!json) co_return error_of(json.error(), t.c.http().correlation_id, "resources/list");
  std::string out;
  json_writer w(out);
  w.begin_object().key("resources").begin_array();
  for (const auto element : (*json)["collections"].as_array()) {
    const json_value collection(element);
    const auto name = collection["name"].as_string();
    w.begin_object().member("uri", std::string(root) + percent_encode(name)).member("name", name);
    if (const auto about = collection["description"].as_string(); !about.empty()) w.member("description", about);
    w.member("mimeType", "application/json").end_object();
  }
  w.end_array();
  std::uint64_t total = 0;
  if ((*json)["total"].get_uint64(total) && *offset + page_items < total) w.member("nextCursor", std::to_string(*offset + page_items));
  if (t.rev.stateless()) out.append(",").append(list_hints);
  w.end_object();
  co_return out;
}

rpc_answer list_resource_templates(const turn& t) {
  std::string out(templates);
  if (t.rev.stateless()) out.append(",").append(list_hints);
  out += '}';
  co_return out;
}

rpc_answer read_resource(const turn& t) {
  const auto uri = t.asked.params["uri"];
  if (!uri.is_string()) co_return bad_params("uri: must be a string");
  auto path = path_of(uri.as_string());
  if (!path) co_return no_such_resource(t, uri.as_string());
  std::vector<http_parameter> none;
  auto answer = co_await ask(t, std::move(*path), std::move(none));
  if (!answer && info(answer.error().code).http_status == 404) co_return no_such_resource(t, uri.as_string());
  if (!answer) co_return error_of(answer.error(), t.c.http().correlation_id, "resources/read");
  std::string out;
  json_writer w(out);
  w.begin_object().key("contents").begin_array().begin_object().member("uri", uri.as_string());
  w.member("mimeType", "application/json").member("text", answer->body).end_object().end_array();
  if (t.rev.stateless()) w.member("ttlMs", 0).member("cacheScope", "private");
  w.end_object();
  co_return out;
}

}  // namespace waggle::mcp
