// Copying and moving points, and their expiry (contract rest.md §5).
#include "actors/operations/collections.hpp"
#include "actors/operations/transfer.hpp"
#include "actors/operations/write.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/limits.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/item_report.hpp"
#include "net/rest/shapes.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/json/point_request.hpp"
#include "storage/json/vector_request.hpp"

namespace waggle::rest {
namespace {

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
  co_return item_report(c, std::move(out));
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
  decoder fields(body->root());
  if (const auto given = body->root()["expires_at"]; given.missing() && !given.is_null())
    fields.refuse("expires_at", "is required; null clears the expiry");
  const auto expires_ms = static_cast<std::uint64_t>(read_expiry(fields));
  if (fields.failed()) co_return fields.fault();
  ops::write_request request;
  request.target.ids.push_back(id->str());
  request.change = ops::expiry_change{expires_ms};
  const auto done = co_await ops::run_write(c, c.scope.path_value(0), request);
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("id", id->str()).member("collection", c.scope.path_value(0));
  write_end(w, "expires_at", expires_ms);
  w.member("status", "updated").end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
