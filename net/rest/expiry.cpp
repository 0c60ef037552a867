// When points end: by the age that their collection allows, or each at a time of its own (contract rest.md §3, §5).
#include "actors/operations/chunked_texts.hpp"
#include "net/rest/handlers.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/json/point_request.hpp"

namespace waggle::rest {
namespace {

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

answer set_collection_ttl(handler_context& c) {
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto seconds = read_end(body->root(), "ttl_secs", ttl_seconds_max);
  if (!seconds) co_return seconds.error();
  if (auto known = all_know_newest_operations(c); !known) co_return known.error();
  auto wanted = command_of(c, set_ttl_op{*seconds});
  const auto done = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(wanted));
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
  if (auto known = all_know_newest_operations(c); !known) co_return known.error();
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  auto lookup = c.db.read_disk(c.scope, [&] { return expand_texts(**reader, std::span(&id->str(), 1)); });
  const auto stored = co_await std::move(lookup);
  if (!stored) co_return stored.error();
  auto wanted = command_of(c);
  for (const auto& one : *stored) wanted->ops.emplace_back(set_expiry_op{one, *expires_ms});
  const auto done = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(wanted));
  if (!done) co_return done.error();
  if (const auto refused = first_failure(*done); refused && refused->code == ec::vector_not_found)
    co_return failure(ec::vector_not_found, "Vector '" + id->str() + "' not found");
  std::string out;
  json_writer w(out);
  w.begin_object().member("id", id->str()).member("collection", c.scope.path_value(0));
  write_end(w, "expires_at", *expires_ms);
  w.member("status", "updated").end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
