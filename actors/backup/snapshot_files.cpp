#include "actors/backup/snapshot_files.hpp"

#include <algorithm>

#include "actors/backup/abandoned_staging.hpp"
#include "actors/backup/backup_jobs.hpp"
#include "actors/client/refusal.hpp"
#include "actors/jobs/job_output.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/preconditions.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/backup/json_pieces.hpp"
#include "storage/backup/native_archive_reader.hpp"
#include "storage/backup/snapshot_file.hpp"
#include "storage/backup/tenant_view.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

class stored_snapshot_download final : public snapshot_download {
 public:
  stored_snapshot_download(backup_context& with, const tenant_context& who, collection_record of,
                           snapshot_record snapshot)
      : with_(with), tenant_(who.tenant()), writer_(who, std::move(of), std::move(snapshot)) {}

  backup_reply<std::string> next_piece() override {
    constexpr std::uint64_t small = 0;  // a piece waits for no other file
    auto read = [this] { return read_piece(); };
    co_return co_await with_.threads.run(tenant_, small, std::move(read), with_.stopping);
  }
  bool finished() const override { return writer_.finished(); }

 private:
  result<std::string> read_piece() {
    // A line keeps old versions on other nodes' disks, so a slow client must not hold one for long.
    constexpr std::int64_t line_us_max = 10'000'000;
    const auto& node = with_.node;
    if (!line_ || node.time.steady_us() - pinned_us_ > line_us_max) {
      auto line = line_to(node, writer_.collection());
      if (!line) return line.error();
      line_ = std::move(*line);
      pinned_us_ = node.time.steady_us();
    }
    const auto view = node.kv.snapshot(tenant_);
    if (!view) return failure(ec::tenant_unavailable);
    return writer_.next_piece(collection_store(node.kv, view.get(), writer_.collection(), line_));
  }

  backup_context& with_;
  const tenant_id tenant_;
  snapshot_file_writer writer_;
  std::shared_ptr<const shard_line> line_;  ///< null unless the collection is distributed
  std::int64_t pinned_us_ = 0;
};

result<void> check_is_native(std::string_view file) {
  if (native::is_native(file)) return {};
  constexpr std::size_t tar_magic_at = 257;
  if (file.size() > tar_magic_at && file.substr(tar_magic_at).starts_with("ustar"))
    return invalid_backup("format",
                          "The file is a tar archive, as Qdrant's own snapshots are. Waggle does not read those; "
                          "scroll the points from Qdrant and upsert them");
  return invalid_backup("format", "The file is not a Waggle snapshot; upload one that was downloaded from Waggle");
}

struct opened_file {
  std::string snapshot;  ///< the id that it claims to be made from
  std::unique_ptr<archive_reader> reader;
};

result<opened_file> open_upload(std::string_view bytes, archive_reader::bounds bounds) {
  auto read = [bytes](std::uint64_t offset, std::size_t length) -> result<std::string> {
    return std::string(bytes.substr(std::min<std::uint64_t>(offset, bytes.size()), length));
  };
  bounds.foreign = bounds.hash = true;
  bounds.graphs = false;  // made-up links can keep a build busy for hours
  auto file = native::file::open(read, bytes.size(), {bounds.payload_bytes_max, true, bounds.unpacked_bytes_max});
  if (!file) return file.error();
  if (file->sections().size() != 1)
    return invalid_backup("format", "The file is a backup of " + std::to_string(file->sections().size()) +
                                        " collections, not a snapshot of one; use POST /hub/backups/upload");
  auto id = file->id();
  std::vector<native::file> files;
  files.push_back(std::move(*file));
  auto reader = native_archive_reader::open(std::move(files), std::move(bounds));
  if (!reader) return reader.error();
  return opened_file{std::move(id), std::move(*reader)};
}

struct checked_file {
  std::string snapshot;
  archived_collection saved;
};

result<checked_file> check_upload(const snapshot_upload& given, const archive_reader::bounds& bounds,
                                  const work_watch& watch) {
  if (!given.checksum.empty())
    if (const auto actual = sha256_hex(given.file); actual != given.checksum)
      return invalid_backup("checksum", "Snapshot checksum mismatch: expected " + given.checksum + ", got " + actual);
  if (auto known = check_is_native(given.file); !known) return known.error();
  auto opened = open_upload(given.file, bounds);
  if (!opened) return opened.error();
  auto contents = contents_of(std::move(opened->reader), watch);
  if (!contents) return contents.error();
  auto& saved = contents->front();
  if (!saved.problem.empty())
    return invalid_backup("format", "The snapshot's collection can't be created here: " + saved.problem);
  return checked_file{std::move(opened->snapshot), std::move(saved)};
}

/// The id of the stored snapshot that has the file's points. The id in the file only says where to look.
result<std::string> find_stored(const node_services& node, const snapshot_upload& given, const checked_file& file,
                                const backup_work& mine) {
  const auto same = std::ranges::find(given.stored, file.snapshot, &snapshot_record::id);
  if (same != given.stored.end()) {
    const auto line = line_to(node, *given.replaced);
    if (!line) return line.error();
    snapshot_cursor points(mine.who, *given.replaced, *same);
    const collection_store store(node.kv, nullptr, *given.replaced, *line);
    const auto root = merkle_root_of(points, store, work_watch(mine.stop));
    if (!root) return root.error();
    if (auto holds = check_precondition(write_overlay(node.kv), tenant_keyspace(mine.who), given.unchanged); !holds)
      return holds.error();
    if (*root == file.saved.merkle_root) return same->id;
  }
  return failure(ec::conflict, "Collection '" + given.name + "' has stored snapshots, which this upload would " +
                                   "delete; delete them first, or upload under another name");
}

}  // namespace

std::unique_ptr<snapshot_download> snapshot_files::download(const tenant_context& who, collection_record of,
                                                            snapshot_record snapshot) const {
  return std::make_unique<stored_snapshot_download>(with_, who, std::move(of), std::move(snapshot));
}

backup_reply<void> snapshot_files::watch_target(tenant_context who, snapshot_upload& given) {
  given.expiry_paused = with_.pause_expiry(who.tenant());
  auto look = [&] { return observe_collection(write_overlay(with_.node.kv), tenant_keyspace(who), given.name); };
  auto seen = co_await run_blocking(with_.node.rt, look);
  if (!seen) co_return seen.error();
  given.unchanged = std::move(seen->unchanged);
  co_return result<void>();
}

backup_reply<std::string> snapshot_files::upload(tenant_context who, snapshot_upload given, int deadline_ms) {
  const std::chrono::milliseconds allowed(deadline_ms);
  const auto began = std::chrono::steady_clock::now();
  const auto claimed = co_await with_.jobs.claim(backup_slot(who.tenant()), allowed / 2);
  if (!claimed) co_return backup_slot_taken();
  job_body attempt = [this, who, given = std::move(given)](durable_job& job) -> backup_reply<void> {
    backup_work mine{job, who};
    auto outcome = co_await run_upload(given, mine);
    co_return set_output(job, std::move(outcome));
  };
  const auto job = with_.jobs.run(claimed, std::move(attempt));
  const auto left = std::chrono::duration_cast<wait_time>(allowed - (std::chrono::steady_clock::now() - began));
  co_return co_await output_of<std::string>(job, left,
                                            "The upload is still running, and will take effect fully or not at all");
}

backup_reply<std::string> snapshot_files::run_upload(const snapshot_upload& given, backup_work& mine) {
  const auto user = mine.who.tenant();
  auto check = [this, &given, &mine] { return check_upload(given, with_.bounds, work_watch(mine.stop)); };
  const auto file = co_await with_.threads.run(user, given.file.size(), std::move(check), mine.stop);
  if (!file) co_return file.error();
  if (!given.stored.empty()) {
    auto find = [this, &given, &file, &mine] { return find_stored(with_.node, given, *file, mine); };
    co_return co_await with_.threads.run(user, given.file.size(), std::move(find), mine.stop);
  }
  if (const auto room = co_await check_quota(given, file->saved, mine.who); !room) co_return room.error();
  // While the job is on record, whoever leads next drops what it has built.
  if (const auto begun = co_await journal_.begin_job(user, nullptr, mine); !begun) co_return begun.error();
  const auto swapped = co_await build_and_swap(given, file->saved, mine);
  if (!swapped && mine.run.interrupted()) co_return swapped.error();
  mine.run.commit_anyway();
  // Listed before it is sure that no other node leads the tenant: that one may build others.
  auto look = [this, &mine] { return abandoned_staging(with_.node.kv, with_.records, mine.who); };
  const auto left = co_await run_blocking(with_.node.rt, std::move(look));
  result<void> cleared = left ? result<void>() : left.error();
  if (cleared && !left->empty()) {
    std::vector<operation> nothing;
    cleared = co_await journal_.write_as(user, mine, std::move(nothing), false);
    for (const auto& one : *left)
      if (cleared) cleared = co_await with_.entries.drop(one);
  }
  if (cleared) static_cast<void>(co_await journal_.end_job(user, std::nullopt, nullptr, &mine));
  // Only a new leader drops the collection that was being built.
  if (!swapped && swapped.error().code == ec::collection_not_found)
    co_return failure(ec::not_ready, "The tenant's leader has changed, and nothing was restored; upload again");
  if (!swapped) co_return swapped.error();
  co_return std::string();
}

/// So that nothing is built that can't be kept. The swap decides exactly.
backup_reply<void> snapshot_files::check_quota(const snapshot_upload& given, const archived_collection& saved,
                                               const tenant_context& who) {
  const auto limits = co_await with_.limits.find(who.tenant());
  auto check = [&node = with_.node, &given, &saved, &who, &limits]() -> result<void> {
    const auto view = tenant_view::take(node.kv, who, node.time.unix_ms());
    if (!view) return view.error();
    const auto account = load_account(write_overlay(node.kv), who.tenant());
    if (!account) return account.error();
    growth less;
    for (const auto& one : view->collections())
      if (one.record.config.name == given.name) less = {1, one.points, one.bytes, one.points};
    return check_room(limits.quota, account->value_or(tenant_record{}).now,
                      {1, saved.points, saved.bytes, saved.points}, less);
  };
  co_return co_await run_blocking(with_.node.rt, std::move(check));
}

backup_reply<void> snapshot_files::build_and_swap(const snapshot_upload& given, const archived_collection& saved,
                                                  backup_work& mine) {
  const auto user = mine.who.tenant();
  auto open = [this, &given] { return open_upload(given.file, with_.bounds); };
  const auto opened = co_await run_in(with_.node.rt, work_class::maintenance, user, std::move(open));
  if (!opened) co_return opened.error();
  auto config = saved.config;
  const auto aside = co_await with_.entries.build_aside(user, std::move(config));
  if (!aside) co_return aside.error();
  const work_watch watch(mine.stop, &mine.points);
  if (const auto poured = co_await with_.entries.pour(*opened->reader, &*aside, watch); !poured) co_return poured;
  if (!mine.run.commit()) co_return failure(ec::shutting_down);
  std::vector<operation> nothing;
  if (const auto own = co_await journal_.write_as(user, mine, std::move(nothing), false); !own) co_return own;
  tenant_entries::belongings kept{saved.notes, saved.ttl_seconds, {}};
  if (given.replaced) kept.only_if = given.unchanged;
  const auto taken = co_await with_.entries.take_place(mine.who, *aside, given.name, given.replaced.has_value(), kept);
  if (!taken) co_return taken.error();
  co_return result<void>();
}

}  // namespace waggle
