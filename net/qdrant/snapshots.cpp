// Snapshots, as the native routes make them and bring them back.
#include "net/qdrant/snapshots.hpp"

#include "actors/operations/archived_snapshots.hpp"
#include "actors/operations/collections.hpp"
#include "base/clock.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/rest/operation_call.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::qdrant {
namespace {

/// Counts as the native route at `path`.
rest::operation_call snapshot_call(rest::handler_context& c, std::string_view method, std::string_view path, const std::string& id = {}) {
  return {"qdrant", method, path, {c.scope.path_value(0), id}};
}

reply<std::vector<snapshot_record>> snapshots_of(rest::handler_context& c) {
  auto all = co_await ops::all_snapshots(c, c.scope.path_value(0));
  if (!all) co_return all.error();
  co_return std::move(all->snapshots);
}

void write_snapshot(json_writer& w, const snapshot_record& snapshot, const std::string& checksum) {
  w.begin_object().member("name", snapshot.id).member("creation_time", format_rfc3339(snapshot.created_ms));
  w.member("size", snapshot.bytes).key("checksum");
  if (checksum.empty())
    w.null();
  else
    w.value(checksum);
  w.end_object();
}

/// Of snapshots that one request reads only to show their checksums.
constexpr std::uint64_t hashed_bytes_max = 256U << 20;

reply<void> verify_checksum(snapshot_file_context& c, const std::string& id, const std::string& given) {
  const auto expected = read_checksum(given);
  if (!expected) co_return expected.error();
  auto stored = co_await snapshots_of(c);
  if (!stored) co_return stored.error();
  std::erase_if(*stored, [&id](const snapshot_record& one) { return one.id != id; });
  if (stored->empty()) co_return failure(ec::snapshot_not_found);
  const auto actual = co_await checksums_of(c, *stored, stored->front().bytes);
  if (actual.front() == *expected) co_return result<void>();
  if (actual.front().empty()) co_return failure::validation("checksum", "cannot be verified, because the snapshot's file could not be read in time; remove it");
  co_return failure::validation("checksum", "Snapshot checksum mismatch: expected " + *expected + ", got " + actual.front());
}

}  // namespace

result<void> take_snapshot_options(rest::handler_context& c, const json_value& body) {
  return take_options(c, request_kind::recovery, body);
}

result<void> check_snapshot_priority(std::optional<std::string_view> priority) {
  if (!priority || priority == "snapshot" || priority == "no_sync") return {};
  if (priority != "replica") return failure::validation("priority", "must be snapshot or no_sync");
  return unsupported("priority", "`replica` is not supported: a snapshot replaces the data of every replica; use `snapshot`");
}

http_response snapshot_work_done(const http_request& request, std::string_view result) {
  if (request.parameter("wait") != "false") return enveloped(request, result);
  const auto seconds = static_cast<double>(system_clock().steady_us() - request.arrived_steady_us) / 1e6;
  std::string out;
  json_writer(out).begin_object().member_raw("result", result).member("status", "accepted").member("time", seconds).end_object();
  return rest::json_response(std::move(out), 202);
}

answer list_snapshots(snapshot_file_context& c) {
  const auto call = snapshot_call(c, "GET", "/collections/{name}/snapshots");
  const rest::typed_body<std::vector<snapshot_record>> operation = snapshots_of;
  const auto native = co_await rest::run_operation(c, call, operation);
  if (!native) co_return native.error();
  const auto checksums = co_await checksums_of(c, *native, hashed_bytes_max);
  std::string out;
  json_writer w(out);
  w.begin_array();
  for (std::size_t i = 0; i < native->size(); ++i) write_snapshot(w, (*native)[i], checksums[i]);
  w.end_array();
  co_return enveloped(c.http(), out);
}

answer create_snapshot(snapshot_file_context& c) {
  if (auto taken = take_snapshot_options(c); !taken) co_return taken.error();
  const auto call = snapshot_call(c, "POST", "/collections/{name}/snapshot");
  const rest::typed_body<snapshot_record> operation = [&call](rest::handler_context& admitted) {
    return ops::create_snapshot(admitted, call.names[0]);
  };
  const auto native = co_await rest::run_operation(c, call, operation);
  if (!native) co_return native.error();
  const std::span made(&*native, 1);
  const auto checksums = co_await checksums_of(c, made, hashed_bytes_max);
  std::string out;
  json_writer w(out);
  write_snapshot(w, *native, checksums.front());
  co_return snapshot_work_done(c.http(), out);
}

answer delete_snapshot(handler_context& c) {
  if (auto taken = take_snapshot_options(c); !taken) co_return taken.error();
  const auto call = snapshot_call(c, "DELETE", "/collections/{name}/snapshots/{id}", c.scope.path_value(1));
  const rest::operation_body operation = [&call](rest::handler_context& admitted) {
    return ops::delete_snapshot(admitted, call.names[0], call.names[1]);
  };
  const auto native = co_await rest::run_operation(c, call, operation);
  if (!native) co_return native.error();
  co_return snapshot_work_done(c.http(), "true");
}

answer recover_snapshot(snapshot_file_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_snapshot_options(c, body->root()); !taken) co_return taken.error();
  rest::decoder fields(body->root());
  auto location = fields.text({"location"});
  if (location.find_first_of("/\\:") != location.npos) fields.refuse("location", "must be the name of a snapshot of this collection");
  const auto checksum = fields.optional_text({"checksum"});
  if (const auto known = check_snapshot_priority(fields.optional_text({"priority"})); !known) fields.refuse(known.error());
  if (fields.failed()) co_return fields.fault();
  if (checksum)
    if (const auto same = co_await verify_checksum(c, location, *checksum); !same) co_return same.error();
  const auto call = snapshot_call(c, "POST", "/collections/{name}/snapshots/{id}/restore", location);
  const rest::typed_body<write_outcome> operation = [&call](rest::handler_context& admitted) {
    return ops::restore_snapshot(admitted, call.names[0], call.names[1]);
  };
  const auto native = co_await rest::run_operation(c, call, operation);
  if (!native) co_return native.error();
  co_return snapshot_work_done(c.http(), "true");
}

}  // namespace waggle::qdrant
