#include "actors/backup/backup_upload.hpp"

#include "actors/backup/duplicate_ids.hpp"
#include "storage/backup/json_pieces.hpp"
#include "storage/seal/portable_file.hpp"

namespace waggle {

backup_uploads::current& backup_uploads::upload_of(const tenant_id& user) {
  const std::lock_guard guard(lock_);
  return uploads_[user];
}

backup_reply<std::optional<backup_record>> backup_uploads::upload(tenant_id user, upload_piece piece, upload_wish wish, int deadline_ms,
                                                                         bool begun_is_enough) {
  // The node must not decrypt it: any tenant could then read another one's file.
  if (piece.offset == 0 && portable_file::is_encrypted(piece.bytes))
    co_return invalid_backup("format", "The backup is encrypted; upload it with `wagglectl backup upload` and the master key");
  const bool in_pieces = !piece.key.empty();
  const auto id = job_id_of(user, in_pieces ? "upload " + piece.key : piece.key);  // a backup may have the same key
  if (in_pieces)  // its last piece may have come before
    if (auto made = co_await catalog_.find_made(user, id)) co_return std::move(*made);
  auto& now = upload_of(user);
  auto mine = co_await now.busy.acquire(backup_slot_patience / 2);
  if (!mine) co_return failure(ec::conflict, "Another backup upload of this tenant is running; retry when it has finished");
  const auto there = now.id;
  const bool another = !there.empty() && there != id;
  if (another && piece.offset > 0) co_return only_received(0);
  // A file that comes at once is billed by its job.
  const std::uint64_t announced = in_pieces ? piece.size : 0;
  if (const auto room = co_await catalog_.hold_upload(user, id, announced); !room) co_return room.error();
  now.id = id;
  auto take = [this, &user, &id, another, &there, &piece]() -> result<void> {
    if (another) backup_folder::drop(with_.folder.part(user, there));
    if (auto made = with_.folder.prepare(user); !made) return made;
    auto out = file_output::resume(with_.folder.part(user, id), piece.offset);
    if (!out) return out.error();
    if (auto written = out->write(piece.bytes); !written) return written;
    return out->finish();
  };
  if (const auto taken = co_await run_blocking(with_.node.rt, std::move(take)); !taken) {
    auto find_part = [this, &user, &id] { return read_part_of(with_.folder.part(user, id), 0, 0); };
    const auto found = co_await run_blocking(with_.node.rt, std::move(find_part));
    if (!found) static_cast<void>(co_await catalog_.hold_upload(user, id, 0));
    co_return taken.error();
  }
  if (piece.offset + piece.bytes.size() < piece.size) co_return std::nullopt;
  piece.bytes = {};
  backup_record about;
  about.id = id;
  about.user = user;
  about.name = wish.name;
  // Nothing more is written to the file until it is a backup, or is none.
  making how = [this, checksum = std::move(wish.checksum), mine = std::move(mine)](backup_record what, backup_work& work, begun_answer begun) {
    return take_in(std::move(what), checksum, work, std::move(begun));
  };
  std::optional<std::vector<std::string>> not_known_yet(std::in_place);
  auto made = co_await publisher_.begin_making(std::move(about), std::move(how), std::move(wish.spared), std::move(not_known_yet), in_pieces, deadline_ms, begun_is_enough);
  if (!made) co_return made.error();
  co_return std::move(*made);
}

backup_reply<backup_record> backup_uploads::take_in(backup_record about, std::string checksum, backup_work& mine, begun_answer begun) {
  backup_job job{.id = about.id, .user = about.user, .backup_id = about.id, .begun_ms = about.created_ms};
  mine.part = with_.folder.part(about.user, about.id);
  if (const auto on_record = co_await journal_.begin_job(about.user, &job, mine); !on_record) co_return on_record.error();
  if (begun) begun->put(0, about);
  const auto files = co_await files_.files_of_upload(about, mine.stop);
  auto look = [this, &about, &checksum, &files, watch = work_watch(mine.stop)]() -> result<file_facts> {
    auto facts = facts_of(files->paths.front(), watch);
    if (!facts) return facts;
    if (!checksum.empty() && checksum != facts->sha256) return invalid_backup("checksum", "The uploaded backup does not match the given checksum; upload it again");
    auto bounds = with_.bounds;
    bounds.foreign = bounds.hash = true;
    const auto reader = archive_reader::open(files->paths, std::move(bounds));
    if (!reader) return reader.error();
    constexpr std::size_t names_bytes_max = 256u << 10;  // its record has them, on every node
    std::size_t names_bytes = 0;
    duplicate_id_check duplicates;
    while (true) {
      if (watch.stopped()) return failure(ec::shutting_down);
      const auto next = (*reader)->next();
      if (!next) return next.error();
      if (next->ended) {
        about.collections.push_back(next->ended->config.name);
        names_bytes += about.collections.back().size();
        if (names_bytes > names_bytes_max) return invalid_backup("limit", "The total length of the backup's collection names is too large");
        about.vectors += next->ended->points;
      }
      if (!about.native) duplicates.add(*next);  // the native reader refuses them
      if (!next->end) continue;
      about.warnings = duplicates.warnings();
      return facts;
    }
  };
  result<file_facts> facts = files ? result<file_facts>(file_facts()) : files.error();
  if (files) facts = co_await with_.threads.run(about.user, files->bytes, std::move(look), mine.stop);
  if (facts && about.collections.empty()) facts = invalid_backup("format", "The backup has no collections");
  job.collections = about.collections;
  job.points = about.vectors;
  co_return co_await publisher_.finish_job(std::move(about), std::move(facts), mine, job);
}

}  // namespace waggle
