// Checking a backup of the whole cluster, and bringing it back. What is done is on record as it is done, so that a restore that broke off goes on.
#include <algorithm>
#include <limits>
#include <map>
#include <set>

#include "actors/cluster_backup/cluster_keeper.hpp"
#include "actors/protocol/hub_account_records.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/tenancy/tenant_standing.hpp"
#include "storage/format_gate.hpp"
#include "storage/json/record_reader.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::size_t lanes = 2, records_per_entry = 256;
constexpr std::string_view restored_space = "cluster_restored";  ///< node records by tenant: it has everything

std::string progress_text(const std::string& backup, std::uint64_t control) {
  std::string text;
  json_writer(text).begin_object().member("backup_id", backup).member("control", control).end_object();
  return text;
}

/// Instead of how many records are there: all tenants are, and may have been written to.
constexpr std::uint64_t all_is_there = std::numeric_limits<std::uint32_t>::max();

put_record_op put_progress(const std::string& backup, std::uint64_t control) {
  return {std::string(cluster_backups_space), std::string(restoring_key), progress_text(backup, control), std::nullopt};
}

/// Nobody gets in until the tenant has everything.
std::string fence(std::int64_t now_ms) {
  tenant_standing closed;
  closed.state = tenant_state::suspended;
  closed.since_ms = now_ms;
  return encode_standing(closed);
}

/// An erasure that was going on begins anew, and has its end and its receipt here.
control_record with_erasure_due(control_record one) {
  const auto standing = one.space == standings_space ? decode_standing(one.value) : result<tenant_standing>(tenant_standing{});
  if (!standing || standing->state != tenant_state::deleting) return one;
  auto due = *standing;
  due.state = tenant_state::suspended;
  due.delete_at_ms = 1;
  one.value = encode_standing(due);
  return one;
}

/// What stands of a tenant when it is back; none: nothing. Whoever's data the backup has not is kept out: an empty database is not theirs.
result<std::optional<std::string>> standing_then(const std::map<std::string, std::string>& standings, const saved_tenant& tenant, std::int64_t now_ms) {
  const auto saved = standings.find(to_string(tenant.tenant));
  const bool lost = !tenant.problem.empty();
  if (saved == standings.end()) return lost ? std::optional(fence(now_ms)) : std::nullopt;
  auto standing = decode_standing(saved->second);
  if (!standing) return standing.error();
  // It was erased once, and has come back since.
  if (standing->state == tenant_state::deleted && tenant.has_file()) standing->state = tenant_state::active;
  if (lost && standing->state == tenant_state::active) standing->state = tenant_state::suspended;
  return std::optional(encode_standing(*standing));
}
}  // namespace

// ---- checking ---------------------------------------------------------------------------------------------------------

cluster_keeper::reply<cluster_job> cluster_keeper::begin_verify(std::string backup) {
  auto there = co_await find(backup);
  if (!there) co_return there.error();
  co_return co_await begin(cluster_job_kind::verify, std::move(backup), there->node, std::move(there->manifest));
}

/// Every byte of every file.
cluster_keeper::reply<void> cluster_keeper::check_all(running& mine) {
  const auto& id = mine.job.backup;
  cluster_file control{id, cluster_file_kind::control};
  const auto text = co_await calls_.read_all(mine.source, std::move(control), &mine.manifest.control);
  if (!text) co_return text.error();
  auto check = [this, &mine, &id](std::size_t place) -> reply<void> {
    const auto& tenant = mine.manifest.tenants[place];
    if (!tenant.has_file()) co_return result<void>();
    cluster_file file{id, cluster_file_kind::tenant, tenant.tenant};
    std::filesystem::path nowhere;
    co_return co_await calls_.check(mine.source, std::move(file), tenant.file, std::move(nowhere));
  };
  co_return co_await for_each_tenant(mine, lanes, std::move(check));
}

// ---- restoring --------------------------------------------------------------------------------------------------------

cluster_keeper::reply<std::optional<cluster_keeper::progress>> cluster_keeper::unfinished() {
  auto read = [this] { return with_.records.read(cluster_backups_space); };
  const auto records = co_await run_blocking(with_.node.rt, std::move(read));
  if (!records) co_return records.error();
  for (const auto& one : *records) {
    if (one.key != restoring_key) continue;
    record_reader in(*one.value);
    progress now{in.text("backup_id"), in.number<std::uint64_t>("control")};
    auto known = in.finish(std::move(now), "how far a restore of the cluster is");
    if (!known) co_return known.error();
    co_return std::move(*known);
  }
  co_return std::nullopt;
}

cluster_keeper::reply<void> cluster_keeper::must_be_empty() {
  const auto occupant = co_await with_.roll.first_with_data();
  if (!occupant) co_return occupant.error();
  if (!*occupant) co_return result<void>();
  co_return failure(ec::conflict, "This cluster is not empty: tenant " + to_string((*occupant)->tenant) + " has " +
                                      std::to_string((*occupant)->account.now.collections) + " collections. Restore into a new cluster");
}

cluster_keeper::reply<cluster_job> cluster_keeper::begin_restore(std::string backup) {
  const auto before = co_await unfinished();
  if (!before) co_return before.error();
  if (*before && (*before)->backup != backup)
    co_return failure(ec::conflict, "The restore of backup " + (*before)->backup + " is unfinished; run it again to resume it, or start over with empty data directories");
  if (!*before)
    if (const auto empty = co_await must_be_empty(); !empty) co_return empty.error();
  auto there = co_await find(backup);
  if (!there) co_return there.error();
  co_return co_await begin(cluster_job_kind::restore, std::move(backup), there->node, std::move(there->manifest));
}

cluster_keeper::reply<void> cluster_keeper::bring_back(running& mine) {
  const auto& id = mine.job.backup;
  if (const auto whole = co_await check_all(mine); !whole) co_return whole;
  mine.attempt.done = 0;
  cluster_file control{id, cluster_file_kind::control};
  const auto text = co_await calls_.read_all(mine.source, std::move(control), &mine.manifest.control);
  if (!text) co_return text.error();
  const auto saved = decode_control(*text);
  if (!saved) co_return saved.error();
  auto before = co_await unfinished();
  if (!before) co_return before.error();
  if (!*before) {
    if (const auto empty = co_await must_be_empty(); !empty) co_return empty;
    std::vector<operation> first{put_progress(id, 0)};
    if (const auto begun = co_await with_.records.write(std::move(first), true); !begun) co_return begun;
    before->emplace();
  }
  if ((*before)->control == all_is_there) co_return co_await forget_marks(mine);
  if (const auto brought = co_await bring_control(mine, *saved, (*before)->control); !brought) co_return brought;

  std::map<std::string, std::string> standings;
  for (const auto& one : *saved)
    if (one.space == standings_space) standings[one.key] = one.value;
  auto unpack = [this, &mine, &standings](std::size_t place) -> reply<void> {
    const auto& tenant = mine.manifest.tenants[place];
    // Asked anew for each: another node may have gone on with this restore meanwhile, and let the tenant in.
    auto look = [this, &tenant] { return with_.records.has(restored_space, to_string(tenant.tenant)); };
    const auto restored = co_await run_blocking(with_.node.rt, std::move(look));
    if (!restored) co_return restored.error();
    if (*restored) co_return result<void>();
    co_return co_await unpack_one(mine, tenant, standings);
  };
  if (const auto all = co_await for_each_tenant(mine, lanes, std::move(unpack)); !all) co_return all;

  for (const auto node : nodes()) {
    std::string unfinished = id;
    static_cast<void>(co_await calls_.remove(node, std::move(unfinished), true));
  }
  co_return co_await forget_marks(mine);
}

/// The last entry says that it is done: until then it can go on.
cluster_keeper::reply<void> cluster_keeper::forget_marks(const running& mine) {
  std::vector<operation> entry{put_progress(mine.job.backup, all_is_there)};
  for (const auto& tenant : mine.manifest.tenants) {
    entry.emplace_back(erase_record_op{std::string(restored_space), to_string(tenant.tenant)});
    if (entry.size() < records_per_entry) continue;
    auto full = std::exchange(entry, std::vector<operation>());
    if (const auto gone = co_await with_.records.write(std::move(full), false); !gone) co_return gone;
  }
  auto job = mine.job;
  job.tenants = job.tenants_done = mine.manifest.tenants.size();
  job.missing = mine.manifest.missing();
  const result<void> good;
  job.end_with(good, false, with_.node.time.unix_ms());
  entry.emplace_back(put_cluster_job(job));
  if (format_gate::allows(format_gate::release_0_4)) entry.emplace_back(restore_record({mine.manifest.created_ms, job.ended_ms}));
  entry.emplace_back(erase_record_op{std::string(cluster_backups_space), std::string(restoring_key)});
  co_return co_await with_.records.write(std::move(entry), false);
}

/// `from`: so many of them are there. Each entry says how far it is.
cluster_keeper::reply<void> cluster_keeper::bring_control(running& mine, const std::vector<control_record>& saved, std::uint64_t from) {
  const auto now_ms = with_.node.time.unix_ms();
  std::set<std::string> kept_out;
  for (const auto& tenant : mine.manifest.tenants)
    if ((tenant.has_file() || !tenant.problem.empty()) && !tenant.tenant.is_nil()) kept_out.insert(to_string(tenant.tenant));
  std::vector<control_record> all;
  for (const auto& tenant : kept_out) all.push_back({std::string(standings_space), tenant, fence(now_ms)});
  for (const auto& one : saved)
    if (one.space != standings_space || !kept_out.contains(one.key)) all.push_back(with_erasure_due(one));
  auto read = [this]() -> result<std::set<std::string>> {
    const auto users = with_.records.read("users");
    if (!users) return users.error();
    std::set<std::string> names;
    for (const auto& one : *users) names.insert(one.key);
    return names;
  };
  // Who administrates the new cluster keeps the password that it has here.
  const auto users = co_await run_blocking(with_.node.rt, std::move(read));
  if (!users) co_return users.error();
  while (from < all.size()) {
    if (mine.attempt.stopped()) co_return failure(ec::shutting_down);
    std::vector<operation> entry;
    for (std::size_t n = 0; n < records_per_entry && from < all.size(); ++n, ++from) {
      const auto& one = all[from];
      if (one.space != "users" || !users->contains(one.key)) entry.emplace_back(put_record_op{one.space, one.key, one.value, std::nullopt});
    }
    entry.emplace_back(put_progress(mine.job.backup, from));
    if (const auto written = co_await with_.records.write(std::move(entry), true); !written) co_return written;
  }
  co_return result<void>();
}

cluster_keeper::reply<void> cluster_keeper::unpack_one(running& mine, const saved_tenant& tenant, const std::map<std::string, std::string>& standings) {
  auto unpack = [this, &mine, &tenant](std::uint64_t leader) -> reply<void> {
    std::string backup = mine.job.backup;
    auto saved = tenant;
    co_return co_await calls_.unpack(leader, mine.source, std::move(backup), std::move(saved));
  };
  const bool lost = !tenant.problem.empty();
  if (!lost)
    if (const auto there = co_await where_led(mine, tenant.tenant, std::move(unpack)); !there) co_return there;
  auto key = to_string(tenant.tenant);
  std::vector<operation> changes;
  if ((tenant.has_file() || lost) && !tenant.tenant.is_nil()) {
    auto standing = standing_then(standings, tenant, with_.node.time.unix_ms());
    if (!standing) co_return standing.error();
    if (*standing)
      changes.emplace_back(put_record_op{std::string(standings_space), key, std::move(**standing), std::nullopt});
    else
      changes.emplace_back(erase_record_op{std::string(standings_space), key});
  }
  changes.emplace_back(put_record_op{std::string(restored_space), std::move(key), "{}", std::nullopt});
  co_return co_await with_.records.write(std::move(changes), false);
}

}  // namespace waggle
