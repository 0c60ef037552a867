#include "actors/archive/archive_restorer.hpp"

#include "actors/archive/restored_keys.hpp"
#include "actors/protocol/hub_account_records.hpp"
#include "base/log.hpp"
#include "storage/apply/annex.hpp"
#include "storage/backup/backup_record.hpp"
#include "storage/backup/cluster_job.hpp"

namespace waggle {
namespace {
using restore_phase = archive_restore::phase;

archive_reply<void> write_in_entries(const archive_context& with, std::vector<operation> changes) {
  constexpr std::size_t records_per_entry = 256;
  for (std::span rest(changes); !rest.empty();) {
    const auto some = rest.first(std::min(rest.size(), records_per_entry));
    rest = rest.subspan(some.size());
    std::vector<operation> entry(std::make_move_iterator(some.begin()), std::make_move_iterator(some.end()));
    if (const auto written = co_await with.write_records(std::move(entry)); !written) co_return written;
  }
  co_return result<void>();
}

std::vector<archive_timeline> timelines_before(const owner_document& owner, const archive_restore& restore) {
  return {owner.timelines.begin(), std::ranges::find(owner.timelines, restore.timeline, &archive_timeline::number)};
}

/// A tenant's backup comes back if its file has outlived the nodes. One that was on its way to the bucket is removed.
std::optional<put_record_op> restored_backup(record_change record, bool shares_files) {
  auto backup = decode_backup(record.value.value_or(""));
  if (!backup || (!shares_files && backup->remote == backup_remote::none)) return std::nullopt;
  backup->nodes.clear();
  if (!shares_files && backup->remote == backup_remote::pending)
    record.space = std::string(bucket_leftovers_prefix) + to_string(backup->user);
  return put_record_op{std::move(record.space), std::move(record.key), encode_backup(*backup), std::nullopt};
}

/// Repeating the attempt would not help.
bool is_lasting(const failure& why) {
  return why.code == ec::backup_corrupt || why.code == ec::invalid_backup || why.code == ec::precondition_failed ||
         why.code == ec::corrupt_data || why.reason == failure_reason::wrong_backup_key;
}
}  // namespace

result<void> check_restorable(const owner_document& owner, std::int64_t at_ms, std::int64_t now_ms) {
  if (at_ms == newest_time) return {};
  if (at_ms > now_ms) return failure::validation("at", "is in the future");
  if (at_ms >= owner.earliest_ms) return {};
  return failure::validation("at", "is before " + format_rfc3339(owner.earliest_ms) + ", where the archive begins");
}

archive_reply<void> archive_restorer::begin(std::int64_t at_ms) {
  const auto found = co_await ownership_.check();
  if (found.now == archive_ownership::state::unreachable) co_return found.why;
  const auto before = with_.registry.restore();
  if (found.now != archive_ownership::state::foreign) {
    if (before && before->at_ms == at_ms && before->timeline == with_.registry.timeline()) co_return result<void>();
    if (before)
      co_return failure(ec::conflict, "This cluster was restored already; for another time, start an empty one");
    co_return failure(ec::conflict, "The archive at " + with_.location +
                                        " has no other cluster's data; check the archive settings of all nodes");
  }
  const auto owner = found.newest.value_or(archive_ownership::owner_object()).document;
  if (const auto fits = check_restorable(owner, at_ms, with_.node.time.unix_ms()); !fits) co_return fits;
  const auto occupant = co_await with_.roll.first_with_data();
  if (!occupant) co_return occupant.error();
  if (*occupant)
    co_return failure(ec::conflict, "This cluster is not empty: tenant " + to_string((*occupant)->tenant) +
                                        " has data. Restore into a new cluster");
  // With the wrong master key, the archive stays its owner's.
  const stream_name control{control_stream};
  const auto key = co_await keys_.find(control);
  if (!key) co_return key.error();
  if (!*key) co_return damaged_object(control.key_object());
  if (!with_.is_multi_tenant) {
    std::string prefix(stream_keys_folder), from_start;
    const auto streams = co_await with_.list_page(std::move(prefix), std::move(from_start));
    if (!streams) co_return streams.error();
    for (const auto& one : streams->objects)
      if (const auto name = stream_name::parse(std::string_view(one.key).substr(stream_keys_folder.size()));
          name && !name->stream.owner.is_nil() && !is_annex(name->stream.owner))
        co_return failure(ec::conflict,
                          "The archive has tenants, but this cluster is not in multi-tenant mode; start it with the "
                          "old configuration (hub.enabled, or cluster.enabled and cluster.trust)");
  }
  const auto claim = ownership_.claim_after(found.newest, at_ms);
  const archive_restore restore{.timeline = claim.timeline.number,
                                .at_ms = at_ms,
                                .lost_ms = std::min(at_ms, owner.written_ms),
                                .version = before ? before->version : 0};
  put_record_op pause{std::string(cluster_backups_space), std::string(restoring_key), R"({"backup_id":"archive"})", {}};
  std::vector<operation> records{record_of(claim), record_of(restore), std::move(pause)};
  co_return co_await with_.write_records(std::move(records));
}

archive_reply<void> archive_restorer::retry(tenant_id tenant, std::int64_t at_ms) {
  auto pending = with_.registry.pending(tenant);
  if (!pending || pending->error.empty())
    co_return failure(ec::conflict,
                      "The restore of this tenant has not failed; to take a tenant back in time, run `wagglectl "
                      "backup restore --user TENANT --from-archive --at TIME`");
  if (at_ms != newest_time && at_ms > with_.node.time.unix_ms())
    co_return failure::validation("at", "is in the future");
  pending->at_ms = std::min(at_ms, with_.registry.restore().value_or(archive_restore()).at_ms);
  pending->error.clear();
  std::vector<operation> record{record_of(tenant, *pending)};
  co_return co_await with_.write_records(std::move(record));
}

std::shared_ptr<archive_fetcher> archive_restorer::fetcher() {
  const std::lock_guard guard(lock_);
  if (!fetcher_) fetcher_ = std::make_shared<archive_fetcher>(with_, keys_);
  return fetcher_;
}

std::string archive_restorer::problem() const {
  const std::lock_guard guard(lock_);
  return problem_;
}

boost::asio::awaitable<void> archive_restorer::run() {
  constexpr std::chrono::milliseconds look_every(250), after_failure(2000);
  const auto& registry = with_.registry;
  for (bool goes_on = true; goes_on;) {
    const auto restore = registry.restore();
    const auto owner = restore && (restore->now != restore_phase::done || registry.pending_count() != 0)
                           ? ownership_.own_document()
                           : std::nullopt;
    const auto count = registry.pending_count();
    bool is_left = false;
    registry.each_pending([&is_left](const auto&, const auto& one) { return !(is_left = one.error.empty()); });
    result<void> done;
    if (owner && restore->now == restore_phase::control && with_.leads(control_stream))
      done = co_await restore_control(*restore, timelines_before(*owner, *restore));
    else if (owner && restore->now == restore_phase::tenants && !is_left && with_.leads(control_stream))
      done = co_await finish(*restore);
    if (owner && !registry.restores_control()) start_tenants();
    {
      const std::lock_guard guard(lock_);
      problem_ = done ? "" : done.error().message;
      if (!is_left && !registry.restores_control() && count == registry.pending_count()) fetcher_.reset();
    }
    if (!done)
      log_event(log_level::error, "archive", "a step of the restore failed, and is repeated",
                {{"why", done.error().message}, {"detail", done.error().log_text}});
    const auto has_changed = [&registry, count] { return registry.pending_count() != count; };
    auto waiting = with_.tasks.wait(registry.changed, has_changed, done ? look_every : after_failure);
    goes_on = co_await std::move(waiting);
  }
}

// ---- the control plane ----------------------------------------------------------------------------------------------

/// Always its newest state, whatever time the data goes back to: so no restore undoes a decision.
archive_reply<void> archive_restorer::restore_control(archive_restore restore, std::vector<archive_timeline> earlier) {
  std::vector<timeline_cut> newest;
  for (auto one = earlier.rbegin(); one != earlier.rend(); ++one) newest.push_back({one->number});
  const auto reader = fetcher();
  const stream_name name{control_stream};
  const auto control = co_await reader->fetch(name, std::move(newest), with_.jobs.stop_flag());
  if (!control) co_return control.error();
  if (!control->time_ms) co_return damaged_object(name.checkpoints_prefix());
  if (const auto written = co_await write_control_records(*control->store); !written) co_return written;
  if (const auto listed = co_await list_pending_tenants(restore.at_ms); !listed) co_return listed;
  if (const auto opened = co_await open_accounts_of_erased(); !opened) co_return opened;
  const auto batches = co_await reader->read_batches(cuts_at(earlier, restore.at_ms).front());
  if (!batches) co_return batches.error();
  restore.damaged = (*batches)->damaged;
  restore.now = restore_phase::tenants;
  log_event(log_level::info, "archive", "the control plane is restored", {{"tenants", with_.registry.pending_count()}});
  std::vector<operation> record{record_of(restore)};
  co_return co_await with_.write_records(std::move(record));
}

archive_reply<void> archive_restorer::write_control_records(kv_store& scratch) {
  auto read = [this, &scratch]() -> result<std::vector<operation>> {
    const node_records saved(with_.book, scratch);
    const auto spaces = saved.spaces("");
    if (!spaces) return spaces.error();
    std::vector<operation> all;
    for (const auto& space : *spaces) {
      auto records = saved.read(space);
      if (!records) return records.error();
      for (auto& one : *records) {
        // Whoever administers the new cluster keeps the password that it has here.
        const auto is_known = space == "users" ? with_.records.has(space, one.key) : result<bool>(false);
        if (!is_known) return is_known.error();
        if (*is_known || !is_archived_space(space)) continue;
        if (!space.starts_with(backups_space_prefix))
          all.emplace_back(put_record_op{space, std::move(one.key), one.value.value_or(""), std::nullopt});
        else if (auto backup = restored_backup(std::move(one), with_.shares_backups))
          all.emplace_back(std::move(*backup));
      }
    }
    return all;
  };
  auto all = co_await with_.run(std::move(read));
  if (!all) co_return all.error();
  co_return co_await write_in_entries(with_, std::move(*all));
}

archive_reply<void> archive_restorer::list_pending_tenants(std::int64_t at_ms) {
  std::string prefix(stream_keys_folder);
  const auto listed = co_await with_.list_all(std::move(prefix));
  if (!listed) co_return listed.error();
  std::vector<operation> all;
  for (const auto& one : *listed) {
    const auto name = stream_name::parse(std::string_view(one.key).substr(stream_keys_folder.size()));
    if (!name || name->stream.is_control || is_annex(name->stream.owner) || with_.is_erased(*name)) continue;
    all.emplace_back(record_of(name->stream.owner, {name->generation, at_ms}));
  }
  co_return co_await write_in_entries(with_, std::move(all));
}

/// The lost cluster may not have told HiveHub that they hold nothing. An account gets a report.
archive_reply<void> archive_restorer::open_accounts_of_erased() {
  const auto is_erased = [](const tenant_standing& one) {
    return one.state == tenant_state::deleting || one.state == tenant_state::deleted;
  };
  std::map<group_id, count_reads_op> no_usage;
  for (const auto& tenant : with_.standings.select(is_erased))
    if (!is_annex(tenant) && !with_.registry.pending(tenant))
      no_usage[with_.groups.home_of(tenant).id].lines.emplace_back().tenant = tenant;
  for (auto& one : no_usage) {
    const request_id none;
    if (const auto opened = co_await with_.book.enter_reads(one.first, std::move(one.second), none); !opened)
      co_return opened.error();
  }
  co_return result<void>();
}

archive_reply<void> archive_restorer::finish(archive_restore restore) {
  restore.now = restore_phase::done;
  const lost_period lost{restore.lost_ms, with_.node.time.unix_ms()};
  erase_record_op go_on{std::string(cluster_backups_space), std::string(restoring_key)};
  std::vector<operation> records{record_of(restore), restore_record(lost), std::move(go_on)};
  const auto done = co_await with_.write_records(std::move(records));
  if (done)
    log_event(log_level::info, "archive", "the restore has ended",
              {{"failed_tenants", with_.registry.pending_count()}});
  co_return done;
}

// ---- tenants --------------------------------------------------------------------------------------------------------

void archive_restorer::hurry(const tenant_id& tenant) {
  if (with_.groups.leads(tenant) && !with_.registry.restores_control() && ownership_.own_document())
    with_.jobs.join_or_run({job_class::archive_restore, tenant}, [this](durable_job& job) { return run_tenant(job); });
}

/// Half of the turns stay free for the tenants that requests wait for.
void archive_restorer::start_tenants() {
  constexpr std::size_t at_once = 4;
  std::vector<tenant_id> next;
  with_.registry.each_pending([&](const tenant_id& tenant, const pending_tenant& one) {
    if (with_.groups.leads(tenant) && (one.error.empty() || with_.is_erased({{tenant}, one.generation})))
      next.push_back(tenant);
    return next.size() < at_once;
  });
  for (const auto& tenant : next) hurry(tenant);
}

archive_reply<void> archive_restorer::run_tenant(durable_job& job) {
  const auto tenant = job.slot.owner;
  auto turn = co_await turns_.acquire();
  auto pending = with_.registry.pending(tenant);
  if (!pending) co_return result<void>();
  const stream_name name{{tenant}, pending->generation};
  result<void> done;
  if (!with_.is_erased(name)) {
    if (!pending->error.empty()) co_return done;
    done = co_await restore_tenant(job, *pending);
  }
  turn.reset();
  std::vector<operation> record;
  if (done || done.error().code == ec::collection_already_exists || with_.is_erased(name)) {
    record.emplace_back(erase_record_op{std::string(pending_tenants_space), to_string(tenant)});
    co_return co_await with_.write_records(std::move(record));
  }
  if (job.stopped()) co_return done;
  log_event(log_level::error, "archive", "a tenant was not restored",
            {{"tenant", to_string(tenant)}, {"why", done.error().message}, {"detail", done.error().log_text}});
  if (!is_lasting(done.error())) {
    constexpr std::chrono::seconds before_next_attempt(1);
    co_await job.sleep(before_next_attempt);
    co_return done;
  }
  pending->error = done.error().message;
  record.emplace_back(record_of(tenant, *pending));
  co_return co_await with_.write_records(std::move(record));
}

archive_reply<void> archive_restorer::restore_tenant(durable_job& job, pending_tenant pending) {
  const stream_name name{{job.slot.owner}, pending.generation};
  const auto owner = ownership_.own_document();
  const auto restore = with_.registry.restore();
  if (!owner || !restore) co_return failure(ec::not_ready, "The archive is not this cluster's");
  const auto reader = fetcher();
  auto cuts = cuts_at(timelines_before(*owner, *restore), pending.at_ms);
  // After an earlier restore to a time, a tenant that is younger than that has no state in any cut.
  const bool expects_state = std::ranges::all_of(cuts, [](const auto& cut) { return cut.until_ms == newest_time; });
  const auto fetched = co_await reader->fetch(name, std::move(cuts), job.stop_flag());
  if (!fetched) co_return fetched.error();
  if (!fetched->time_ms)
    if (const auto fits = check_restorable(*owner, pending.at_ms, newest_time); !fits)
      co_return failure(ec::backup_corrupt, fits.error().message);
  if (!fetched->time_ms && expects_state)
    co_return failure(ec::backup_corrupt,
                      "The archive has no finished checkpoint of this tenant; restore it to any time to let it begin "
                      "empty");
  co_return co_await send_restored_keys(with_, name, *fetched->store, job.stop_flag());
}

}  // namespace waggle
