// Collections, and the vectors in them, as resources: waggle://collections/{name} and …/vectors/{id}.
#include <algorithm>
#include <charconv>

#include "actors/operations/point_reads.hpp"
#include "base/text_out.hpp"
#include "base/url.hpp"
#include "net/mcp/refusal.hpp"
#include "net/mcp/turn.hpp"
#include "net/rest/collection_calls.hpp"
#include "net/rest/operation_call.hpp"
#include "net/rest/shapes.hpp"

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

ops::reply<std::string> collection_resource(rest::handler_context& c) {
  const auto found = co_await rest::describe_collection(c, c.scope.path_value(0));
  if (!found) co_return found.error();
  co_return rest::collection_document(*found);
}

ops::reply<std::string> point_resource(rest::handler_context& c) {
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  const auto found = co_await ops::get_point(c, c.scope.path_value(0), id->str());
  if (!found) co_return found.error();
  std::string out;
  json_writer w(out);
  rest::write_vector(w, found->record, found->collection->record().config, found->chunk_ids);
  co_return out;
}

rest::operation_call resource_call(const std::vector<std::string>& path) {
  if (path.size() == 2) return {"mcp", "GET", "/collections/{name}", {path[1]}};
  return {"mcp", "GET", "/collections/{name}/vectors/{id}", {path[1], path[3]}};
}

}  // namespace

rpc_answer list_resources(const turn& t) {
  const auto offset = read_cursor(t.asked.params["cursor"]);
  if (!offset) co_return bad_params("cursor: is not a cursor of this server");
  const rest::operation_call call{"mcp", "GET", "/collections"};
  const rest::typed_body<std::vector<collection_summary>> list = [](rest::handler_context& c) { return c.db.list(c.scope); };
  const auto all = co_await rest::run_operation(t.c, call, list);
  if (!all) co_return error_of(all.error(), t.c.http().correlation_id, "resources/list");
  const auto end = std::min(std::min(*offset, all->size()) + page_items, all->size());
  std::string out;
  json_writer w(out);
  w.begin_object().key("resources").begin_array();
  for (auto i = *offset; i < end; ++i) {
    const auto& config = (*all)[i].record.config;
    const auto& name = config.name;
    w.begin_object().member("uri", std::string(root) + percent_encode(name)).member("name", name);
    if (!config.description.empty()) w.member("description", config.description);
    w.member("mimeType", "application/json").end_object();
  }
  w.end_array();
  if (end < all->size()) w.member("nextCursor", std::to_string(end));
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
  const auto call = resource_call(*path);
  const rest::typed_body<std::string> read = path->size() == 2 ? collection_resource : point_resource;
  const auto answer = co_await rest::run_operation(t.c, call, read);
  if (!answer && info(answer.error().code).http_status == 404) co_return no_such_resource(t, uri.as_string());
  if (!answer) co_return error_of(answer.error(), t.c.http().correlation_id, "resources/read");
  std::string out;
  json_writer w(out);
  w.begin_object().key("contents").begin_array().begin_object().member("uri", uri.as_string());
  w.member("mimeType", "application/json").member("text", *answer).end_object().end_array();
  if (t.rev.stateless()) w.member("ttlMs", 0).member("cacheScope", "private");
  w.end_object();
  co_return out;
}

}  // namespace waggle::mcp
