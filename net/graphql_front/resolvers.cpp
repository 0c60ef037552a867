#include "net/graphql_front/resolvers.hpp"

#include <algorithm>

#include "actors/operations/collections.hpp"
#include "actors/operations/point_reads.hpp"
#include "actors/operations/write.hpp"
#include "net/rest/point_writes.hpp"
#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "net/rest/data_request.hpp"

namespace waggle::rest {
namespace {
using graphql::input;

/// A member, unless it is absent or null.
const input* given(const input& object, std::string_view name) {
  const auto* found = object.member(name);
  return found && !found->is_null() ? found : nullptr;
}

std::string text_of(const input& value) {
  json_parser parser;
  const auto json = parser.parse(value.json);
  return json ? std::string(json->as_string()) : std::string();
}

std::string json_of(const input& value) {
  std::string text;
  value.append_json(text);
  return text;
}

/// Writes members under the names that the native routes have for them.
void copy(json_writer& w, const input& from, std::initializer_list<std::pair<std::string_view, std::string_view>> names) {
  for (const auto& [name, native] : names)
    if (const auto* value = given(from, name)) w.member_raw(native, json_of(*value));
}

result<void> check_limit(const input& from) {
  const auto* limit = given(from, "limit");
  if (!limit) return {};
  const auto items = std::stoll(limit->json);
  if (items >= 1 && items <= static_cast<std::int64_t>(limits::list_page_items_max)) return {};
  return failure::validation("limit", "must be between 1 and " + std::to_string(limits::list_page_items_max));
}

result<void> ask_nothing(const input&, route_call&) { return {}; }

result<void> ask_vectors(const input& arguments, route_call&) { return check_limit(*arguments.member("input")); }

result<void> ask_search(const input& arguments, route_call& call) {
  const auto& in = *arguments.member("input");
  if (auto fine = check_limit(in); !fine) return fine;
  const bool by_text = given(in, "text");
  if (given(in, "namedVector") && (given(in, "vector") || !given(in, "using"))) return failure::validation("input", "namedVector needs `using`, and no vector");
  if (by_text == (given(in, "vector") || given(in, "namedVector"))) return failure::validation("input", "needs exactly one of vector and text");
  if (by_text) call.segments.emplace_back("text");
  call.function = "search";
  return {};
}

result<void> ask_create_collection(const input& arguments, route_call& call) {
  const auto& in = *arguments.member("input");
  json_writer w(call.body);
  w.begin_object();
  copy(w, in, {{"name", "name"}, {"dimension", "dimension"}, {"metric", "metric"}, {"description", "description"}, {"namedVectors", "named_vectors"}});
  w.key("hnsw").begin_object();
  copy(w, in, {{"hnswM", "m"}, {"hnswEfConstruction", "ef_construction"}});
  w.end_object();
  if (const auto* quantization = given(in, "quantization")) w.key("quantization").begin_object().member_raw("type", json_of(*quantization)).end_object();
  w.key("sharding").begin_object();
  copy(w, in, {{"shardCount", "shard_count"}});
  w.end_object().key("graph").begin_object();
  copy(w, in, {{"enableGraph", "enabled"}});
  w.end_object().end_object();
  return {};
}

void write_point(json_writer& w, const input& from) {
  w.begin_object();
  copy(w, from, {{"id", "id"}, {"data", "vector"}, {"namedVectors", "named_vectors"}, {"payload", "payload"}});
  w.end_object();
}

result<void> ask_points(const input& arguments, route_call& call) {
  const auto& in = *arguments.member("input");
  json_writer w(call.body);
  w.begin_object().key("points").begin_array();
  if (const auto* many = in.member("vectors"))
    for (const auto& one : many->items) write_point(w, one);
  else
    write_point(w, in);
  w.end_array().end_object();
  return {};
}

result<void> ask_payload(const input& arguments, route_call& call) {
  json_writer w(call.body);
  w.begin_object();
  copy(w, arguments, {{"payload", "payload"}});
  w.end_object();
  return {};
}

http_response mutation_result(std::uint64_t affected, std::string_view message = {}) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true);
  if (!message.empty()) w.member("message", message);
  w.member("affectedCount", affected).end_object();
  return json_response(std::move(out));
}

/// The point as it is stored now: 32-bit numbers, and a payload in any case.
std::string stored_point(const input& in) {
  json_parser parser;
  std::vector<float> vector;
  if (const auto data = parser.parse(in.member("data")->json)) static_cast<void>(read_floats(*data, "data", vector));
  const auto* payload = given(in, "payload");
  std::string out;
  json_writer w(out);
  w.begin_object().member_raw("id", in.member("id")->json).member("data", std::span<const float>(vector));
  copy(w, in, {{"namedVectors", "named_vectors"}});
  w.member("dimension", vector.size()).member_raw("payload", payload ? std::string_view(payload->json) : "{}").end_object();
  return out;
}

answer run_scroll(handler_context& c, const std::string& collection, const input& arguments) {
  const auto& in = *arguments.member("input");
  page_request request;
  if (const auto* limit = given(in, "limit")) request.limit = std::stoull(limit->json);
  if (const auto* cursor = given(in, "cursor")) request.cursor = text_of(*cursor);
  request.may_end_early = in.member("cursor") && c.http().parameter("cursor");  // the parameter: `nextCursor` is selected
  if (const auto* filter = given(in, "filter")) request.filter_json = filter->json;
  if (const auto* vectors = given(in, "includeVectors")) request.with_vectors = vectors->json == "true";
  return scroll_points(c, collection, std::move(request));
}

answer run_search(handler_context& c, const std::string& collection, const input& arguments) {
  static constexpr search_argument_names names{"limit", "scoreThreshold", "includeVectors", true};
  auto in = *arguments.member("input");
  if (given(in, "namedVector")) {
    std::ranges::replace(in.names, std::string("vector"), std::string("unset"));
    std::ranges::replace(in.names, std::string("namedVector"), std::string("vector"));
  }
  std::ranges::replace(in.names, std::string("text"), std::string("query"));  // as errors name it
  json_parser parser;
  const auto json = parser.parse(json_of(in));
  if (!json) co_return json.error();
  const bool by_vector = given(in, "vector");
  co_return co_await search_by_arguments(c, collection, *json, by_vector, names);
}

answer run_upsert(handler_context& c, const std::string& collection, const input& arguments) {
  c.http().parameters.push_back({"create", "false"});
  const auto done = co_await write_body(c, write_form::points, &collection);
  if (!done) co_return done.error();
  if (const auto& in = *arguments.member("input"); !in.member("vectors")) co_return json_response(stored_point(in));
  co_return mutation_result(done->done.inserted + done->done.updated);
}

answer run_delete_point(handler_context& c, const std::string& collection, const input& arguments) {
  const auto id = point_id::parse(text_of(*arguments.member("id")));
  if (!id) co_return id.error();
  auto request = deletion_of(id->str());
  if (const auto done = co_await ops::run_write(c, collection, request); !done) co_return done.error();
  co_return mutation_result(1, "Vector '" + id->str() + "' deleted");
}

answer run_delete_collection(handler_context& c, const std::string& collection, const input&) {
  if (const auto done = co_await ops::delete_collection(c, collection); !done) co_return done.error();
  co_return mutation_result(1, "Collection '" + collection + "' deleted");
}

// clang-format off
constexpr field_resolver resolvers[] = {
    {"collections", "GET", "/collections", ask_nothing, "collections"},
    {"collection", "GET", "/collections/{name}", ask_nothing},
    {"vector", "GET", "/collections/{name}/vectors/{id}", ask_nothing},
    {"vectors", "GET", "/collections/{name}/vectors", ask_vectors, "", run_scroll},
    {"search", "POST", "/collections/{name}/search", ask_search, "results", run_search},
    {"stats", "GET", "/stats", ask_nothing},
    {"quota", "GET", "/hub/usage/quota", ask_nothing, "quota"},
    {"createCollection", "POST", "/collections", ask_create_collection},
    {"deleteCollection", "DELETE", "/collections/{name}", ask_nothing, "", run_delete_collection},
    {"upsertVector", "POST", "/collections/{name}/points", ask_points, "", run_upsert},
    {"upsertVectors", "POST", "/collections/{name}/points", ask_points, "", run_upsert},
    {"deleteVector", "DELETE", "/collections/{name}/vectors/{id}", ask_nothing, "", run_delete_point},
    {"updatePayload", "PUT", "/collections/{name}/vectors/{id}", ask_payload},
};
// clang-format on

/// Of `{name}` and `{id}`: wherever the arguments have it.
std::string path_value(const input& arguments, std::string_view part) {
  if (part == "{id}") return text_of(*arguments.member("id"));
  return collection_named_by(arguments);
}

bool asks_for_encryption(const input& in) {
  return given(in, "publicKey") || std::ranges::any_of(in.items, asks_for_encryption);
}

}  // namespace

const field_resolver& resolver_of(std::string_view field) { return *std::ranges::find(resolvers, field, &field_resolver::field); }

std::string collection_named_by(const graphql::input& arguments) {
  for (const auto* member : {"name", "collection"})
    if (const auto* name = arguments.member(member)) return text_of(*name);
  const auto* nested = arguments.member("input");
  return nested ? collection_named_by(*nested) : std::string();
}

result<route_call> call_of(const route_table& table, const field_resolver& resolver, const graphql::input& arguments) {
  if (asks_for_encryption(arguments)) return failure(ec::not_implemented, "publicKey: payloads can't be encrypted yet");
  route_call call{.protocol = "graphql", .method = resolver.method, .segments = {}, .body = "", .parameters = {}};
  for (auto rest = resolver.path; !rest.empty();) {
    rest.remove_prefix(1);
    const auto part = rest.substr(0, rest.find('/'));
    call.segments.push_back(part.starts_with('{') ? path_value(arguments, part) : std::string(part));
    rest.remove_prefix(part.size());
  }
  // No collection has a name that means something else in a path, as `cleanup` does.
  if (const auto match = table.match(call.method, call.segments); !match.found || match.found->path != resolver.path)
    return failure(ec::collection_not_found);
  if (auto fine = resolver.ask(arguments, call); !fine) return fine.error();
  if (resolver.run) call.operation = [&resolver, &arguments](handler_context& c) { return resolver.run(c, c.scope.path_value(0), arguments); };
  return call;
}

}  // namespace waggle::rest
