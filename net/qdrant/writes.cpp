// Points written, deleted and given other vectors.
#include <algorithm>

#include "actors/operations/uuid_ids.hpp"
#include "net/qdrant/write_bodies.hpp"
#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/growth.hpp"
#include "net/rest/route_caller.hpp"
#include "actors/operations/write_support.hpp"

namespace waggle::qdrant {
namespace {

failure no_point(const std::string& id) { return failure(ec::vector_not_found, "No point with id " + id + " found"); }

/// Whether the key may call a native route, whose work this one does here.
result<void> may_call(handler_context& c, std::string_view method, std::vector<std::string> segments) {
  return c.routes.admit(*c.who, *rest::match_route(method, segments).found);
}

/// One update for each stored spelling of an id. A chunked text has no single vector to replace.
result<std::vector<update_point_op>> updates_of_stored_points(const collection_reader& reader, const std::vector<update_point_op>& asked) {
  std::vector<std::string> ids;
  for (const auto& op : asked) ids.push_back(op.id);
  const auto stored = stored_ids(reader, ids);
  if (!stored) return stored.error();
  std::vector<update_point_op> ops;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    ids[i] = (*stored)[i].front();
    for (const auto& id : (*stored)[i]) ops.emplace_back(asked[i]).id = id;
  }
  const auto texts = rest::texts_among(reader, ids);
  if (!texts) return texts.error();
  if (texts->empty()) return ops;
  return failure::validation("points", "'" + texts->begin()->first + "' is a chunked text with one vector per chunk; update the chunks by their ids");
}

}  // namespace

answer upsert(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::upsert, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, false);
  if (!in) co_return in.error();
  auto reading = c.db.take_in(c.scope, [&] { return read_upsert(c, body->root(), *in); });
  auto points = co_await std::move(reading);
  if (!points) co_return points.error();
  if (points->empty()) co_return written(c, body->root(), 0);
  std::vector<point*> all;
  for (auto& p : *points) all.push_back(&p);
  const auto uuids = co_await assign_stored_ids(c, *in, std::move(all));
  if (!uuids) co_return uuids.error();
  auto wanted = rest::command_of(c, upsert_points_op{std::move(*points)});
  auto done = co_await rest::insert_points(c, c.scope.path_value(0), std::move(wanted));
  if (!done) co_return done.error();
  if (auto failed = rest::first_failure(*done)) co_return *failed;
  if (const auto merged = co_await delete_duplicates(c, *in, *uuids); !merged) co_return merged.error();
  co_return written(c, body->root(), rest::operation_id(c));
}

answer delete_points(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::delete_points, body->root()); !taken) co_return taken.error();
  const bool by_filter = !body->root()["filter"].missing();
  if (by_filter)
    if (auto may = may_call(c, "POST", {"collections", "x", "vectors", "delete_by_filter"}); !may) co_return may.error();
  auto in = co_await open(c, by_filter);
  if (!in) co_return in.error();
  auto wanted = read_target(c, body->root(), *in);
  if (!wanted) co_return wanted.error();
  if (!by_filter) {
    auto found = co_await find_points(c, *in, std::move(*wanted));
    if (!found) co_return found.error();
    const auto done = co_await rest::delete_by_ids(c, c.scope.path_value(0), std::move(found->ids));
    if (!done) co_return done.error();
    if (auto failed = rest::first_refusal(*done)) co_return *failed;
    co_return written(c, body->root(), rest::operation_id(c));
  }
  constexpr int tries_max = 16;
  for (int tries = 0; tries < tries_max; ++tries) {
    auto found = co_await find_points(c, *in, *wanted);
    if (!found) co_return found.error();
    auto command = rest::command_of(c, delete_points_op{std::move(found->ids), std::move(found->versions)});
    command->by_filter = by_filter;
    if (tries > 0 && !command->request_key.empty()) command->request_key += "\n" + std::to_string(tries);
    auto done = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(command));
    if (!done) co_return done.error();
    if (auto failed = rest::first_refusal(*done)) co_return *failed;
    // What somebody has changed meanwhile may still match.
    const bool changed = std::ranges::any_of(done->items, [](const auto& item) { return item.code == ec::precondition_failed; });
    if (!changed) co_return written(c, body->root(), rest::operation_id(c));
    in = co_await open(c, by_filter);
    if (!in) co_return in.error();
  }
  co_return failure(ec::conflict, "The points keep changing");
}

answer update_vectors(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::write, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, false);
  if (!in) co_return in.error();
  const auto asked = read_vectors(c, body->root(), *in);
  if (!asked) co_return asked.error();
  auto finding = c.db.read_disk(c.scope, [&] { return updates_of_stored_points(*in->reader, *asked); });
  auto ops = co_await std::move(finding);
  if (!ops) co_return ops.error();
  auto command = rest::command_of(c);
  std::vector<std::string> ids;
  for (auto& op : *ops) {
    ids.push_back(op.id);
    command->ops.emplace_back(std::move(op));
  }
  auto done = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(command));
  if (!done) co_return done.error();
  for (std::size_t i = 0; i < done->items.size() && i < ids.size(); ++i)
    if (done->items[i].code == ec::vector_not_found) co_return no_point(ids[i]);
  if (auto failed = rest::first_failure(*done)) co_return *failed;
  co_return written(c, body->root(), rest::operation_id(c));
}

}  // namespace waggle::qdrant
