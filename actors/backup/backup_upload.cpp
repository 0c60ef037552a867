// Taking a backup in: its file comes in pieces, each on the disk when it is answered, and is checked when all of it is there.
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/backup/backup_keeper.hpp"
#include "actors/runtime/jobs.hpp"
#include "storage/backup/json_pieces.hpp"

namespace waggle {

/// One at a time for each user. `begins`: it takes the place of the one that there is. `there`: that one, "" = none. Null: not in time.
boost::asio::awaitable<std::shared_ptr<void>> backup_keeper::take_upload(tenant_id user, std::string id, bool begins, std::string& there) {
  constexpr std::chrono::milliseconds look_again{10};
  const auto until_us = with_.node.time.steady_us() + std::int64_t{1000} * limits::ask_deadline_ms_max / 2;
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  while (true) {
    {
      const std::lock_guard guard(busy_->lock);
      auto& now = busy_->uploads[user];
      if (!now.busy) {
        now.busy = true;
        there = now.id;
        if (begins || there.empty()) now.id = id;
        co_return std::shared_ptr<void>(busy_.get(), [busy = busy_, user](void*) {
          const std::lock_guard again(busy->lock);
          busy->uploads[user].busy = false;
        });
      }
    }
    if (with_.node.time.steady_us() >= until_us) co_return nullptr;
    pause.expires_after(look_again);
    co_await pause.async_wait(boost::asio::use_awaitable);
  }
}

backup_keeper::reply<std::optional<backup_record>> backup_keeper::upload(tenant_id user, upload_piece piece, upload_wish wish, int deadline_ms,
                                                                         bool begun_is_enough) {
  const bool in_pieces = !piece.key.empty();
  const auto id = job_id_of(user, in_pieces ? "upload " + piece.key : piece.key);  // a backup may have the same key
  if (in_pieces)  // its last piece may have come before
    if (auto made = co_await find_made(user, id)) co_return std::move(*made);
  std::string there;
  auto mine = co_await take_upload(user, id, piece.offset == 0, there);
  if (!mine) co_return failure(ec::conflict, "Another upload of this tenant is at work");
  const bool another = !there.empty() && there != id;
  if (another && piece.offset > 0) co_return only_received(0);
  auto take = [this, &user, &id, another, &there, &piece]() -> result<void> {
    if (another) backup_folder::drop(folder_.part(user, there));
    if (auto made = folder_.prepare(user); !made) return made;
    auto out = file_output::resume(folder_.part(user, id), piece.offset);
    if (!out) return out.error();
    if (auto written = out->write(piece.bytes); !written) return written;
    return out->finish();
  };
  if (const auto taken = co_await run_blocking(with_.node.rt, std::move(take)); !taken) co_return taken.error();
  if (piece.offset + piece.bytes.size() < piece.size) co_return std::nullopt;
  piece.bytes = {};
  backup_record about;
  about.id = id;
  about.user = user;
  about.name = wish.name;
  // Nothing more is written to the file until it is a backup, or is none.
  making how = [this, checksum = std::move(wish.checksum), mine = std::move(mine)](backup_record what, turn work, begun_answer begun) {
    return take_in(std::move(what), checksum, std::move(work), std::move(begun));
  };
  auto made = co_await begin_making(std::move(about), std::move(how), std::move(wish.spared), in_pieces, deadline_ms, begun_is_enough);
  if (!made) co_return made.error();
  co_return std::move(*made);
}

backup_keeper::reply<backup_record> backup_keeper::take_in(backup_record about, std::string checksum, turn mine, begun_answer begun) {
  backup_job job{.id = about.id, .user = about.user, .backup_id = about.id, .begun_ms = about.created_ms};
  mine->part = folder_.part(about.user, about.id);
  if (const auto on_record = co_await begin_job(about.user, &job, *mine); !on_record) co_return on_record.error();
  if (begun) begun->put(0, about);
  const auto files = co_await files_of_upload(about, mine->stop);
  auto look = [this, &about, &checksum, &files, watch = work_watch(mine->stop)]() -> result<file_facts> {
    auto facts = facts_of(files->paths.front(), watch);
    if (!facts) return facts;
    if (!checksum.empty() && checksum != facts->sha256) return invalid_backup("checksum", "The backup has another checksum than was said");
    auto bounds = with_.bounds;
    bounds.foreign = bounds.hash = true;
    const auto reader = archive_reader::open(files->paths, std::move(bounds));
    if (!reader) return reader.error();
    constexpr std::size_t names_bytes_max = 256u << 10;  // its record has them, on every node
    std::size_t names_bytes = 0;
    while (true) {
      if (watch.stopped()) return failure(ec::shutting_down);
      const auto next = (*reader)->next();
      if (!next) return next.error();
      if (next->ended) {
        about.collections.push_back(next->ended->config.name);
        names_bytes += about.collections.back().size();
        if (names_bytes > names_bytes_max) return invalid_backup("limit", "The names of the backup's collections are too long together");
        about.vectors += next->ended->points;
      }
      if (next->end) return facts;
    }
  };
  result<file_facts> facts = files ? result<file_facts>(file_facts()) : files.error();
  if (files) facts = co_await threads_.run(about.user, files->bytes, std::move(look), mine->stop);
  if (facts && about.collections.empty()) facts = invalid_backup("format", "The backup has no collections");
  job.collections = about.collections;
  job.points = about.vectors;
  co_return co_await finish_job(std::move(about), std::move(facts), *mine, job);
}

}  // namespace waggle
