#include "actors/backup/backup_offsite.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds offsite_interval{500};
constexpr std::int64_t second_us = 1'000'000;
constexpr std::int64_t pause_first_us = 2 * second_us, pause_max_us = 300 * second_us;
constexpr std::int64_t look_first_us = 2 * second_us, look_max_us = 600 * second_us;

bool is_unsent(const backup_record& backup) { return backup.status == backup_status::active && backup.remote != backup_remote::stored; }

/// Users in names of spaces that begin so.
void add_users(const std::set<std::string>& spaces, std::string_view prefix, std::set<tenant_id>& to) {
  for (const auto& space : spaces)
    if (tenant_id user; parse_uuid(space.substr(prefix.size()), user.bytes)) to.insert(user);
}
}  // namespace

backup_offsite::backup_offsite(backup_context& with, backup_catalog& catalog, backup_files& files) : with_(with), catalog_(catalog), files_(files) {
  if (!with_.remote) return;
  with_.metrics.family(metric_kind::gauge, "waggle_backup_users_unsent", "Tenants with backups that are not yet in S3").sampled({}, [this] {
    const std::lock_guard guard(lock_);
    return static_cast<double>(unsent_.size() + (sending_ && !unsent_.contains(*sending_) ? 1 : 0));
  });
  with_.metrics.family(metric_kind::gauge, "waggle_backup_bucket_failing_tenants", "Tenants whose last S3 upload or delete failed")
      .sampled({}, [this] { return static_cast<double>(bucket_failures()); });
}

void backup_offsite::start() {
  if (with_.remote) with_.tasks.supervise([this] { return send_away(); });
}

void backup_offsite::send_soon(tenant_id user) {
  if (!with_.remote) return;
  const std::lock_guard guard(lock_);
  unsent_.insert(user);
}

void backup_offsite::note_bucket_failure(tenant_id user) {
  const std::lock_guard guard(lock_);
  bucket_failures_.insert(user);
}

std::size_t backup_offsite::bucket_failures() {
  const std::lock_guard guard(lock_);
  return bucket_failures_.size();
}

/// The one behind `last`, so that whoever fails holds up nobody else.
std::optional<tenant_id> backup_offsite::next_unsent(const tenant_id& last) {
  const std::lock_guard guard(lock_);
  if (unsent_.empty()) return std::nullopt;
  auto next = unsent_.upper_bound(last);
  if (next == unsent_.end()) next = unsent_.begin();
  return *next;
}

boost::asio::awaitable<void> backup_offsite::send_away() {
  // After a start, or when another node has led, nobody has said what is left to do. Who leads is known a little later.
  std::int64_t look_us = 0, look_pause_us = look_first_us, try_us = 0, try_pause_us = pause_first_us;
  tenant_id last;
  while (!with_.tasks.cancelled()) {
    if (with_.node.time.steady_us() >= look_us) {
      co_await find_unsent();
      look_us = with_.node.time.steady_us() + look_pause_us;
      look_pause_us = std::min(2 * look_pause_us, look_max_us);
    }
    const auto user = with_.node.time.steady_us() < try_us ? std::nullopt : next_unsent(last);
    if (user) {
      last = *user;
      {
        const std::lock_guard guard(lock_);
        unsent_.erase(last);
        sending_ = last;
      }
      const bool done = co_await send_all_of(last);
      if (!done) {
        send_soon(last);
        try_us = with_.node.time.steady_us() + try_pause_us;
      }
      {
        const std::lock_guard guard(lock_);
        sending_.reset();
        if (done) bucket_failures_.erase(last);
      }
      try_pause_us = done ? pause_first_us : std::min(2 * try_pause_us, pause_max_us);
      if (done) continue;
    }
    co_await with_.tasks.sleep(offsite_interval);
  }
}

boost::asio::awaitable<void> backup_offsite::find_unsent() {
  auto look = [this]() -> result<std::set<tenant_id>> {
    std::set<tenant_id> users, found;
    const auto leftovers = with_.records.spaces(bucket_leftovers_prefix);
    if (!leftovers) return leftovers.error();
    add_users(*leftovers, bucket_leftovers_prefix, found);
    const auto spaces = with_.records.spaces(backups_space_prefix);
    if (!spaces) return spaces.error();
    add_users(*spaces, backups_space_prefix, users);
    for (const auto& user : users) {
      if (with_.stopping || !with_.groups.leads(user)) continue;
      const auto records = with_.records.read(backups_space(user));
      if (!records) return records.error();
      const auto unsent = [](const record_change& record) {
        const auto backup = decode_backup(*record.value);
        return backup && is_unsent(*backup);
      };
      if (std::ranges::any_of(*records, unsent)) found.insert(user);
    }
    std::erase_if(found, [this](const tenant_id& user) { return !with_.groups.leads(user); });
    return found;
  };
  auto found = co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, std::move(look));
  if (!found) co_return;
  const std::lock_guard guard(lock_);
  unsent_.merge(*found);
}

boost::asio::awaitable<bool> backup_offsite::send_all_of(tenant_id user) {
  if (!with_.groups.leads(user)) co_return true;
  // A bucket that refuses deletes still gets the new backups.
  const bool cleared = co_await clear_bucket(user);
  const auto all = co_await catalog_.list(user);
  if (!all) co_return false;
  for (const auto& one : *all) {
    if (!is_unsent(one)) continue;
    // A damaged one is found by others, who say so.
    if (const auto whole = co_await files_.have_whole(one); !whole) continue;
    const auto sent = co_await with_.remote->put(one, with_.stopping);
    if (with_.stopping) co_return true;
    if (!sent) {
      note_bucket_failure(user);
      log_event(log_level::warn, "backups", "a backup could not be put into the bucket; it is tried again",
                {{"tenant", to_string(user)}, {"backup", one.id}, {"why", sent.error().log_text}});
      co_return false;
    }
    auto now = co_await catalog_.find(user, one.id);
    if (!now && now.error().code == ec::backup_not_found) {
      // It was deleted meanwhile, perhaps by a node that leads since then and has cleared away before.
      const auto gone = co_await with_.remote->remove(one);
      if (!gone) co_return false;
      continue;
    }
    if (!now) co_return false;
    now->remote = backup_remote::stored;
    if (const auto written = co_await catalog_.write_down(std::move(*now)); !written) co_return false;
  }
  co_return cleared;
}

/// What belonged to backups that were deleted.
boost::asio::awaitable<bool> backup_offsite::clear_bucket(tenant_id user) {
  const auto space = std::string(bucket_leftovers_prefix) + to_string(user);
  const auto leftovers = co_await with_.read(space);
  if (!leftovers) co_return false;
  for (const auto& record : *leftovers) {
    const auto backup = decode_backup(*record.value);
    if (backup) {
      const auto gone = co_await with_.remote->remove(*backup);
      if (!gone) {
        note_bucket_failure(user);
        log_event(log_level::warn, "backups", "a deleted backup is still in the bucket; it is tried again",
                  {{"tenant", to_string(user)}, {"backup", record.key}, {"why", gone.error().log_text}});
        co_return false;
      }
    }
    erase_record_op erase{space, record.key};
    if (const auto erased = co_await with_.write(std::move(erase)); !erased) co_return false;
  }
  co_return true;
}

}  // namespace waggle
