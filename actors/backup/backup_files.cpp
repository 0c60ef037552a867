#include "actors/backup/backup_keeper.hpp"

#include <algorithm>
#include <tuple>

#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
constexpr std::int64_t believed_us = 600'000'000;  ///< a file that was found whole and not written since

failure damaged(const backup_record& backup) {
  return failure(ec::backup_corrupt, "The file of backup " + backup.id + " is damaged: its checksum is another one");
}
}  // namespace

backup_keeper::backup_keeper(parts with)
    : with_(std::move(with)),
      folder_(with_.backup.directory),
      entries_(with_.node, with_.book, with_.limits, stopping_),
      corrupt_(with_.metrics.counter("waggle_backups_corrupt_total", "Backups whose file was found to be damaged")),
      pace_(with_.backup.read_bytes_per_second_max, [&rt = with_.node.rt] { return has_no_core_left(rt); }) {
  if (!with_.remote) return;
  with_.metrics.family(metric_kind::gauge, "waggle_backup_users_unsent", "Users with backups that are not all in the bucket yet").sampled({}, [this] {
    const std::lock_guard guard(lock_);
    return static_cast<double>(unsent_.size() + (sending_ && !unsent_.contains(*sending_) ? 1 : 0));
  });
  with_.metrics.family(metric_kind::gauge, "waggle_backup_bucket_failing_tenants", "Tenants whose last S3 upload or delete failed")
      .sampled({}, [this] { return static_cast<double>(bucket_failures()); });
}

// ---- what is written down ---------------------------------------------------------------------------------------------

backup_keeper::reply<std::vector<backup_record>> backup_keeper::list(tenant_id user) {
  auto read = [this, user]() -> result<std::vector<backup_record>> {
    const auto records = with_.records.read(backups_space(user));
    if (!records) return records.error();
    std::vector<backup_record> all;
    for (const auto& record : *records) {
      auto one = decode_backup(*record.value);
      if (!one) return one.error();
      one->version = record.version;
      all.push_back(std::move(*one));
    }
    return all;
  };
  auto all = co_await run_blocking(with_.node.rt, std::move(read));
  if (!all) co_return all;
  {
    const std::lock_guard guard(lock_);
    for (const auto& [id, one] : unwritten_)
      if (one.user == user && std::ranges::none_of(*all, [&id = id](const auto& there) { return there.id == id; })) all->push_back(one);
  }
  std::ranges::sort(*all, [](const auto& a, const auto& b) { return std::tie(b.created_ms, a.id) < std::tie(a.created_ms, b.id); });
  co_return all;
}

backup_keeper::reply<backup_record> backup_keeper::find(tenant_id user, std::string id) {
  auto all = co_await list(user);
  if (!all) co_return all.error();
  for (auto& one : *all)
    if (one.id == id) co_return std::move(one);
  co_return failure(ec::backup_not_found);
}

backup_keeper::reply<std::uint64_t> backup_keeper::bytes_of(tenant_id user) {
  const auto all = co_await list(user);
  if (!all) co_return all.error();
  std::uint64_t sum = 0;
  for (const auto& one : *all) sum += one.bytes;
  co_return sum;
}

/// Reserves what a backup will take, or says what all of them take.
backup_keeper::reply<void> backup_keeper::hold(tenant_id user, std::uint64_t more) {
  std::uint64_t bytes = 0;
  if (with_.backup.counts) {
    const auto there = co_await bytes_of(user);
    if (!there) co_return there.error();
    bytes = *there + more;
  }
  auto held = co_await entries_.hold(user, bytes);
  if (!held && held.error().code == ec::quota_exceeded) {
    auto why = held.error();
    why.message = "Storage quota exceeded. Cannot create backup.";
    co_return why;
  }
  co_return held;
}

/// Not when it has been deleted meanwhile.
backup_keeper::reply<void> backup_keeper::write_down(backup_record backup) {
  put_record_op put{backups_space(backup.user), backup.id, encode_backup(backup), backup.version};
  std::vector<operation> changes{std::move(put)};
  co_return co_await with_.records.write(std::move(changes), false);
}

// ---- reading and deleting ---------------------------------------------------------------------------------------------

backup_keeper::reply<void> backup_keeper::have_whole(backup_record backup, const std::atomic<bool>* stop) {
  if (backup.status == backup_status::creating) co_return failure(ec::conflict, "The backup is being made");
  if (backup.status == backup_status::failed) co_return failure(ec::conflict, "The backup was not made");
  const auto path = folder_.file(backup);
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
    const auto& ends = stop ? *stop : stopping_;
    auto look = [this, path, &ends] { return facts_of(path, work_watch(ends, nullptr, &pace_)); };
    const auto facts = co_await threads_.run(backup.user, backup.bytes, std::move(look), ends);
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

boost::asio::awaitable<void> backup_keeper::mark(backup_record backup, backup_status status) {
  if (backup.status == status) co_return;
  if (status == backup_status::corrupt) {
    corrupt_.add();
    log_event(log_level::error, "backups", "a backup's file is damaged", {{"tenant", to_string(backup.user)}, {"backup", backup.id}});
  }
  backup.status = status;
  static_cast<void>(co_await write_down(std::move(backup)));
}

void backup_keeper::doubt(const backup_record& backup) {
  const std::lock_guard guard(lock_);
  checked_.erase(backup.id);
}

backup_keeper::reply<std::string> backup_keeper::read(backup_record backup, std::uint64_t offset, std::size_t length) {
  if (const auto whole = co_await have_whole(backup); !whole) co_return whole.error();
  auto read = [path = folder_.file(backup), offset, length]() -> result<std::string> {
    const auto in = file_input::open(path);
    return in ? in->read(offset, length) : in.error();
  };
  co_return co_await run_blocking(with_.node.rt, std::move(read));
}

backup_keeper::reply<backup_verdict> backup_keeper::verify(backup_record backup) {
  const auto whole = co_await whole_chain(backup);
  if (!whole && whole.error().code != ec::backup_corrupt) co_return whole.error();
  auto look = [this, &backup, &whole]() -> result<backup_verdict> {
    backup_verdict verdict;
    const auto path = folder_.file(backup);
    if (const auto facts = facts_of(path, work_watch(stopping_, nullptr, &pace_))) verdict.computed = facts->sha256;
    auto bounds = with_.bounds;
    bounds.hash = true;
    const auto reader = archive_reader::open(whole ? whole->paths : std::vector{path}, std::move(bounds));
    while (reader) {
      if (stopping_) return failure(ec::shutting_down);
      auto part = (*reader)->next();
      if (!part) break;
      if (part->ended) verdict.collections.push_back(std::move(*part->ended));
      if (!part->end) continue;
      verdict.whole = verdict.computed == backup.checksum;
      break;
    }
    return verdict;
  };
  auto verdict = co_await threads_.run(backup.user, whole ? whole->bytes : backup.bytes, std::move(look), stopping_);
  if (verdict && whole) co_await mark(backup, verdict->whole ? backup_status::active : backup_status::corrupt);
  co_return verdict;
}

backup_keeper::reply<void> backup_keeper::forget(const backup_record& backup) {
  erase_record_op erase{backups_space(backup.user), backup.id};
  std::vector<operation> changes{std::move(erase)};
  if (with_.remote || backup.remote != backup_remote::none)
    changes.emplace_back(put_record_op{std::string(bucket_leftovers_prefix) + to_string(backup.user), backup.id, encode_backup(backup), std::nullopt});
  if (const auto erased = co_await with_.records.write(std::move(changes), false); !erased) co_return erased;
  if (with_.remote) send_soon(backup.user);
  {
    const std::lock_guard guard(lock_);
    checked_.erase(backup.id);
    scrubbed_us_.erase(backup.id);
    unwritten_.erase(backup.id);
  }
  auto remove = [this, &backup] { return folder_.remove(backup.user, backup.id); };
  // A file that can't be removed now is one that nobody knows, and goes with those.
  if (const auto removed = co_await run_blocking(with_.node.rt, std::move(remove)); !removed)
    log_event(log_level::warn, "backups", "the file of a deleted backup is still there", {{"backup", backup.id}, {"why", removed.error().log_text}});
  if (with_.others) co_await with_.others->forget(backup);
  co_return result<void>();
}

backup_keeper::reply<void> backup_keeper::remove(tenant_id user, std::string id) {
  const auto mine = co_await take_turn(user, with_.node.time.steady_us() + std::int64_t{1000} * limits::ask_deadline_ms_max / 2);
  if (!mine) co_return failure(ec::conflict, "Another backup or restore of this tenant is at work");
  const auto backup = co_await find(user, std::move(id));
  if (!backup) co_return backup.error();
  if (const auto gone = co_await forget_unneeded(*backup); !gone) co_return gone;
  co_return co_await hold(user, 0);
}

backup_keeper::reply<std::shared_ptr<void>> backup_keeper::end_all(tenant_id user, bool delete_them) {
  // Nothing can be done to a database that is damaged, and nothing need be: it goes as a whole.
  const auto done = [](const result<void>& what) { return what || what.error().code == ec::tenant_unavailable; };
  auto mine = co_await take_turn(user, with_.node.time.steady_us() + std::int64_t{1000} * limits::ask_deadline_ms_max, {}, true);
  if (!mine) co_return failure(ec::conflict, "A backup or restore of this tenant did not end in time");
  if (const bool leads = co_await still_leads(user); !leads) co_return another_leads();
  if (auto dropped = co_await entries_.drop_all_aside(user); !done(dropped)) co_return dropped.error();
  auto clear = [this, user] { return folder_.remove_parts(user); };
  if (const auto cleared = co_await run_blocking(with_.node.rt, std::move(clear)); !cleared) co_return cleared.error();
  if (const auto ended = co_await end_job(user, std::nullopt, nullptr, nullptr); !ended) co_return ended.error();
  if (const auto forgotten = co_await forget_jobs(user); !forgotten) co_return forgotten.error();
  if (!delete_them) co_return mine;
  const auto all = co_await list(user);
  if (!all) co_return all.error();
  if (const bool leads = co_await still_leads(user); !leads) co_return another_leads();  // else these may have been made since
  for (const auto& one : *all)
    if (const auto gone = co_await forget(one); !gone) co_return gone.error();
  if (const auto held = co_await hold(user, 0); !done(held)) co_return held.error();
  co_return mine;
}

}  // namespace waggle
