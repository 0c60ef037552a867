// Snapshots, as the native routes make them and bring them back.
#include "net/qdrant/snapshots.hpp"

#include "base/clock.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::qdrant {
namespace {

/// What a native route answers, parsed.
struct native_answer {
  std::unique_ptr<json_parser> parser = std::make_unique<json_parser>();
  json_value root;
};
reply<native_answer> ask_native(handler_context& c, std::string_view method, std::vector<std::string> below) {
  rest::route_call call;
  call.protocol = "qdrant";
  call.method = method;
  call.segments = {"collections", c.scope.path_value(0)};
  call.segments.insert(call.segments.end(), below.begin(), below.end());
  auto answered = co_await c.routes.call(c, std::move(call));
  if (!answered) co_return answered.error();
  native_answer native;
  const auto root = native.parser->parse(answered->body);
  if (!root) co_return root.error();
  native.root = *root;
  co_return native;
}

void write_snapshot(json_writer& w, const json_value& native) {
  w.begin_object().member_raw("name", native["id"].to_text()).member_raw("creation_time", native["created_at"].to_text());
  w.member_raw("size", native["size_bytes"].to_text()).key("checksum").null().end_object();
}

}  // namespace

result<void> take_snapshot_options(rest::handler_context& c, const json_value& body) {
  if (const auto wait = c.http().parameter("wait"); wait && wait != "true" && wait != "false")
    return failure::validation("wait", "must be true or false");
  return take_options(c, request_kind::write, body);
}

result<void> check_snapshot_priority(std::optional<std::string_view> priority) {
  if (!priority || priority == "snapshot" || priority == "no_sync") return {};
  if (priority != "replica") return failure::validation("priority", "must be snapshot or no_sync");
  return unsupported("priority", "`replica` is not supported: a snapshot replaces the data of every replica; use `snapshot`");
}

http_response snapshot_work_done(const http_request& request, std::string_view result) {
  if (request.parameter("wait") != "false") return enveloped(request, result);
  const auto seconds = static_cast<double>(system_clock().steady_us() - request.arrived_steady_us) / 1e6;
  std::string out;
  json_writer(out).begin_object().member_raw("result", result).member("status", "accepted").member("time", seconds).end_object();
  return rest::json_response(std::move(out), 202);
}

answer list_snapshots(handler_context& c) {
  std::vector<std::string> below{"snapshots"};
  const auto native = co_await ask_native(c, "GET", std::move(below));
  if (!native) co_return native.error();
  std::string out;
  json_writer w(out);
  w.begin_array();
  for (const auto one : native->root["snapshots"].as_array()) write_snapshot(w, json_value(one));
  w.end_array();
  co_return enveloped(c.http(), out);
}

answer create_snapshot(handler_context& c) {
  // The route takes no body, but a client that asks for a name would not find its snapshot again.
  const auto body = co_await rest::read_body(c, true);
  const auto options = body && body->root().is_object() ? body->root() : json_value();
  if (auto taken = take_snapshot_options(c, options); !taken) co_return taken.error();
  if (!options["name"].missing() || c.http().parameter("name"))
    co_return failure::validation("name", "can't be chosen; remove it, and use the name in the response");
  std::vector<std::string> below{"snapshot"};
  const auto native = co_await ask_native(c, "POST", std::move(below));
  if (!native) co_return native.error();
  std::string out;
  json_writer w(out);
  write_snapshot(w, native->root);
  co_return snapshot_work_done(c.http(), out);
}

answer delete_snapshot(handler_context& c) {
  if (auto taken = take_snapshot_options(c); !taken) co_return taken.error();
  std::vector<std::string> below{"snapshots", c.scope.path_value(1)};
  const auto native = co_await ask_native(c, "DELETE", std::move(below));
  if (!native) co_return native.error();
  co_return snapshot_work_done(c.http(), "true");
}

answer recover_snapshot(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_snapshot_options(c, body->root()); !taken) co_return taken.error();
  rest::decoder fields(body->root());
  auto location = fields.text({"location"});
  if (location.find_first_of("/\\:") != location.npos) fields.refuse("location", "must be the name of a snapshot of this collection");
  if (!body->root()["checksum"].missing()) fields.refuse("checksum", "cannot be verified: only an uploaded file has a checksum; remove it");
  if (const auto known = check_snapshot_priority(fields.optional_text({"priority"})); !known) fields.refuse(known.error());
  if (fields.failed()) co_return fields.fault();
  std::vector<std::string> below{"snapshots", std::move(location), "restore"};
  const auto native = co_await ask_native(c, "POST", std::move(below));
  if (!native) co_return native.error();
  co_return snapshot_work_done(c.http(), "true");
}

}  // namespace waggle::qdrant
