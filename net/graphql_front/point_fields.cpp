// The root fields that read and write points.
#include <array>

#include "actors/operations/point_reads.hpp"
#include "actors/operations/write.hpp"
#include "net/graphql_front/root_fields.hpp"
#include "net/rest/point_pages.hpp"
#include "net/rest/write_forms.hpp"
#include "storage/json/point_request.hpp"

namespace waggle::rest {
namespace {

constexpr auto point_names =
    std::to_array<input_name>({{"id"}, {"data", "vector"}, {"namedVectors", "named_vectors"}, {"payload"}});
constexpr auto payload_names = std::to_array<input_name>({{"payload"}});

/// `schema`: null leaves the vectors out.
graphql::output point_value(point data, const vector_schema* schema) {
  graphql::output value;
  value.set("id", data.id.str()).set("dimension", data.vector.size());
  if (schema != nullptr) value.set("namedVectors", named_vectors_value(point_vectors(data), *schema));
  value.set("data", schema != nullptr ? std::move(data.vector) : std::vector<float>());
  value.set("payload", payload_value(std::move(data.payload)));
  return value;
}

field_reply vector_field(field_run run) {
  const auto id = point_id::parse(run.c.scope.path_value(1));
  if (!id) co_return id.error();
  auto found = co_await ops::get_point(run.c, run.collection(), id->str());
  if (!found) co_return found.error();
  co_return point_value(std::move(found->record.data), &found->collection->record().config.vectors);
}

result<page_request> read_page_input(const field_run& run) {
  const auto& in = run.input();
  page_request request;
  if (const auto* limit = given_input(in, "limit")) request.limit = std::stoull(limit->json);
  if (const auto* cursor = given_input(in, "cursor")) request.cursor = input_text(*cursor);
  if (const auto* vectors = given_input(in, "includeVectors")) request.with_vectors = vectors->json == "true";
  // Only a client that reads the cursor can tell that a page has ended early.
  request.may_end_early = in.member("cursor") != nullptr && selects(run.field, "nextCursor");
  if (const auto* filter = given_input(in, "filter"))
    if (const auto read = request.read_filter(filter->json); !read) return read.error();
  return request;
}

result<graphql::output> page_value(const field_run& run, listed_page& page, bool with_vectors) {
  std::size_t bytes = 0;
  for (const auto& one : page.points)
    bytes += one.data.payload.size() + sizeof(float) * one.data.vector.size() + point_vectors(one.data).named_bytes();
  if (const auto room = run.c.scope.reserve_answer(run.answer_bytes + 2 * bytes); !room) return room.error();
  const auto* schema = with_vectors ? &page.collection->record().config.vectors : nullptr;
  graphql::output::list items;
  for (auto& one : page.points) items.push_back(point_value(std::move(one.data), schema));
  const auto cursor = page.cursor();
  graphql::output value;
  value.set("items", std::move(items)).set("totalCount", page.total).set("hasNextPage", !cursor.empty());
  if (!cursor.empty()) value.set("nextCursor", cursor);
  return value;
}

field_reply vectors_field(field_run run) {
  const auto request = read_page_input(run);
  if (!request) co_return request.error();
  auto page = co_await read_page(run.c, run.collection(), *request);
  if (!page) co_return page.error();
  co_return page_value(run, *page, request->with_vectors);
}

std::span<const graphql::input> point_inputs(const graphql::input& in) {
  if (const auto* many = in.member("vectors")) return many->items;
  return {&in, 1};
}

result<void> identify_upsert(const graphql::input& arguments, operation_call& call) {
  call.identity = [&arguments] {
    std::string text;
    json_writer w(text);
    w.begin_object().key("points").begin_array();
    for (const auto& one : point_inputs(*arguments.member("input"))) {
      write_identity(w.begin_object(), one, point_names);
      w.end_object();
    }
    w.end_array().end_object();
    return text;
  };
  return {};
}

result<std::vector<point>> read_point_inputs(const field_run& run) {
  const auto inputs = point_inputs(run.input());
  const auto& limits = run.c.config.limits;
  if (inputs.size() > limits.batch_items_max)
    return failure::validation("points", "holds more than limits.max_batch items");
  input_binder binder;
  std::vector<point> points;
  for (const auto& one : inputs) {
    const auto members = binder.bind(one, point_names);
    if (!members) return members.error();
    auto read = read_point(*members, limits.payload_bytes_max);
    if (!read) return about_point(read.error(), points.size(), inputs.size());
    points.push_back(std::move(*read));
  }
  return points;
}

/// The point as it was sent, with 32-bit numbers.
graphql::output upserted_value(const point& data, const graphql::input& in) {
  const auto* payload = given_input(in, "payload");
  graphql::output value;
  value.set("id", data.id.str()).set("dimension", data.vector.size()).set("data", data.vector);
  value.set("payload", payload_value(payload != nullptr ? payload->json : ""));
  if (const auto* named = given_input(in, "namedVectors"))
    value.set("namedVectors", graphql::output::json{named->json});
  return value;
}

field_reply upsert_field(field_run run) {
  auto reading = run.c.db.take_in(run.c.scope, [&run] { return read_point_inputs(run); });
  auto points = co_await std::move(reading);
  if (!points) co_return points.error();
  graphql::output single;
  if (run.input().member("vectors") == nullptr) single = upserted_value(points->front(), run.input());
  ops::write_request request;
  request.change = ops::upsert_of(std::move(*points));
  const auto done = co_await ops::run_write(run.c, run.collection(), request);
  if (!done) co_return done.error();
  if (!single.missing()) co_return single;
  co_return mutation_result(done->inserted + done->updated);
}

field_reply delete_vector_field(field_run run) {
  const auto id = point_id::parse(run.c.scope.path_value(1));
  if (!id) co_return id.error();
  auto request = deletion_of(id->str());
  if (const auto done = co_await ops::run_write(run.c, run.collection(), request); !done) co_return done.error();
  co_return mutation_result(1, "Vector '" + id->str() + "' deleted");
}

result<void> identify_payload(const graphql::input& arguments, operation_call& call) {
  call.identity = [&arguments] {
    std::string text;
    json_writer w(text);
    write_identity(w.begin_object(), arguments, payload_names);
    w.end_object();
    return text;
  };
  return {};
}

result<ops::write_request> read_payload_update(const field_run& run) {
  input_binder binder;
  const auto members = binder.bind(run.field.arguments, payload_names);
  if (!members) return members.error();
  const auto id = point_id::parse(run.c.scope.path_value(1));
  if (!id) return id.error();
  return update_of(id->str(), *members, run.c.config.limits.payload_bytes_max);
}

field_reply update_payload_field(field_run run) {
  auto reading = run.c.db.take_in(run.c.scope, [&run] { return read_payload_update(run); });
  auto request = co_await std::move(reading);
  if (!request) co_return request.error();
  if (const auto done = co_await ops::run_write(run.c, run.collection(), *request); !done) co_return done.error();
  co_return co_await vector_field(run);
}

constexpr auto point_roots = std::to_array<root_field>({
    {"vector", "GET", "/collections/{name}/vectors/{id}", vector_field},
    {"vectors", "GET", "/collections/{name}/vectors", vectors_field, check_page_limit},
    {"upsertVector", "POST", "/collections/{name}/points", upsert_field, identify_upsert},
    {"upsertVectors", "POST", "/collections/{name}/points", upsert_field, identify_upsert},
    {"deleteVector", "DELETE", "/collections/{name}/vectors/{id}", delete_vector_field},
    {"updatePayload", "PUT", "/collections/{name}/vectors/{id}", update_payload_field, identify_payload},
});

}  // namespace

std::span<const root_field> point_fields() { return point_roots; }

}  // namespace waggle::rest
