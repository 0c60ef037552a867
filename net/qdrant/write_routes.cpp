// The routes that write points, alone or in a batch.
#include "net/qdrant/point_writes.hpp"
#include "net/qdrant/write_decoder.hpp"

namespace waggle::qdrant {
namespace {

answer write_route(handler_context& c, request_kind kind) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto root = body->root();
  auto request = begin_write(kind, root, c.config.limits.payload_bytes_max);
  if (!request) co_return request.error();
  if (auto taken = take_options(c, kind, root); !taken) co_return taken.error();
  const auto in = co_await open_for_write(c, kind, selects_by_filter(kind, root));
  if (!in) co_return in.error();
  auto reading = c.db.take_in(c.scope, [&] { return finish_write(kind, root, schema_for_writes(c, *in), *request); });
  if (const auto read = co_await std::move(reading); !read) co_return read.error();
  const auto timeout_s = timeout_of(c.http(), root).value();
  const auto done = co_await write_one(c, *in, *request, timeout_s);
  if (!done) co_return done.error();
  co_return written(c, root, *done);
}

struct decoded_batch {
  std::vector<batched_write> writes;
  std::vector<json_value> bodies;
};

result<decoded_batch> read_operations(const json_value& list, const write_schema& schema) {
  const http_request without_parameters;
  decoded_batch batch;
  batch.writes.reserve(list.size());
  for (const auto element : list.as_array()) {
    auto one = read_operation(json_value(element), schema);
    if (!one) return one.error();
    const auto timeout_s = timeout_of(without_parameters, one->body);
    if (!timeout_s) return timeout_s.error();
    batch.writes.push_back({std::move(one->request), [body = one->body] { return body.to_text(); }, *timeout_s});
    batch.bodies.push_back(one->body);
  }
  return batch;
}

}  // namespace

answer upsert(handler_context& c) { return write_route(c, request_kind::upsert); }
answer delete_points(handler_context& c) { return write_route(c, request_kind::delete_points); }
answer update_vectors(handler_context& c) { return write_route(c, request_kind::update_vectors); }
answer delete_vectors(handler_context& c) { return write_route(c, request_kind::delete_vectors); }
answer set_payload(handler_context& c) { return write_route(c, request_kind::set_payload); }
answer overwrite_payload(handler_context& c) { return write_route(c, request_kind::overwrite_payload); }
answer delete_payload(handler_context& c) { return write_route(c, request_kind::delete_payload); }
answer clear_payload(handler_context& c) { return write_route(c, request_kind::clear_payload); }

answer update_batch(handler_context& c) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::write, body->root()); !taken) co_return taken.error();
  rest::decoder fields(body->root());
  const auto list = fields.array({"operations"});
  if (fields.failed()) co_return fields.fault();
  if (list.size() > c.config.limits.batch_items_max)
    co_return failure::validation("operations", "holds more than limits.max_batch operations");
  const auto in = co_await open_for_write(c, request_kind::write, false);
  if (!in) co_return in.error();
  // A decoded operation can be far larger than its text.
  const auto decoded_bytes = 2 * list.size() * sizeof(batched_write);
  if (const auto room = co_await c.scope.reserve_input(decoded_bytes); !room) co_return room.error();
  auto reading = c.db.take_in(c.scope, [&] { return read_operations(list, schema_for_writes(c, *in)); });
  auto batch = co_await std::move(reading);
  if (!batch) co_return batch.error();
  const auto timeout_s = timeout_of(c.http(), body->root()).value();
  const auto done = co_await write_all(c, *in, batch->writes, timeout_s);
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_array();
  for (std::size_t i = 0; i < done->size(); ++i) w.raw(write_result(c, batch->bodies[i], (*done)[i]));
  w.end_array();
  co_return enveloped(c.http(), out);
}

}  // namespace waggle::qdrant
