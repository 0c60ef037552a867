#include "actors/backup/backup_files.hpp"

#include <algorithm>

#include "base/log.hpp"

namespace waggle {
namespace {
constexpr std::int64_t believed_us = 600'000'000;  ///< a file that was found whole and not written since

failure damaged(const backup_record& backup) {
  return failure(ec::backup_corrupt, "The file of backup " + backup.id + " is damaged: checksum mismatch");
}
}  // namespace

backup_reply<void> backup_files::have_whole(backup_record backup, const std::atomic<bool>* stop) {
  if (backup.status == backup_status::creating) co_return failure(ec::conflict, "Backup " + backup.id + " is still being created; retry when it has finished");
  if (backup.status == backup_status::failed) co_return failure(ec::conflict, "Backup " + backup.id + " failed and has no file; create a new backup");
  const auto path = with_.folder.file(backup);
  auto written = [path]() -> result<std::optional<std::filesystem::file_time_type>> {
    std::error_code missing;
    const auto at = std::filesystem::last_write_time(path, missing);
    return missing ? std::nullopt : std::optional(at);
  };
  const auto there = co_await run_blocking(with_.node.rt, std::move(written));
  if (!there) co_return there.error();
  result<bool> whole = there->has_value();
  if (*whole) {
    const check now{**there, with_.node.time.steady_us()};
    {
      const std::lock_guard guard(lock_);
      const auto known = checked_.find(backup.id);
      if (known != checked_.end() && known->second.written == now.written && now.at_us - known->second.at_us < believed_us) co_return result<void>();
    }
    const auto& ends = stop ? *stop : with_.stopping;
    auto look = [this, path, &ends] { return facts_of(path, work_watch(ends, nullptr, &with_.pace)); };
    const auto facts = co_await with_.threads.run(backup.user, backup.bytes, std::move(look), ends);
    if (!facts && facts.error().code == ec::shutting_down) co_return facts.error();
    whole = facts ? result<bool>(facts->sha256 == backup.checksum) : facts.error();
    const std::lock_guard guard(lock_);
    if (whole && *whole) checked_[backup.id] = now;
  }
  if (whole && *whole) co_return result<void>();
  result<void> brought = failure(ec::backup_corrupt);
  if (with_.others) brought = co_await with_.others->fetch(backup, stop);
  if (!brought && with_.remote && backup.remote == backup_remote::stored) {
    const auto sent_back = co_await with_.remote->fetch(backup);
    if (sent_back || brought.error().code == ec::backup_corrupt) brought = sent_back;
  }
  if (brought || brought.error().code != ec::backup_corrupt) co_return brought;
  if (!whole) co_return whole.error();
  co_await mark(backup, backup_status::corrupt);
  co_return damaged(backup);
}

boost::asio::awaitable<void> backup_files::mark(backup_record backup, backup_status status) {
  if (backup.status == status) co_return;
  if (status == backup_status::corrupt) {
    corrupt_.add();
    log_event(log_level::error, "backups", "a backup's file is damaged", {{"tenant", to_string(backup.user)}, {"backup", backup.id}});
  }
  backup.status = status;
  static_cast<void>(co_await catalog_.write_down(std::move(backup)));
}

void backup_files::doubt(const backup_record& backup) {
  const std::lock_guard guard(lock_);
  checked_.erase(backup.id);
}

backup_reply<std::string> backup_files::read(backup_record backup, std::uint64_t offset, std::size_t length) {
  if (const auto whole = co_await have_whole(backup); !whole) co_return whole.error();
  auto read = [path = with_.folder.file(backup), offset, length] { return read_part_of(path, offset, length); };
  co_return co_await run_blocking(with_.node.rt, std::move(read));
}

backup_reply<backup_verdict> backup_files::verify(backup_record backup) {
  const auto whole = co_await whole_chain(backup);
  if (!whole && whole.error().code != ec::backup_corrupt) co_return whole.error();
  auto look = [this, &backup, &whole]() -> result<backup_verdict> {
    backup_verdict verdict;
    const auto path = with_.folder.file(backup);
    if (const auto facts = facts_of(path, work_watch(with_.stopping, nullptr, &with_.pace))) verdict.computed = facts->sha256;
    auto bounds = with_.bounds;
    bounds.hash = true;
    const auto reader = archive_reader::open(whole ? whole->paths : std::vector{path}, std::move(bounds));
    while (reader) {
      if (with_.stopping) return failure(ec::shutting_down);
      auto part = (*reader)->next();
      if (!part) break;
      if (part->ended) verdict.collections.push_back(std::move(*part->ended));
      if (!part->end) continue;
      verdict.whole = verdict.computed == backup.checksum;
      break;
    }
    return verdict;
  };
  auto verdict = co_await with_.threads.run(backup.user, whole ? whole->bytes : backup.bytes, std::move(look), with_.stopping);
  if (verdict && whole) co_await mark(backup, verdict->whole ? backup_status::active : backup_status::corrupt);
  co_return verdict;
}

/// A node that kept it may have left, or was away when it was made.
boost::asio::awaitable<void> backup_files::have_two(backup_record backup) {
  if (!with_.others || backup.status != backup_status::active) co_return;
  std::erase_if(backup.nodes, [this](std::uint64_t node) { return !with_.others->is_member(node); });
  if (backup.nodes.size() > 1 || !with_.others->has_taker(backup)) co_return;
  if (const auto whole = co_await have_whole(backup); !whole) co_return;
  if (std::ranges::find(backup.nodes, with_.others->self()) == backup.nodes.end()) backup.nodes.push_back(with_.others->self());
  if (backup.nodes.size() < 2)
    if (const auto second = co_await with_.others->give(backup); second > 0) backup.nodes.push_back(second);
  static_cast<void>(co_await catalog_.write_down(std::move(backup)));
}

}  // namespace waggle
