// Inserting texts and vectors (contract rest.md §3 points, §4).
#include "actors/operations/points.hpp"
#include "actors/operations/write_support.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/shapes.hpp"
#include "net/rest/text_request.hpp"
#include "storage/json/point_request.hpp"

namespace waggle::rest {
namespace {

/// A model ignores what is beyond its input limit, so its provider may ask for smaller chunks. A failure shows later, in the write.
boost::asio::awaitable<ops::text_options> default_text_options(handler_context& c, const std::string& collection) {
  ops::text_options options;
  const auto& providers = c.db.providers();
  const auto sets_size = [&providers](const embedder::listed& one) { return providers.chunk_size(one.name) != 0; };
  if (std::ranges::none_of(providers.list(0), sets_size)) co_return options;
  const auto config = co_await ops::embedding_config(c, collection);
  if (const auto size = config ? providers.chunk_size(config->embedding_provider) : 0; size != 0) {
    options.chunk_overlap = size * options.chunk_overlap / options.chunk_size;
    options.chunk_size = size;
  }
  co_return options;
}

/// Each chunk repeats its text's metadata, so memory is reserved before they are cut.
ops::reply<void> prepare_texts(handler_context& c, std::vector<result<ops::text_item>>& items) {
  auto room = limits::log_entry_bytes_max;
  std::size_t bytes = 0;
  for (const auto& item : items)
    if (item) bytes += ops::estimated_chunk_bytes(*item);
  const auto needed = 3 * std::min(bytes, room);  // short chunks and spare capacity add to the estimate
  if (const auto reserved = co_await c.scope.reserve_input(needed); !reserved) co_return reserved.error();
  auto cutting = c.db.take_in(c.scope, [&]() -> result<void> {
    for (std::size_t n = 0; n < items.size(); ++n) items[n] = ops::prepare_text(c, std::move(items[n]), n, room);
    return {};
  });
  co_return co_await std::move(cutting);
}

}  // namespace

answer insert_text(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  const auto defaults = co_await default_text_options(c, *name);
  auto reading = c.db.take_in(c.scope, [&] { return read_text(body->root(), defaults, c.config.limits.payload_bytes_max); });
  auto uncut = co_await std::move(reading);
  std::vector<result<ops::text_item>> items;
  items.push_back(std::move(uncut));
  if (const auto prepared = co_await prepare_texts(c, items); !prepared) co_return prepared.error();
  auto& item = items.front();
  if (!item) co_return item.error();
  const auto ids = co_await ops::insert_text(c, *name, *item);
  if (!ids) co_return ids.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("message", "Text inserted").member("vectors_created", ids->size()).member("vector_ids", *ids);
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
  const auto of_collection = co_await default_text_options(c, *name);
  const auto defaults = read_text_options(fields, of_collection);
  const auto texts = fields.array({"texts"});
  if (fields.failed()) co_return fields.fault();
  if (auto fits = batch_fits(c, texts, "texts"); !fits) co_return fits.error();
  std::vector<result<ops::text_item>> items;
  auto reading = c.db.take_in(c.scope, [&] {
    for (const auto element : texts.as_array())
      items.push_back(read_text(json_value(element), defaults, c.config.limits.payload_bytes_max));
    return read_atomic(body->root());
  });
  const auto atomic = co_await std::move(reading);
  if (!atomic) co_return atomic.error();
  if (const auto prepared = co_await prepare_texts(c, items); !prepared) co_return prepared.error();
  const auto done = co_await ops::insert_texts(c, *name, items, *atomic);
  if (!done) co_return done.error();
  co_return json_response(write_batch(c.scope, *done, *name, "insert", "inserted", watch.ms(), "client_id"));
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
    if (p && json_value(element)["id"].missing()) p->id = point_id::trusted(ops::fresh_id(c, batch.points.size()), false);
    batch.points.push_back(std::move(p));
  }
  return batch;
}

answer insert_vector_batch(handler_context& c, bool named) {
  const stopwatch watch;
  auto reading = c.db.take_in(c.scope, [&c, named] { return read_vector_batch(c, named); });
  auto batch = co_await std::move(reading);
  if (!batch) co_return batch.error();
  const auto done = co_await ops::insert_vectors(c, batch->collection, batch->points, batch->atomic);
  if (!done) co_return done.error();
  co_return json_response(write_batch(c.scope, *done, batch->collection, "insert", "inserted", watch.ms()));
}

}  // namespace

answer insert_vectors(handler_context& c) { return insert_vector_batch(c, true); }

answer insert_vectors_into(handler_context& c) { return insert_vector_batch(c, false); }

result<std::vector<point>> read_upserted_points(handler_context& c) {
  const auto body = body_json::parse(c);
  if (!body) return body.error();
  if (points_in(body->root()) > c.config.limits.batch_items_max) return failure::validation("points", "holds more than limits.max_batch items");
  return read_upsert(body->root(), c.config.limits.payload_bytes_max, [&c](std::size_t n) { return ops::fresh_id(c, n); });
}

answer upsert_points(handler_context& c) {
  const stopwatch watch;
  auto reading = c.db.take_in(c.scope, [&c] { return read_upserted_points(c); });
  auto points = co_await std::move(reading);
  if (!points) co_return points.error();
  const auto& name = c.scope.path_value(0);
  const bool create = c.http().parameter("create") != "false";
  const auto done = co_await ops::upsert(c, name, std::move(*points), create);
  if (!done) co_return done.error();
  const auto id = ops::operation_id(c);
  std::string out;
  json_writer w(out);
  w.begin_object().member("status", "acknowledged").member("operation_id", id);
  w.member("inserted", done->inserted).member("updated", done->updated).member("collection", name);
  w.key("result").begin_object().member("status", "completed").member("operation_id", id).end_object();
  w.member("time", watch.seconds()).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
