// Points written, deleted, and given other vectors or payloads.
#include "net/qdrant/write_bodies.hpp"

namespace waggle::qdrant {
namespace {

answer change_payloads(handler_context& c, request_kind kind, const json_value& body, payload_change changed) {
  if (auto taken = take_options(c, kind, body); !taken) co_return taken.error();
  const bool listed = body["filter"].missing();
  auto in = co_await open(c, kind, body, !listed);
  if (!in) co_return in.error();
  auto wanted = read_target(c, body, *in);
  if (!wanted) co_return wanted.error();
  const auto done = co_await ops::change_payloads(c, *in, *wanted, kind == request_kind::overwrite_payload, changed);
  if (!done) co_return done.error();
  co_return written(c, body, *done);
}

}  // namespace

answer upsert(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::upsert, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, request_kind::upsert, body->root(), false);
  if (!in) co_return in.error();
  auto reading = c.db.take_in(c.scope, [&] { return read_upsert(c, body->root(), *in); });
  auto points = co_await std::move(reading);
  if (!points) co_return points.error();
  const auto condition = read_condition(body->root(), *in);
  if (!condition) co_return condition.error();
  auto writing = condition->always() ? ops::upsert(c, *in, std::move(*points)) : ops::upsert_if(c, *in, std::move(*points), *condition);
  const auto done = co_await std::move(writing);
  if (!done) co_return done.error();
  co_return written(c, body->root(), *done);
}

answer delete_points(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::delete_points, body->root()); !taken) co_return taken.error();
  const bool by_filter = !body->root()["filter"].missing();
  if (auto may = authorize_deletion(c, body->root()); !may) co_return may.error();
  auto in = co_await open(c, request_kind::delete_points, body->root(), by_filter);
  if (!in) co_return in.error();
  auto wanted = read_target(c, body->root(), *in);
  if (!wanted) co_return wanted.error();
  const auto done = co_await ops::delete_points(c, *in, *wanted);
  if (!done) co_return done.error();
  co_return written(c, body->root(), *done);
}

answer update_vectors(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::update_vectors, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, request_kind::update_vectors, body->root(), false);
  if (!in) co_return in.error();
  auto reading = c.db.take_in(c.scope, [&] { return read_vectors(c, body->root(), *in); });
  auto asked = co_await std::move(reading);
  if (!asked) co_return asked.error();
  const auto condition = read_condition(body->root(), *in);
  if (!condition) co_return condition.error();
  auto writing = condition->accept.matches_all() ? ops::update_vectors(c, *in, *asked) : ops::update_vectors_if(c, *in, std::move(*asked), condition->accept);
  const auto done = co_await std::move(writing);
  if (!done) co_return done.error();
  co_return written(c, body->root(), *done);
}

answer delete_vectors(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::delete_vectors, body->root()); !taken) co_return taken.error();
  const bool by_filter = !body->root()["filter"].missing();
  auto in = co_await open(c, request_kind::delete_vectors, body->root(), by_filter);
  if (!in) co_return in.error();
  const auto names = read_vector_names(body->root(), *in);
  if (!names) co_return names.error();
  const auto wanted = read_target(c, body->root(), *in);
  if (!wanted) co_return wanted.error();
  const auto done = co_await ops::delete_vectors(c, *in, *wanted, *names);
  if (!done) co_return done.error();
  co_return written(c, body->root(), *done);
}

answer set_payload(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto part = read_payload_part(body->root());
  if (!part) co_return part.error();
  const auto bytes_max = c.config.limits.payload_bytes_max;
  payload_change changed = [&](std::string_view old) { return ops::set_payload(old, part->key, part->payload, bytes_max); };
  co_return co_await change_payloads(c, request_kind::set_payload, body->root(), std::move(changed));
}

answer overwrite_payload(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto payload = read_whole_payload(c, body->root());
  if (!payload) co_return payload.error();
  payload_change changed = [&](std::string_view) { return payload; };
  co_return co_await change_payloads(c, request_kind::overwrite_payload, body->root(), std::move(changed));
}

answer delete_payload(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto keys = read_keys(body->root()["keys"], "keys");
  if (!keys) co_return keys.error();
  payload_change changed = [&](std::string_view old) { return erase_keys(old, *keys); };
  co_return co_await change_payloads(c, request_kind::delete_payload, body->root(), std::move(changed));
}

answer clear_payload(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  payload_change changed = [](std::string_view) { return result<std::string>(std::string()); };
  co_return co_await change_payloads(c, request_kind::clear_payload, body->root(), std::move(changed));
}

}  // namespace waggle::qdrant
