// Inserting texts and vectors (contract rest.md §3 points, §4).
#include "base/uuid.hpp"
#include "actors/operations/growth.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/shapes.hpp"
#include "net/rest/text_request.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/json/point_request.hpp"
#include "storage/text/chunking.hpp"

namespace waggle::rest {
namespace {

/// Of the n-th point that comes without an id. Repeated, a request makes the same ones: what is remembered of its first try is told by the shards
/// that they lie in.
std::string fresh_id(const handler_context& c, std::size_t n) {
  const auto key = c.scope.request_key();
  if (key.empty()) return new_uuid_v4();
  auto id = uuid_v5(c.scope.who().tenant().bytes, std::string(key) + "\n" + std::to_string(c.scope.fingerprint()) + "\n" + std::to_string(n));
  id[6] = static_cast<std::uint8_t>((id[6] & 0x0f) | 0x40);  // a UUIDv4 by its form, as others
  return format_uuid(id);
}

/// The n-th text of the request, with its points. `room`: as for `cut_text`.
result<text_item> read_item(const handler_context& c, const json_value& json, const text_options& defaults, std::size_t n, std::size_t& room) {
  const auto payload_max = c.config.limits.payload_bytes_max;
  auto item = read_text(json, defaults, payload_max);
  if (!item) return item;
  item->index = n;
  if (!item->given_id) item->id = fresh_id(c, n);
  if (auto done = cut_text(*item, payload_max, room); !done) return done.error();
  return item;
}

/// Embeds every point of the items; then the collection is there, made if need be. In this order a text that can't be
/// embedded leaves no empty collection behind.
boost::asio::awaitable<result<void>> embed_and_open(handler_context& c, std::string name,
                                                    std::vector<text_item*> items) {
  auto config = co_await config_or_defaults(c, name);
  if (!config) co_return config.error();
  std::vector<std::string> texts;
  for (auto* item : items) {
    if (!item->chunked) {
      texts.push_back(item->text);
      continue;
    }
    for (const auto chunk : chunk_text(item->text, item->chunk_size, item->chunk_overlap)) texts.emplace_back(chunk);
  }
  if (texts.size() * config->dimension * sizeof(float) > limits::log_entry_bytes_max)
    co_return failure(ec::payload_too_large, "The vectors of these texts are more than one write may have");
  auto vectors = co_await c.db.embed(c.scope, config->embedding_provider, std::move(texts), config->dimension);
  if (!vectors) co_return vectors.error();
  std::vector<const point*> coming;
  for (auto* item : items)
    for (auto& p : item->points) {
      p.vector = std::move((*vectors)[coming.size()]);
      coming.push_back(&p);
    }
  auto reader = co_await open_or_create(c, std::move(name), std::move(coming));
  if (!reader) co_return reader.error();
  co_return result<void>{};
}

/// A text with a given id may replace chunks of an earlier one; a fresh id can't.
operation write_of(text_item& item) {
  if (!item.given_id) return upsert_points_op{std::move(item.points)};
  return replace_text_op{item.id, std::move(item.points)};
}

void write_ids(json_writer& w, const std::vector<std::string>& ids) {
  w.key("vector_ids").begin_array();
  for (const auto& id : ids) w.value(id);
  w.end_array();
}
std::vector<std::string> ids_of(const text_item& item) {
  std::vector<std::string> ids;
  for (const auto& p : item.points) ids.push_back(p.id.str());
  return ids;
}

}  // namespace

answer insert_text(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  auto room = limits::log_entry_bytes_max;
  auto reading = c.db.take_in(c.scope, [&] { return read_item(c, body->root(), {}, 0, room); });
  auto item = co_await std::move(reading);
  if (!item) co_return item.error();
  const std::vector<text_item*> one(1, &*item);
  if (auto done = co_await embed_and_open(c, *name, one); !done) co_return done.error();
  auto ids = ids_of(*item);
  auto wanted = command_of(c, write_of(*item));
  auto done = co_await insert_points(c, *name, std::move(wanted));
  if (!done) co_return done.error();
  if (auto failed = first_failure(*done)) co_return *failed;
  if (!done->ids.empty()) ids = done->ids;
  std::string out;
  json_writer w(out);
  w.begin_object().member("message", "Text inserted").member("vectors_created", ids.size());
  write_ids(w, ids);
  w.member("collection", *name).member("chunked", item->chunked).end_object();
  co_return json_response(std::move(out));
}

answer batch_insert_texts(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  const auto defaults = read_text_options(fields, {});
  const auto texts = fields.array({"texts"});
  if (fields.failed()) co_return fields.fault();
  if (auto fits = batch_fits(c, texts, "texts"); !fits) co_return fits.error();

  batch_answer answer{*name, "insert", "inserted", 0, 0, {}};
  std::vector<text_item> items;
  auto reading = c.db.take_in(c.scope, [&] {
    auto room = limits::log_entry_bytes_max;
    for (const auto element : texts.as_array()) {
      batch_item row{.index = answer.items.size(), .client_id = true};
      if (auto item = read_item(c, json_value(element), defaults, row.index, room)) {
        row.id = item->id;
        items.push_back(std::move(*item));
      } else {
        set_error(row, item.error());
      }
      answer.items.push_back(std::move(row));
    }
    return result<void>();
  });
  if (const auto read = co_await std::move(reading); !read) co_return read.error();
  const auto atomic = read_atomic(body->root());
  if (!atomic) co_return atomic.error();
  if (*atomic)
    if (const auto whole = co_await check_atomic(c, answer); !whole) co_return whole.error();
  if (!items.empty()) {
    std::vector<text_item*> all;
    for (auto& item : items) all.push_back(&item);
    if (auto done = co_await embed_and_open(c, *name, all); !done) co_return done.error();
    auto command = command_of(c);
    std::vector<std::vector<std::string>> ids;
    for (auto& item : items) {
      ids.push_back(ids_of(item));
      command->ops.push_back(write_of(item));
    }
    auto done = co_await insert_points(c, *name, std::move(command));
    if (!done) co_return done.error();
    std::size_t at = 0, first_id = 0;
    for (std::size_t i = 0; i < items.size(); ++i) {
      auto& row = answer.items[items[i].index];
      for (std::size_t k = 0; k < ids[i].size() && at < done->items.size(); ++k, ++at)
        if (done->items[at].code != ec::ok) set_error(row, failure(done->items[at].code));
      // A retried request is answered with the ids of its first try.
      for (auto& id : ids[i])
        if (first_id < done->ids.size()) id = done->ids[first_id++];
      if (row.code != ec::ok) continue;
      json_writer w(row.extra);
      write_ids(w, ids[i]);
      w.member("vectors_created", ids[i].size()).member("chunked", items[i].chunked);
      answer.done += ids[i].size();
    }
  }
  answer.duration_ms = watch.ms();
  co_return json_response(write_batch(answer));
}

namespace {

/// A batch of vectors as its body has it: each a point, or why it is none.
struct vector_batch {
  std::string collection;
  std::vector<result<point>> points;
  bool atomic = false;
};

/// `named`: the body says which collection; else the path.
result<vector_batch> read_vector_batch(handler_context& c, bool named) {
  const auto body = body_json::parse(c);
  if (!body) return body.error();
  auto name = named ? collection_of(c, body->root()) : result<std::string>(c.scope.path_value(0));
  if (!name) return name.error();
  decoder fields(body->root());
  const auto vectors = fields.array({"vectors", "points"});
  if (fields.failed()) return fields.fault();
  if (auto fits = batch_fits(c, vectors, "vectors"); !fits) return fits.error();
  const auto atomic = read_atomic(body->root());
  if (!atomic) return atomic.error();
  vector_batch batch{std::move(*name), {}, *atomic};
  for (const auto element : vectors.as_array()) {
    auto p = read_point(json_value(element), c.config.limits.payload_bytes_max);
    if (p && json_value(element)["id"].missing()) p->id = point_id::trusted(fresh_id(c, batch.points.size()), false);
    batch.points.push_back(std::move(p));
  }
  return batch;
}

answer insert_vector_batch(handler_context& c, bool named) {
  const stopwatch watch;
  auto reading = c.db.take_in(c.scope, [&c, named] { return read_vector_batch(c, named); });
  auto batch = co_await std::move(reading);
  if (!batch) co_return batch.error();
  const auto& name = batch->collection;
  batch_answer answer{name, "insert", "inserted", 0, 0, {}};
  upsert_points_op op;
  std::vector<std::size_t> rows;
  std::vector<const point*> coming;
  for (const auto& p : batch->points)
    if (p) coming.push_back(&*p);
  // With nothing to write, the collection has to exist all the same.
  auto opening = coming.empty() ? c.db.open(c.scope, name, false) : open_or_create(c, name, std::move(coming));
  const auto reader = co_await std::move(opening);
  if (!reader) co_return reader.error();
  for (auto& p : batch->points) {
    batch_item row{.index = answer.items.size()};
    if (p)
      if (auto fine = check_vector((*reader)->record().config, p->vector); !fine) p = fine.error();
    if (!p) {
      set_error(row, p.error());
    } else {
      row.id = p->id.str();
      rows.push_back(row.index);
      op.points.push_back(std::move(*p));
    }
    answer.items.push_back(std::move(row));
  }
  if (batch->atomic)
    if (const auto whole = co_await check_atomic(c, answer); !whole) co_return whole.error();
  if (!op.points.empty()) {
    auto wanted = command_of(c, std::move(op));
    auto done = co_await insert_points(c, name, std::move(wanted));
    if (!done) co_return done.error();
    for (std::size_t i = 0; i < done->items.size() && i < rows.size(); ++i) {
      auto& row = answer.items[rows[i]];
      if (i < done->ids.size()) row.id = done->ids[i];
      if (done->items[i].code != ec::ok)
        set_error(row, failure(done->items[i].code));
      else
        ++answer.done;
    }
  }
  answer.duration_ms = watch.ms();
  co_return json_response(write_batch(answer));
}

}  // namespace

answer insert_vectors(handler_context& c) { return insert_vector_batch(c, true); }

answer insert_vectors_into(handler_context& c) { return insert_vector_batch(c, false); }

answer upsert_points(handler_context& c) {
  const stopwatch watch;
  auto reading = c.db.take_in(c.scope, [&c]() -> result<std::vector<point>> {
    const auto body = body_json::parse(c);
    if (!body) return body.error();
    if (points_in(body->root()) > c.config.limits.batch_items_max) return failure::validation("points", "holds more than limits.max_batch items");
    return read_upsert(body->root(), c.config.limits.payload_bytes_max, [&c](std::size_t n) { return fresh_id(c, n); });
  });
  auto points = co_await std::move(reading);
  if (!points) co_return points.error();
  const auto& name = c.scope.path_value(0);
  std::vector<const point*> coming;
  for (const auto& p : *points) coming.push_back(&p);
  const bool must_exist = points->empty() || c.http().parameter("create") == "false";
  auto opening = must_exist ? c.db.open(c.scope, name, false) : open_or_create(c, name, std::move(coming));
  auto reader = co_await std::move(opening);
  if (!reader) co_return reader.error();
  for (const auto& p : *points)
    if (auto fine = check_vector((*reader)->record().config, p.vector); !fine) co_return fine.error();
  write_outcome done;
  if (!points->empty()) {
    auto wanted = command_of(c, upsert_points_op{std::move(*points)});
    auto written = co_await insert_points(c, name, std::move(wanted));
    if (!written) co_return written.error();
    if (auto failed = first_failure(*written)) co_return *failed;
    done = std::move(*written);
  }
  const auto id = operation_id(c);
  std::string out;
  json_writer w(out);
  w.begin_object().member("status", "acknowledged").member("operation_id", id);
  w.member("inserted", done.inserted).member("updated", done.updated).member("collection", name);
  w.key("result").begin_object().member("status", "completed").member("operation_id", id).end_object();
  w.member("time", watch.seconds()).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
