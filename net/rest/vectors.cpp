// Reading, changing and deleting single points and batches of them (contract rest.md §5).
#include <cmath>

#include "actors/operations/collections.hpp"
#include "actors/operations/points.hpp"
#include "base/limits.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/shapes.hpp"
#include "storage/json/point_request.hpp"
#include "storage/json/vector_request.hpp"

namespace waggle::rest {
namespace {

answer read_one(handler_context& c, const std::string& name, const std::string& id) {
  const auto found = co_await ops::get_point(c, name, id);
  if (!found) co_return found.error();
  std::string out;
  json_writer w(out);
  write_vector(w, found->record, found->collection->record().config, found->chunk_ids);
  co_return json_response(std::move(out));
}

answer delete_one(handler_context& c, const std::string& name, const std::string& id) {
  if (const auto done = co_await ops::delete_point(c, name, id); !done) co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("message", "Vector '" + id + "' deleted").member("success", true).end_object();
  co_return json_response(std::move(out));
}

/// The change that a body asks for: absent parts stay, `text` replaces content and vector.
ops::point_update read_update(std::string id, json_value json, std::size_t payload_max) {
  decoder d(json);
  ops::point_update u;
  u.op.id = std::move(id);
  u.op.vector = d.optional_floats({"vector", "data", "embedding"});
  if (d.member({"payload", "metadata"}).present()) u.op.payload = d.payload({"payload", "metadata"}, payload_max);
  u.op.if_version = d.optional_integer({"if_version"});
  if (auto named = read_named_vectors(json["named_vectors"], "named_vectors", &u.op.erased))
    u.op.named = std::move(*named);
  else
    d.refuse(named.error());
  u.text = d.optional_text({"text"});
  u.sparse = d.sparse({"sparse"});
  // A payload is all of it; metadata is what is kept beside the text, which stays.
  u.keep_content = json["payload"].missing() && json["metadata"]["content"].missing();
  if (d.failed()) u.invalid = d.fault();
  return u;
}

answer update_one(handler_context& c, const std::string& name, const std::string& id, json_value json) {
  auto update = read_update(id, json, c.config.limits.payload_bytes_max);
  if (const auto done = co_await ops::update_point(c, name, update); !done) co_return done.error();
  co_return co_await read_one(c, name, id);
}

struct named_point {
  std::string collection, id;
};
result<named_point> read_named(handler_context& c, json_value root) {
  auto name = collection_of(c, root);
  if (!name) return name.error();
  decoder d(root);
  auto id = d.id({"id", "vector_id"});
  if (!id && !d.failed()) d.refuse("id", "is required");
  if (d.failed()) return d.fault();
  return named_point{*name, id->str()};
}

}  // namespace

answer get_vector(handler_context& c) {
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  co_return co_await read_one(c, c.scope.path_value(0), id->str());
}

answer get_vector_by_body(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto named = read_named(c, body->root());
  if (!named) co_return named.error();
  co_return co_await read_one(c, named->collection, named->id);
}

answer update_vector(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  co_return co_await update_one(c, c.scope.path_value(0), id->str(), body->root());
}

answer update_vector_by_body(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto named = read_named(c, body->root());
  if (!named) co_return named.error();
  co_return co_await update_one(c, named->collection, named->id, body->root());
}

answer delete_vector(handler_context& c) {
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  co_return co_await delete_one(c, c.scope.path_value(0), id->str());
}

answer delete_vector_by_body(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto named = read_named(c, body->root());
  if (!named) co_return named.error();
  co_return co_await delete_one(c, named->collection, named->id);
}

answer batch_update(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  const auto updates = fields.array({"updates"});
  if (fields.failed()) co_return fields.fault();
  if (auto fits = batch_fits(c, updates, "updates"); !fits) co_return fits.error();
  auto reader = co_await c.db.open(c.scope, *name, false);
  if (!reader) co_return reader.error();
  const auto atomic = read_atomic(body->root());
  if (!atomic) co_return atomic.error();
  if (*atomic && updates.size() > 1) co_return failure(ec::not_implemented, "config.atomic: each update succeeds or fails independently; remove it and check each item's status");
  std::vector<ops::point_update> items;
  for (const auto element : updates.as_array()) {
    decoder d(json_value(element), "updates", R"({"id": "a", "payload": {}})");
    const auto id = d.id({"id"});
    if (!id && !d.failed()) d.refuse("id", "is required");
    if (d.failed())
      items.emplace_back().invalid = d.fault();
    else
      items.push_back(read_update(id->str(), d.root(), c.config.limits.payload_bytes_max));
  }
  const auto done = co_await ops::update_points(c, *name, **reader, items);
  if (!done) co_return done.error();
  co_return json_response(write_batch(c.scope, *done, *name, "update", "updated", watch.ms()));
}

answer batch_delete(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  const auto ids = fields.array({"ids", "vector_ids"});
  if (fields.failed()) co_return fields.fault();
  if (auto fits = batch_fits(c, ids, "ids"); !fits) co_return fits.error();
  std::vector<result<point_id>> items;
  for (const auto element : ids.as_array()) items.push_back(read_id(json_value(element), "ids"));
  const auto atomic = read_atomic(body->root());
  if (!atomic) co_return atomic.error();
  const auto done = co_await ops::delete_points(c, *name, items, *atomic);
  if (!done) co_return done.error();
  co_return json_response(write_batch(c.scope, *done, *name, "delete", "deleted", watch.ms()));
}

namespace {

answer write_matched(handler_context& c, bool patches) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto patch = patches ? fields.object({"patch"}) : json_value();
  if (patches && !patch.present()) fields.refuse("patch", "is required");
  const bool with_results = fields.optional_boolean({"with_results"}).value_or(true);
  const bool dry_run = fields.optional_boolean({"dry_run"}).value_or(false);
  if (fields.failed()) co_return fields.fault();
  auto accept = read_filter(body->root());
  if (!accept) co_return accept.error();
  ops::filtered_write request{std::move(*accept), body->root()["filter"], patch, dry_run};
  const std::string_view verb = patches ? "updated" : "deleted";
  // Only the response grows with the number of matches, so it is written in place, with the totals last.
  std::string out;
  std::optional<json_writer> w;
  request.retract = [&out, &w] {
    out.clear();
    w.emplace(out).begin_object().key("results").begin_array();
  };
  request.retract();
  if (with_results)
    request.report = [&w, verb](const std::string& id, bool changed) {
      w->begin_object().member("id", id).member("status", changed ? verb : "changed_meanwhile").end_object();
    };
  const auto done = co_await ops::write_by_filter(c, c.scope.path_value(0), request);
  if (!done) co_return done.error();
  w->end_array().member("scanned", done->scanned).member("matched", done->matched).member(verb, done->changed).end_object();
  co_return json_response(std::move(out));
}

answer transfer(handler_context& c, bool remove) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto destination = fields.text({"destination"});
  const auto list = fields.array({"ids"});
  if (fields.failed()) co_return fields.fault();
  if (auto fits = batch_fits(c, list, "ids"); !fits) co_return fits.error();
  const auto ids = read_ids(list, "ids");
  const auto done = co_await ops::transfer(c, c.scope.path_value(0), destination, ids, remove);
  if (!done) co_return done.error();
  std::string rows;
  json_writer w(rows);
  std::size_t moved = 0;
  w.begin_array();
  for (std::size_t i = 0; i < ids->size() && i < done->size(); ++i) {
    const auto code = (*done)[i];
    c.scope.saw_batch_item(code);
    moved += code == ec::ok;
    w.begin_object().member("id", (*ids)[i]);
    w.member("status", code == ec::ok                  ? "ok"
                       : code == ec::vector_not_found ? "missing_in_src"
                                                      : "dst_insert_failed");
    if (code == ec::validation_error)
      w.member("error", "The destination's datatype would round the point's vectors; copy the point to convert it");
    else if (code != ec::ok)
      w.member("error", info(code).text);
    w.end_object();
  }
  w.end_array();
  std::string out;
  json_writer(out).begin_object().member("src", c.scope.path_value(0)).member("dst", destination).member("requested", ids->size())
      .member(remove ? "moved" : "copied", moved).member("failed", ids->size() - moved).member_raw("results", rows)
      .end_object();
  co_return json_response(std::move(out));
}

constexpr std::uint64_t ttl_seconds_max = 100ull * 366 * 86400;

/// A number, or null for none; it has to be said.
result<std::uint64_t> read_end(json_value root, std::string_view field, std::uint64_t most) {
  const auto given = root[field];
  if (given.is_null()) return 0;
  std::uint64_t end = 0;
  if (given.get_uint64(end) && end >= 1 && end <= most) return end;
  return failure::validation(field, "must be an integer from 1 to " + std::to_string(most) + ", or null");
}

void write_end(json_writer& w, std::string_view name, std::uint64_t end) {
  w.key(name);
  if (end == 0)
    w.null();
  else
    w.value(end);
}

}  // namespace

answer delete_by_filter(handler_context& c) { return write_matched(c, false); }
answer bulk_update_metadata(handler_context& c) { return write_matched(c, true); }
answer move_vectors(handler_context& c) { return transfer(c, true); }
answer copy_vectors(handler_context& c) { return transfer(c, false); }

answer set_collection_ttl(handler_context& c) {
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto seconds = read_end(body->root(), "ttl_secs", ttl_seconds_max);
  if (!seconds) co_return seconds.error();
  auto altering = ops::alter_collection(c, c.scope.path_value(0), set_ttl_op{*seconds});
  const auto done = co_await std::move(altering);
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("collection", c.scope.path_value(0));
  write_end(w, "ttl_secs", *seconds);
  w.member("status", "updated").end_object();
  co_return json_response(std::move(out));
}

answer set_vector_expiry(handler_context& c) {
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto expires_ms = read_end(body->root(), "expires_at", expires_ms_max);
  if (!expires_ms) co_return expires_ms.error();
  const auto done = co_await ops::set_expiry(c, c.scope.path_value(0), id->str(), *expires_ms);
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("id", id->str()).member("collection", c.scope.path_value(0));
  write_end(w, "expires_at", *expires_ms);
  w.member("status", "updated").end_object();
  co_return json_response(std::move(out));
}

answer embed_text(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto text = fields.text({"text"});
  const auto model = fields.optional_text({"model"}).value_or(c.config.collections.embedding_provider);
  const auto asked = fields.optional_integer({"dimension"}, 1, limits::dimension_max);
  if (std::uint64_t most = 0; body->root()["parameters"]["max_length"].get_uint64(most) && most > 0 && text.size() > most)
    fields.refuse("parameters.max_length", "is less than the text's bytes, and texts are never truncated; shorten the text or remove it");
  const auto nested = body->root()["parameters"]["normalize"];
  const bool normalize = fields.boolean({"normalize"}, nested.is_bool() && nested.as_bool());
  if (fields.failed()) co_return fields.fault();
  if (text.empty()) co_return failure::validation("text", "must not be empty");
  auto dimension = c.db.providers().dimension(model, c.config.collections.dimension);
  if (!dimension) co_return dimension.error();
  // Copies of the text, and a hash for each of its words.
  if (const auto room = co_await c.scope.reserve_input(9 * text.size()); !room) co_return room.error();
  std::vector<std::string> texts(1, text);
  auto vectors = co_await c.db.embed(c.scope, model, std::move(texts), asked.value_or(*dimension));
  if (!vectors) co_return vectors.error();
  double squares = 0;
  for (const double x : vectors->front()) squares += x * x;
  if (normalize && squares > 0)
    for (auto& x : vectors->front()) x = static_cast<float>(x / std::sqrt(squares));
  std::string out;
  json_writer(out).begin_object().member("embedding", std::span<const float>(vectors->front())).member("text", text)
      .member("dimension", vectors->front().size()).member("model", model).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
