// Making a backup of the whole cluster. The control plane is read last: who was suspended or revoked meanwhile is so in the backup, too.
#include <algorithm>

#include "actors/cluster_backup/cluster_keeper.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/tenancy/tenant_standing.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/backup/cluster_encryption.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::size_t backup_lanes = 4, backup_page_tenants = 256;

result<file_facts> write_whole(const std::filesystem::path& path, const std::string& text) {
  constexpr int as_it_is = 0;
  const auto out = packed_output::create(path, as_it_is);
  if (!out) return out.error();
  if (auto written = (*out)->write(text); !written) return written.error();
  return (*out)->finish();
}

/// A backup without anybody in it, because nobody could be read, is none.
result<void> has_something(const cluster_manifest& manifest) {
  const auto lost = std::ranges::find_if(manifest.tenants, [](const auto& one) { return !one.problem.empty(); });
  if (lost == manifest.tenants.end() || std::ranges::any_of(manifest.tenants, &saved_tenant::has_file)) return {};
  return failure(ec::tenant_unavailable, lost->problem);
}
}  // namespace

cluster_keeper::reply<cluster_job> cluster_keeper::begin_backup(std::string request_key) {
  auto id = job_id_of(tenant_id{}, request_key);
  if (!request_key.empty()) {
    const auto all = co_await jobs();
    if (!all) co_return all.error();
    // The same request came before.
    for (const auto& job : *all)
      if (job.id == id) co_return job;
  }
  if (with_.restoring.on()) co_return failure(ec::conflict, "A cluster restore is unfinished; run it again to resume it");
  constexpr std::uint64_t none = 0;
  cluster_manifest manifest;
  co_return co_await begin(cluster_job_kind::backup, std::move(id), none, std::move(manifest));
}

cluster_keeper::reply<void> cluster_keeper::make(running& mine) {
  const auto& id = mine.job.backup;
  auto prepare = [this, &id] {
    static_cast<void>(folder_.remove(id, true));  // what an attempt that threw has left
    return folder_.begin(id, true);
  };
  result<void> done = co_await run_blocking(with_.node.rt, std::move(prepare));
  if (done) done = co_await find_tenants(mine);
  if (done) {
    auto pack = [this, &mine](std::size_t place) { return pack_one(mine, mine.manifest.tenants[place]); };
    done = co_await for_each_tenant(mine, backup_lanes, std::move(pack));
  }
  if (done) done = has_something(mine.manifest);
  if (done) done = co_await save_control(mine);
  if (done) done = co_await finish(mine);
  for (const auto node : nodes()) {
    std::string unfinished = id;
    static_cast<void>(co_await calls_.remove(node, std::move(unfinished), true));
  }
  if (done) co_await retire(mine.manifest.cluster);
  co_return done;
}

cluster_keeper::reply<void> cluster_keeper::find_tenants(running& mine) {
  auto& all = mine.manifest.tenants;
  if (with_.node.kv.has_tenant_databases()) all.emplace_back();  // nobody's: the roll has those with a database of their own
  std::optional<tenant_id> after;
  do {
    const auto page = co_await with_.roll.page(after, backup_page_tenants);
    if (!page) co_return page.error();
    for (const auto& line : *page)
      if (!line.tenant.is_nil() || all.empty()) all.emplace_back().tenant = line.tenant;
    after = page->empty() ? std::nullopt : std::optional(page->back().tenant);
  } while (after && !mine.attempt.stopped());
  mine.attempt.total = all.size();
  co_return result<void>();
}

/// On this node's disk, whoever leads the tenant.
cluster_keeper::reply<void> cluster_keeper::pack_one(running& mine, saved_tenant& tenant) {
  const auto whose = tenant.tenant;
  constexpr std::int64_t passing_us = 3'000'000;  // an error of the disk shuts a tenant out for a second
  const auto believed_us = with_.node.time.steady_us() + passing_us;
  auto pack = [this, &mine, &tenant, whose, believed_us](std::uint64_t leader) -> reply<void> {
    std::string backup = mine.job.backup;
    auto packed = co_await calls_.pack(leader, std::move(backup), whose);
    if (!packed && packed.error().code == ec::tenant_unavailable && with_.node.time.steady_us() < believed_us) co_return failure(ec::not_ready);
    if (!packed) co_return packed.error();
    tenant = std::move(*packed);
    const cluster_file file{mine.job.backup, cluster_file_kind::tenant, whose, true};
    const auto path = folder_.path(file);
    if (!tenant.has_file() || leader == calls_.self()) co_return result<void>();
    // It is here already when the nodes share the directory and the master key.
    auto look = [&path, &tenant]() -> result<bool> { return is_as_written_here(path, tenant.file.bytes); };
    const auto here = co_await run_blocking(with_.node.rt, std::move(look));
    if (!here) co_return here.error();
    if (*here) co_return result<void>();
    // If they share only the directory, the leader reads from `path` meanwhile.
    const std::filesystem::path copy = path.string() + ".copy";
    auto copied = co_await calls_.check(leader, file, tenant.file, copy);
    std::error_code failed;
    if (copied) std::filesystem::rename(copy, path, failed);
    if (failed) copied = failure(ec::io_error, "backup.cluster_dir can't be used: " + failed.message());
    if (!copied) std::filesystem::remove(copy, failed);
    co_return copied;
  };
  const auto done = co_await where_led(mine, whose, std::move(pack));
  if (done || done.error().code != ec::tenant_unavailable) co_return done;
  log_event(log_level::error, "backups", "a tenant can't be read, and is missing in the backup of the cluster",
            {{"tenant", to_string(whose)}, {"backup", mine.job.backup}, {"why", done.error().message}});
  std::error_code ignored;  // of an attempt that broke off
  std::filesystem::remove(folder_.path({mine.job.backup, cluster_file_kind::tenant, whose, true}), ignored);
  tenant = {};
  tenant.tenant = whose;
  tenant.problem = done.error().message;
  co_return result<void>();
}

cluster_keeper::reply<std::string> cluster_keeper::identity() {
  auto read = [this] { return with_.records.read(cluster_backups_space); };
  const auto records = co_await run_blocking(with_.node.rt, std::move(read));
  if (!records) co_return records.error();
  for (const auto& one : *records)
    if (one.key == identity_key) co_return *one.value;
  auto fresh = new_uuid_v4();
  put_record_op put{std::string(cluster_backups_space), std::string(identity_key), fresh, 0};
  std::vector<operation> changes{std::move(put)};
  if (const auto kept = co_await with_.records.write(std::move(changes), false); !kept) co_return kept.error();
  co_return fresh;
}

cluster_keeper::reply<void> cluster_keeper::save_control(running& mine) {
  auto& manifest = mine.manifest;
  auto save = [this, &mine, &manifest]() -> result<void> {
    std::vector<control_record> all;
    for (const auto space : control_spaces) {
      const auto records = with_.records.read(space);
      if (!records) return records.error();
      for (const auto& one : *records) all.push_back({std::string(space), one.key, *one.value});
    }
    // Who was erased while the backup was made is not in it.
    for (const auto& one : all) {
      tenant_id tenant;
      if (one.space != standings_space || !parse_uuid(one.key, tenant.bytes)) continue;
      const auto standing = decode_standing(one.value);
      if (!standing) return standing.error();
      const auto there = std::ranges::find(manifest.tenants, tenant, &saved_tenant::tenant);
      // One that was erased before may have come back.
      const bool erased = standing->state == tenant_state::deleted && standing->since_ms >= mine.job.begun_ms;
      if ((standing->state != tenant_state::deleting && !erased) || there == manifest.tenants.end()) continue;
      std::error_code ignored;
      std::filesystem::remove(folder_.path({mine.job.backup, cluster_file_kind::tenant, tenant, true}), ignored);
      there->file = {};
      there->collections.clear();
      there->problem.clear();
    }
    const auto written = write_whole(folder_.path({mine.job.backup, cluster_file_kind::control, {}, true}), encode_control(all));
    if (!written) return written.error();
    manifest.control = *written;
    manifest.records = all.size();
    return {};
  };
  co_return co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, std::move(save));
}

cluster_keeper::reply<void> cluster_keeper::finish(running& mine) {
  auto& manifest = mine.manifest;
  auto own = co_await identity();
  if (!own) co_return own.error();
  manifest.id = mine.job.backup;
  manifest.created_ms = mine.job.begun_ms;
  manifest.cluster = std::move(*own);
  manifest.made_by = with_.node_id;
  auto write = [this, &manifest]() -> result<void> {
    const auto written = write_whole(folder_.path({manifest.id, cluster_file_kind::manifest, {}, true}), encode_manifest(manifest));
    return written ? folder_.finish(manifest.id) : written.error();
  };
  if (!mine.attempt.commit()) co_return failure(ec::shutting_down);
  co_return co_await run_blocking(with_.node.rt, std::move(write));
}

boost::asio::awaitable<void> cluster_keeper::retire(std::string cluster) {
  if (with_.config.keep == 0) co_return;
  auto all = co_await list();
  if (!all) co_return;
  // Those without some tenants are counted apart: they never push out what has everything.
  std::size_t whole = 0, others = 0;
  for (const auto& old : all->backups) {
    if (old.cluster != cluster || (old.missing > 0 ? others : whole)++ < with_.config.keep) continue;
    std::string id = old.id;
    const auto gone = co_await calls_.remove(old.node, std::move(id), false);
    log_event(gone ? log_level::info : log_level::warn, "backups", gone ? "an old backup of the cluster was deleted" : "an old backup of the cluster can't be deleted",
              {{"backup", old.id}});
  }
}

}  // namespace waggle
