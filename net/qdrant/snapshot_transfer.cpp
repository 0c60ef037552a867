// Downloads and uploads snapshots as files.
#include <algorithm>
#include <cctype>

#include "actors/backup/snapshot_files.hpp"
#include "actors/operations/archived_snapshots.hpp"
#include "actors/operations/collections.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/qdrant/form_data.hpp"
#include "net/qdrant/snapshot_checksums.hpp"
#include "net/qdrant/snapshots.hpp"
#include "net/rest/open_stream.hpp"
#include "net/rest/route_caller.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::qdrant {
namespace {

failure snapshot_files_off() { return failure(ec::backup_disabled, "No snapshot files: `backup.enabled` is off"); }

/// Streams `head` and all pieces but the last, which it returns.
reply<std::string> stream_snapshot(rest::handler_context& c, snapshot_download& file, http_response head) {
  constexpr std::int64_t check_key_us = 1'000'000;
  const auto stream = rest::open_stream::begin(c, std::move(head), std::nullopt, {});
  if (!stream) co_return stream.error();
  for (auto checked_us = system_clock().steady_us(); !c.http().head;) {
    if (const bool taken = co_await (*stream)->taken(); !taken)
      co_return failure(ec::request_timeout, "The client closed the connection");
    // A slow download may outlast its key.
    if (system_clock().steady_us() - checked_us > check_key_us) {
      const auto who = co_await c.routes.who_now(c);
      if (!who && info(who.error().code).http_status < 500) co_return who.error();
      checked_us = system_clock().steady_us();
    }
    auto piece = co_await file.next_piece();
    if (!piece || file.finished()) co_return piece;
    (*stream)->send(*piece);
  }
  co_return std::string();
}

/// Takes the body from the request, together with the memory that is reserved for it.
result<snapshot_upload> take_upload(rest::handler_context& c) {
  auto& http = c.http();
  if (auto taken = take_snapshot_options(c); !taken) return taken.error();
  if (auto known = check_snapshot_priority(http.parameter("priority")); !known) return known.error();
  const auto given = http.parameter("checksum");
  auto checksum = given ? read_checksum(*given) : result<std::string>();
  if (!checksum) return checksum.error();
  if (!c.scope.request_key().empty()) c.scope.fingerprint();  // it covers the body
  const auto held = std::make_shared<const std::pair<std::shared_ptr<request_memory>, std::string>>(
      http.memory, std::exchange(http.body, {}));
  const auto file = only_form_part(http.header("Content-Type").value_or(""), held->second, "snapshot");
  if (!file) return file.error();
  return snapshot_upload{*file, held, std::move(*checksum), {}, {}, {}};
}

/// Only the path and the caller's key decide where a file lands.
reply<void> find_upload_target(snapshot_file_context& c, snapshot_upload& upload) {
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) {
    if (reader.error().code != ec::collection_not_found) co_return reader.error();
    const auto name = collection_name::parse(c.scope.bare_name(c.scope.path_value(0)));
    if (!name) co_return name.error();
    upload.name = name->str();
    co_return c.scope.may_use(upload.name);
  }
  upload.replaced = (*reader)->record();
  upload.name = upload.replaced->config.name;
  if (const auto watched = co_await c.files->watch_target(c.scope.who(), upload); !watched) co_return watched;
  auto stored = co_await ops::list_snapshots(c, **reader);
  if (!stored) co_return stored.error();
  upload.stored = std::move(*stored);
  co_return result<void>();
}

reply<std::unique_ptr<snapshot_download>> open_snapshot_file(snapshot_file_context& c) {
  const auto archived = co_await ops::find_archived_snapshot(c, c.scope.path_value(0), c.scope.path_value(1));
  if (!archived) co_return archived.error();
  if (*archived) co_return c.db.archive()->download(**archived);
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  const auto stored = co_await ops::list_snapshots(c, **reader);
  if (!stored) co_return stored.error();
  const auto snapshot = std::ranges::find(*stored, c.scope.path_value(1), &snapshot_record::id);
  if (snapshot == stored->end()) co_return failure(ec::snapshot_not_found);
  const auto& record = (*reader)->record();
  if (record.task && record.task->kind == task_kind::snapshot && record.task->snapshot == snapshot->id)
    co_return failure(ec::not_ready, "The snapshot is still being made; retry");
  co_return c.checksums->observe(c.files->download(c.scope.who(), record, *snapshot), record, *snapshot);
}

failure upload_failure(const std::string& name, const failure& why) {
  if (why.code != ec::precondition_failed) return why;
  return failure(ec::conflict, "Collection '" + name + "' was written to during the upload, and is not replaced; " +
                                   "stop its writers and retry, or upload under another name");
}

}  // namespace

result<std::string> read_checksum(std::string_view given) {
  constexpr std::size_t sha256_digits = 64;
  if (given.size() != sha256_digits || given.find_first_not_of("0123456789abcdefABCDEF") != std::string_view::npos)
    return unprocessable("checksum", "must be the file's SHA-256, as 64 hex digits");
  std::string checksum(given);
  std::ranges::transform(checksum, checksum.begin(), [](unsigned char digit) { return std::tolower(digit); });
  return checksum;
}

answer download_snapshot(snapshot_file_context& c) {
  if (c.files == nullptr) co_return snapshot_files_off();
  const auto opened = co_await open_snapshot_file(c);
  if (!opened) co_return opened.error();
  const auto& file = *opened;
  auto piece = co_await file->next_piece();
  if (!piece) co_return piece.error();
  auto response = rest::text_response(std::move(*piece), 200, "application/octet-stream");
  response.headers.push_back(
      {"Content-Disposition", "attachment; filename=\"" + c.scope.path_value(1) + ".snapshot\""});
  if (file->finished()) co_return response;
  piece = co_await stream_snapshot(c, *file, std::move(response));
  if (!piece) co_return piece.error();
  http_response last;
  last.body = std::move(*piece);
  co_return last;
}

answer upload_snapshot(snapshot_file_context& c) {
  constexpr int answer_ms = 100;
  if (c.files == nullptr) co_return snapshot_files_off();
  auto taking = c.db.take_in(c.scope, [&c] { return take_upload(c); });
  auto upload = co_await std::move(taking);
  if (!upload) co_return upload.error();
  if (const auto found = co_await find_upload_target(c, *upload); !found) co_return found.error();
  const auto name = upload->name;
  const auto unchanged = upload->unchanged;
  const auto expiry_paused = upload->expiry_paused;
  auto uploading = c.files->upload(c.scope.who(), std::move(*upload), c.scope.deadline_ms() - answer_ms);
  const auto stored = co_await std::move(uploading);
  if (!stored) co_return upload_failure(name, stored.error());
  if (!stored->empty())
    if (const auto restored = co_await ops::restore_snapshot(c, name, *stored, &unchanged); !restored)
      co_return upload_failure(name, restored.error());
  c.scope.saw_collection(name);
  co_return snapshot_work_done(c.http(), "true");
}

}  // namespace waggle::qdrant
