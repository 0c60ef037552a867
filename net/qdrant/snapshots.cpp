// Snapshots, as the native routes make them and bring them back.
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
  if (auto taken = take_options(c, request_kind::write); !taken) co_return taken.error();
  std::vector<std::string> below{"snapshot"};
  const auto native = co_await ask_native(c, "POST", std::move(below));
  if (!native) co_return native.error();
  std::string out;
  json_writer w(out);
  write_snapshot(w, native->root);
  co_return enveloped(c.http(), out);
}

answer delete_snapshot(handler_context& c) {
  if (auto taken = take_options(c, request_kind::write); !taken) co_return taken.error();
  std::vector<std::string> below{"snapshots", c.scope.path_value(1)};
  const auto native = co_await ask_native(c, "DELETE", std::move(below));
  if (!native) co_return native.error();
  co_return enveloped(c.http(), "true");
}

answer recover_snapshot(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::write, body->root()); !taken) co_return taken.error();
  rest::decoder fields(body->root());
  auto location = fields.text({"location"});
  if (location.find_first_of("/\\:") != location.npos) fields.refuse("location", "must be the name of a snapshot of this collection");
  if (!body->root()["checksum"].missing()) fields.refuse("checksum", "can't be compared: snapshots here have none");
  if (fields.optional_text({"priority"}) == "replica")
    fields.refuse(unsupported("priority", "`replica` is not supported: a snapshot replaces the data of every replica; use `snapshot`"));
  if (fields.failed()) co_return fields.fault();
  std::vector<std::string> below{"snapshots", std::move(location), "restore"};
  const auto native = co_await ask_native(c, "POST", std::move(below));
  if (!native) co_return native.error();
  co_return enveloped(c.http(), "true");
}

}  // namespace waggle::qdrant
