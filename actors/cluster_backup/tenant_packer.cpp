#include "actors/cluster_backup/tenant_packer.hpp"

#include <algorithm>

#include "actors/backup/graph_source.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/checksum.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/usage_history.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/backup/native_writer.hpp"
#include "storage/format_gate.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr auto own_pool = work_class::backup;  ///< all that takes long: tenants' own work and restores find theirs free

saved_account account_of(const tenant_record& record) {
  const auto& used = record.now.total;
  return {record.month, record.month_requests, used.api_requests, used.search_count, used.cpu_us, used.bytes_in, used.bytes_out, used.models, used.total_cpu_us};
}

result<saved_tenant> write_file(const node_services& node, const std::string& backup, const tenant_context& who, const std::filesystem::path& into,
                                const work_watch& watch) {
  const auto& tenant = who.tenant();
  auto view = tenant_view::take_between_writes(node.kv, who, node.time.unix_ms());
  if (!view) return view.error();
  if (const auto pinned = view->pin(node.pin_shards); !pinned) return pinned.error();
  saved_tenant out;
  out.tenant = tenant;
  out.lsn = view->lsn();
  if (!view->snapshot()) return out;
  const auto account = load_account(write_overlay(node.kv, view->snapshot()), tenant);
  if (!account) return account.error();
  if (*account) out.account = account_of(**account);
  std::vector<const viewed_collection*> all;
  backup_record about;
  about.id = backup;
  about.user = tenant;
  about.name = "cluster";
  about.created_ms = view->now_ms();
  about.lsn = view->lsn();
  about.native = true;
  for (const auto& one : view->collections()) {
    all.push_back(&one);
    about.collections.push_back(one.record.config.name);
    about.vectors += one.points;
    out.collections.push_back({one.record.config.name, one.record.uuid, one.points});
  }
  if (all.empty()) return out;
  constexpr int as_it_is = 0;
  auto file = packed_output::create(into, as_it_is);
  if (!file) return file.error();
  if (auto written = write_native_archive(*view, all, about, nullptr, own_graphs(node), **file, watch); !written) return written.error();
  const auto written = (*file)->finish();
  if (!written) return written.error();
  const auto there = facts_of(into, watch);
  if (!there) return there.error();
  if (there->sha256 != written->sha256) return failure(ec::io_error, "The tenant's backup file failed its checksum right after it was written; check the disk of backup.cluster_dir");
  out.file = *written;
  return out;
}

/// Time stands still: so usage is entered for the month to which it belongs.
class one_moment final : public clock {
 public:
  explicit one_moment(std::int64_t unix_ms) : unix_ms_(unix_ms) {}
  std::int64_t unix_ms() const override { return unix_ms_; }
  std::int64_t steady_us() const override { return system_clock().steady_us(); }

 private:
  const std::int64_t unix_ms_;
};

std::int64_t first_ms_of(std::uint32_t month) {
  if (month < 197001 || month % 100 < 1 || month % 100 > 12) return 0;
  const std::chrono::sys_days first = std::chrono::year(static_cast<int>(month / 100)) / std::chrono::month(month % 100) / std::chrono::day(1);
  return std::chrono::duration_cast<std::chrono::milliseconds>(first.time_since_epoch()).count();
}

boost::asio::awaitable<result<void>> enter_alone(ledger& book, tenant_id tenant, operation what) {
  std::vector<operation> one;
  one.push_back(std::move(what));
  const request_id once;
  const auto done = co_await book.enter(tenant, std::move(one), once);
  if (!done) co_return done.error();
  co_return result<void>();
}

/// The same one each time: what was entered before a crash counts once.
request_id usage_entry(const std::string& backup, const tenant_id& tenant, std::string_view what) {
  const auto digest = sha256(std::string(what).append(backup).append(to_string(tenant)));
  request_id id;
  std::copy_n(digest.begin(), id.bytes.size(), id.bytes.begin());
  return id;
}
}  // namespace

/// What was acknowledged by whoever led the tenant before is in the store from then on.
tenant_packer::reply<void> tenant_packer::wait_for_all(tenant_id tenant) {
  const auto& home = with_.book.groups().home_of(tenant);
  if (!with_.book.groups().leads(home)) co_return failure(ec::not_ready, "The tenant's leader has changed; retry");
  count_reads_op nothing;
  const request_id once;
  const auto entered = co_await with_.book.enter_reads(home.id, std::move(nothing), once);
  if (!entered) co_return entered.error();
  if (!with_.book.groups().leads(home)) co_return failure(ec::not_ready, "The tenant's leader has changed; retry");
  co_return result<void>();
}

tenant_packer::reply<saved_tenant> tenant_packer::pack(std::string backup, tenant_id tenant, std::filesystem::path into) {
  if (const auto all = co_await wait_for_all(tenant); !all) co_return all.error();
  const auto granted = co_await with_.grants.grant(tenant);
  if (!granted && granted.error().code != ec::tenant_not_found) co_return granted.error();
  if (!granted) {
    // It is being erased, and only its account remains.
    const auto account = co_await with_.roll.account(tenant);
    if (!account) co_return account.error();
    saved_tenant erased;
    erased.tenant = tenant;
    if (*account) erased.account = account_of(**account);
    co_return erased;
  }
  auto write = [this, backup = std::move(backup), who = *granted, into = std::move(into)]() -> result<saved_tenant> {
    auto written = write_file(with_.node, backup, who, into, work_watch(with_.stop, nullptr, &pace_));
    if (written) return written;
    auto why = written.error();
    // Whose data is damaged holds up nobody else. An error of the disk, which has details that name the collection, may pass, or another node lead.
    if (why.code == ec::corrupt_data) why.code = ec::tenant_unavailable;
    if (why.code == ec::io_error && !why.details.empty()) why.code = ec::not_ready;
    if (why.code == ec::tenant_unavailable) {
      std::error_code ignored;
      std::filesystem::remove(into, ignored);
    }
    return why;
  };
  co_return co_await run_in(with_.node.rt, own_pool, tenant_id{}, std::move(write));
}

tenant_packer::reply<void> tenant_packer::unpack(std::string backup, saved_tenant saved, std::filesystem::path from) {
  if (const auto all = co_await wait_for_all(saved.tenant); !all) co_return all;
  if (saved.has_file())
    if (const auto brought = co_await bring_collections(saved, std::move(from)); !brought) co_return brought;
  if (const auto used = co_await bring_usage(backup, saved); !used) co_return used;
  // The backup has totals but no days: neither they nor the restored points are usage of today.
  if (format_gate::allows(format_gate::release_0_4)) {
    operation restart = usage_history::restart_step();
    if (const auto undated = co_await enter_alone(with_.book, saved.tenant, std::move(restart)); !undated) co_return undated;
  }
  co_return co_await settle_usage(saved.tenant);
}

tenant_packer::reply<void> tenant_packer::bring_collections(const saved_tenant& saved, std::filesystem::path from) {
  const auto who = co_await with_.grants.grant(saved.tenant);
  if (!who) co_return failure(ec::not_ready, who.error().message);
  // An attempt that broke off may have left some.
  if (const auto dropped = co_await entries_.drop_all_aside(*who); !dropped) co_return dropped;
  auto read = [this, from] {
    auto hashed = with_.bounds;
    hashed.hash = true;
    return contents_of(archive_reader::open({from}, hashed), with_.stop);
  };
  const auto all = co_await run_in(with_.node.rt, own_pool, tenant_id{}, std::move(read));
  if (!all) co_return all.error();
  auto open = [this, from] { return archive_reader::open({from}, with_.bounds); };
  const auto reader = co_await run_in(with_.node.rt, work_class::maintenance, saved.tenant, std::move(open));
  if (!reader) co_return reader.error();
  for (const auto& one : *all)
    if (const auto brought = co_await bring_one(*who, saved, **reader, one); !brought) co_return brought;
  co_return result<void>();
}

tenant_packer::reply<void> tenant_packer::bring_one(tenant_context who, const saved_tenant& saved, archive_reader& reader, const archived_collection& one) {
  const auto& name = one.config.name;
  if (!one.problem.empty()) co_return failure(ec::invalid_backup, "Collection '" + name + "': " + one.problem);
  auto is_like_saved = [this, who, &one](const collection_record& there) {
    return [this, who, &one, there]() -> result<bool> {
      const auto line = line_to(with_.node, there);
      if (!line) return line.error();
      point_cursor points(with_.node.kv, who, there, *line);
      const work_watch watch(with_.stop, nullptr, &pace_);
      const auto now = merkle_root_of(points, watch);
      if (!now) return now.error();
      return now->first == one.points && now->second == one.merkle_root;
    };
  };
  auto look = [this, who, &name]() -> result<std::optional<collection_record>> {
    auto all = collections_of(write_overlay(with_.node.kv), tenant_keyspace(who));
    if (!all) return all.error();
    for (auto& there : *all)
      if (there.config.name == name) return std::optional(std::move(there));
    return std::nullopt;
  };
  const auto there = co_await run_blocking(with_.node.rt, std::move(look));
  if (!there) co_return there.error();
  if (*there) {
    auto compare = is_like_saved(**there);
    const auto same = co_await run_in(with_.node.rt, own_pool, tenant_id{}, std::move(compare));
    if (!same) co_return same.error();
    if (*same) {
      if (const auto passed = co_await entries_.pour(reader, nullptr, with_.stop); !passed) co_return passed;
      co_return co_await adopt_uuid(**there, saved);
    }
    // Other tenants are kept out until they have everything.
    if (saved.tenant.is_nil())
      co_return failure(ec::conflict, "Collection '" + name + "' differs from the backup because it was written to during the restore; delete it and run the restore again");
  }
  auto config = one.config;
  const auto aside = co_await entries_.build_aside(saved.tenant, std::move(config));
  if (!aside) co_return aside.error();
  if (const auto filled = co_await entries_.pour(reader, &*aside, with_.stop); !filled) co_return filled;
  if (!with_.book.groups().leads(saved.tenant)) co_return failure(ec::not_ready, "The tenant's leader has changed; retry");
  auto compare = is_like_saved(*aside);
  const auto same = co_await run_in(with_.node.rt, own_pool, tenant_id{}, std::move(compare));
  if (!same) co_return same.error();
  if (!*same) co_return failure(ec::invalid_backup, "Collection '" + name + "': the restored points differ from those in the backup");
  const tenant_entries::belongings with{one.notes, one.ttl_seconds, one.aliases};
  if (const auto placed = co_await entries_.take_place(who, *aside, name, there->has_value(), with); !placed) co_return placed.error();
  auto now = *aside;
  now.config.name = name;
  now.uuid = *there ? (*there)->uuid : collection_uuid(saved.tenant, name);
  co_return co_await adopt_uuid(now, saved);
}

/// To HiveHub it is the same collection as before.
tenant_packer::reply<void> tenant_packer::adopt_uuid(const collection_record& placed, const saved_tenant& saved) {
  const auto known = std::ranges::find(saved.collections, placed.config.name, &saved_collection::name);
  if (known == saved.collections.end() || known->uuid == placed.uuid) co_return result<void>();
  log_entry entry;
  entry.owner = placed.owner;
  entry.collection = placed.id;
  entry.parts.push_back({shard_id{}, {adopt_collection_uuid_op{known->uuid}}});
  const auto done = co_await with_.book.enter(std::move(entry), false);
  if (!done) co_return done.error();
  co_return result<void>();
}

tenant_packer::reply<void> tenant_packer::bring_usage(const std::string& backup, const saved_tenant& saved) {
  const auto& used = saved.account;
  // These entries also open the account of a tenant that has neither data nor requests, so that it exists again.
  if (used.requests + used.searches == 0 && (saved.has_file() || saved.tenant.is_nil())) co_return result<void>();
  const auto group = with_.book.groups().home_of(saved.tenant).id;
  const failure moved(ec::conflict, "The tenant was moved during its restore; run the restore again");
  // The month's requests come last: until then all were made in a month that is over.
  const auto in_month = std::min(used.month_requests, used.requests);
  const one_moment before(0), month(first_ms_of(used.month));
  ledger then(with_.node, with_.book.groups(), before), later(with_.node, with_.book.groups(), month);
  count_reads_op first{{{saved.tenant, used.searches, used.requests - in_month, used.cpu_us, used.bytes_in, used.bytes_out}}};
  first.lines.front().models = used.models;
  first.lines.front().total_cpu_us = used.total_cpu_us;
  const auto first_id = usage_entry(backup, saved.tenant, "before");
  auto entered = co_await then.enter_reads(group, std::move(first), first_id);
  if (!entered || !entered->ids.empty()) co_return entered ? moved : entered.error();
  count_reads_op last{{{saved.tenant, 0, in_month}}};
  const auto last_id = usage_entry(backup, saved.tenant, "month");
  entered = co_await later.enter_reads(group, std::move(last), last_id);
  if (!entered || !entered->ids.empty()) co_return entered ? moved : entered.error();
  co_return result<void>();
}

tenant_packer::reply<void> tenant_packer::settle_usage(tenant_id tenant) {
  if (tenant.is_nil()) co_return result<void>();
  // No report begins while the cluster is restored: this one is of an attempt that broke off, or of who was here too early.
  const auto account = co_await with_.roll.account(tenant);
  if (!account) co_return account.error();
  if (*account && (*account)->reporting) {
    operation end = end_report_op{(*account)->reporting->position};
    if (const auto ended = co_await enter_alone(with_.book, tenant, std::move(end)); !ended) co_return ended;
  }
  const auto now = co_await with_.roll.freeze(tenant);
  if (!now) co_return now.error();
  if (!*now) co_return result<void>();
  begin_report_op all{encode_mark((*now)->mark), encode_reported((*now)->held)};
  operation begin = std::move(all);
  if (const auto begun = co_await enter_alone(with_.book, tenant, std::move(begin)); !begun) co_return begun;
  operation end = end_report_op{(*now)->mark.position};
  co_return co_await enter_alone(with_.book, tenant, std::move(end));
}

}  // namespace waggle
