// What an erased tenant has left on this node's disk goes: at once on the node that erases it, a beat later on the others. Each node keeps a note of
// the erasures that it is done with, so neither a restart nor a change of the lead lets it pass one over.
#include <fstream>
#include <thread>

#include "actors/runtime/jobs.hpp"
#include "actors/tenancy/tenant_keeper.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/residence.hpp"
#include "storage/kv/directory.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/tenant_route.hpp"
#include "storage/kv/write_journal.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {
/// Where each tenant has one of its own. Requests that read it end within their time.
result<void> drop_database(kv_store& kv, const tenant_id& tenant, log_index erased_at) {
  constexpr auto pause = std::chrono::milliseconds(100);
  const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(limits::ask_deadline_ms_max);
  auto dropped = kv.drop_tenant(tenant, erased_at);
  while (!dropped && dropped.error().code == ec::not_ready && std::chrono::steady_clock::now() < until) {
    std::this_thread::sleep_for(pause);
    dropped = kv.drop_tenant(tenant, erased_at);
  }
  return dropped;
}

result<void> remove_files(const std::filesystem::path& directory) {
  const auto failed = key_ring::remove_files(directory);
  if (!failed) return {};
  failure f(ec::io_error);
  f.log_text = directory.string() + " can't be removed: " + failed.message();
  return f;
}

/// What is in it, but for keys.
std::vector<std::filesystem::path> contents_of(const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> found;
  std::error_code none;
  for (const auto& entry : std::filesystem::directory_iterator(directory, none))
    if (!entry.path().filename().string().starts_with("data.key")) found.push_back(entry.path());
  return found;
}

/// The store removes the database itself, since a usage report may open it again at any moment.
result<void> remove_files_beside_database(const std::filesystem::path& directory) {
  for (const auto& path : contents_of(directory))
    if (path.filename() != "kv")
      if (auto removed = remove_directory(path); !removed) return removed;
  return {};
}

result<void> purge(kv_store& kv, const tenant_context& who) {
  // The audit intents of its last writes name collections.
  if (auto drained = kv.journal().drain(kv, std::chrono::seconds(2)); !drained) return drained;
  // What HiveHub was told has lost the collections' names; what it was before is still on the disk. So are records of keys, users and backups.
  for (const auto& [begin, end] : {tenant_route::reported(who.tenant()), tenant_keyspace::node_records_range(""), tenant_keyspace(who).owner_range()})
    if (auto purged = kv.purge(begin, end); !purged) return purged;
  return {};
}

// Notes are empty files below `_node`, named by a tenant and a number.
constexpr std::string_view cleaned = "erased";     // of the erasure that this node is done with
constexpr std::string_view unpurged = "unpurged";  // the store's position, before which somebody still read it

std::filesystem::path note_of(const node_services& node, std::string_view kind, const tenant_id& tenant, std::uint64_t number) {
  return node.data_dir / "_node" / kind / (to_string(tenant) + "." + std::to_string(number));
}

result<void> write_note(const std::filesystem::path& note) {
  std::filesystem::create_directories(note.parent_path());
  if (!std::ofstream(note)) return failure(ec::io_error);
  return sync_directory(note.parent_path());
}
}  // namespace

/// A log is trimmed when something commits, and a quiet group commits nothing.
boost::asio::awaitable<void> tenant_keeper::stir(group_id group) {
  count_reads_op nothing;
  const request_id once;
  static_cast<void>(co_await with_.book.enter_reads(group, std::move(nothing), once));
}

tenant_keeper::reply<void> tenant_keeper::remove_from_disk(tenant_context who, log_index erased_at, bool is_barred) {
  const auto tenant = who.tenant();
  forget_(tenant);
  // The logs of groups that it has left may still end in its writes.
  auto find_logs = [&kv = with_.node.kv, &groups = with_.groups, tenant, erased_at]() -> result<std::map<group_id, log_index>> {
    std::map<group_id, log_index> logs;
    for (const auto& group : groups) {
      const auto moved = residences::read(kv, nullptr, group.id);
      if (!moved) return moved.error();
      if (const auto step = moved->find(tenant); step && !group.status->elsewhere) logs[group.id] = log_index(step->index);
    }
    logs[groups.home_of(tenant).id] = erased_at;
    return logs;
  };
  const auto logs = co_await run_blocking(with_.node.rt, std::move(find_logs));
  if (!logs) co_return logs.error();
  // A follower has to apply one entry behind it, and then hear of another.
  constexpr int stir_every_ms = 1000;
  for (const auto& [group, upto] : *logs) {
    result<bool> forgotten = failure(ec::deadline_exceeded);
    for (int waited = 0; waited < limits::ask_deadline_ms_max && !forgotten && forgotten.error().code == ec::deadline_exceeded; waited += stir_every_ms) {
      tasks_.spawn(stir(group));
      forget_log message{upto};
      forgotten = co_await ask<bool>(with_.node.rt, with_.groups.find(group)->actor, std::move(message), stir_every_ms);
    }
    if (!forgotten) co_return forgotten.error();
  }
  auto work = [this, &node = with_.node, who, tenant, erased_at, is_barred]() -> result<void> {
    // First the key: whatever stops this later, the data is noise. In a shared database it went with the entry of the erasure, and the tenant may
    // have come back since.
    if (const auto guard = guard_of(node.data_dir); guard && !node.kv.has_tenant_keys())
      if (auto gone = guard->keys->destroy(tenant); !gone) return gone;
    const auto directory = node.data_dir / to_string(tenant);
    const bool has_database = node.kv.has_tenant_databases();
    if (is_barred && has_database)  // so that the directory goes with the database
      if (auto removed = remove_files_beside_database(directory); !removed) return removed;
    // The node that erased the tenant has dropped its database, and it may have a new one.
    if (is_barred)
      if (auto dropped = drop_database(node.kv, tenant, erased_at); !dropped) return dropped;
    // Nobody's erasure waits for another's backup.
    if (const auto now = node.kv.position(); node.kv.is_read_before(now)) {
      if (auto noted = write_note(note_of(node, unpurged, tenant, now)); !noted) return noted;
      tasks_.supervise([this, tenant, now] { return purge_again(tenant, now); });
    }
    if (auto purged = purge(node.kv, who); !purged) return purged;
    if (!is_barred) return {};
    return has_database ? remove_files_beside_database(directory) : remove_files(directory);
  };
  co_return co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, std::move(work));
}

boost::asio::awaitable<void> tenant_keeper::purge_again(tenant_id tenant, std::uint64_t position) {
  while (co_await tasks_.sleep(std::chrono::seconds(1))) {
    const auto granted = co_await with_.grants.grant(tenant);
    if (!granted) continue;  // the erasure itself has not finished
    auto work = [&node = with_.node, who = *granted, tenant, position]() -> result<void> {
      if (node.kv.is_read_before(position)) return failure(ec::not_ready);
      auto purged = purge(node.kv, who);
      if (purged) std::filesystem::remove(note_of(node, unpurged, tenant, position));
      return purged;
    };
    const auto done = co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, std::move(work));
    if (done) co_return;
    if (done.error().code != ec::not_ready)
      log_event(log_level::error, "tenants", "an erased tenant's points can't be removed from the store's files; it is tried again",
                {{"tenant", to_string(tenant)}, {"why", done.error().log_text}});
  }
}

tenant_keeper::reply<void> tenant_keeper::remove_exports(tenant_id tenant, std::int64_t unix_ms) {
  auto work = [directory = with_.exports / to_string(tenant), unix_ms]() -> result<void> {
    std::error_code gone;
    for (const auto& one : std::filesystem::directory_iterator(directory, gone)) {
      const auto written = std::chrono::file_clock::to_sys(one.last_write_time(gone));
      if (std::chrono::floor<std::chrono::milliseconds>(written).time_since_epoch().count() > unix_ms) continue;
      if (auto removed = remove_directory(one.path()); !removed) return removed;
    }
    std::filesystem::remove(directory, gone);
    return {};
  };
  co_return co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, std::move(work));
}

void tenant_keeper::resume_purges() {
  for (const auto& note : contents_of(with_.node.data_dir / "_node" / unpurged))
    if (tenant_id tenant; note.has_extension() && parse_uuid(note.stem().string(), tenant.bytes))
      tasks_.supervise([this, tenant, note] { return purge_again(tenant, std::strtoull(note.extension().c_str() + 1, nullptr, 10)); });
}

tenant_keeper::reply<void> tenant_keeper::note_cleaned(tenant_id tenant, std::uint64_t deletion) {
  auto write = [note = note_of(with_.node, cleaned, tenant, deletion)] { return write_note(note); };
  co_return co_await run_blocking(with_.node.rt, std::move(write));
}

boost::asio::awaitable<void> tenant_keeper::clean_up() {
  for (const auto& tenant : with_.standings.select([](const auto& s) { return s.deletions > 0 && s.state != tenant_state::deleting; })) {
    const auto erased = with_.standings.find(tenant);
    const auto deletion = erased.standing.deletions;
    auto& known = cleaned_[tenant];
    if (deletion <= known.done) continue;
    if (std::exchange(known.seen, deletion) != deletion) known.seen_us = with_.node.time.steady_us();
    // Its data are in another log than its standing: that one must have come as far, or have left this node.
    const auto& home = *with_.groups.home_of(tenant).status;
    if (home.elsewhere ? home.applied > 0 : home.fresh_us < known.seen_us) continue;
    if (const auto removed = co_await clean_up_after(tenant, erased))
      known.done = deletion;
    else
      log_event(log_level::error, "tenants", "what is left of an erased tenant can't be removed; it is tried again",
                {{"tenant", to_string(tenant)}, {"why", removed.error().log_text + removed.error().message}});
  }
}

tenant_keeper::reply<void> tenant_keeper::clean_up_after(tenant_id tenant, standing_book::entry erased) {
  auto look = [note = note_of(with_.node, cleaned, tenant, erased.standing.deletions)] { return std::filesystem::exists(note); };
  const auto noted = co_await run_blocking(with_.node.rt, std::move(look));
  if (!noted) co_return noted.error();
  if (*noted) co_return result<void>();
  const auto who = co_await with_.grants.grant(tenant);
  if (!who) co_return who.error();
  const auto& home = with_.groups.home_of(tenant);
  // It may come back at any moment: only what was there while it had no collection goes.
  const auto directory = with_.node.data_dir / to_string(tenant);
  auto list = [directory] { return contents_of(directory); };
  const auto left = co_await run_blocking(with_.node.rt, std::move(list));
  if (!left) co_return left.error();
  const auto account = co_await with_.roll.account(tenant);
  if (!account) co_return account.error();
  const bool is_back = !home.status->elsewhere && *account && (*account)->now.has_data();
  if (is_back) {
    // A tenant that is awake has removed the files of collections that are gone.
    if (const auto awake = co_await wake(tenant); !awake) co_return awake;
  } else {
    end_tenant end{tenant};
    static_cast<void>(co_await tell_directory(std::move(end)));
    auto remove = [directory, old = *left, has_database = with_.node.kv.has_tenant_databases()] {
      for (const auto& path : old)
        if (!has_database || path.filename() != "kv") std::filesystem::remove_all(path);
      std::error_code not_empty;
      std::filesystem::remove(directory, not_empty);
    };
    if (const auto gone = co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, std::move(remove)); !gone) co_return gone;
  }
  if (sweep_backups_)
    if (const auto swept = co_await sweep_backups_(tenant, erased.standing.since_ms); !swept) co_return swept;
  if (erased.standing.certificate.find(R"("backups":"erased")") != std::string::npos)
    if (const auto removed = co_await remove_exports(tenant, erased.standing.since_ms); !removed) co_return removed;
  // No more of the log than has to go: a member that lacks any of it needs a copy of the state. In group 0 the standing follows the erasure.
  const log_index erased_at(home.id == group_id{} ? erased.version - 1 : home.status->applied.load());
  if (const auto removed = co_await remove_from_disk(*who, erased_at, false); !removed) co_return removed;
  co_return co_await note_cleaned(tenant, erased.standing.deletions);
}

}  // namespace waggle
