#include "storage/apply/scratch_tenant.hpp"

#include "storage/apply/account.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/spread.hpp"
#include "storage/apply/state_machine.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
/// In its catalog, or deleted.
struct owned_collections {
  std::vector<collection_record> live;
  std::vector<deleted_collection> deleted;

  static result<owned_collections> read(const kv_store& kv, const tenant_id& owner) {
    const write_overlay store(kv);
    auto live = collections_of(store, tenant_keyspace::of_verified_owner(owner));
    auto deleted = deleted_collections_of(store, owner);
    if (!live || !deleted) return live ? deleted.error() : live.error();
    return owned_collections{std::move(*live), std::move(*deleted)};
  }
  std::vector<collection_record*> all() {
    std::vector<collection_record*> records;
    records.reserve(live.size() + deleted.size());
    for (auto& one : live) records.push_back(&one);
    for (auto& one : deleted) records.push_back(&one.record);
    return records;
  }
};

/// Writes in bounded batches, and keeps the first failure.
class scratch_writer {
 public:
  explicit scratch_writer(kv_store& kv) : kv_(kv) {}
  bool put(kv_family family, std::string_view key, std::string_view value) {
    constexpr std::size_t bytes_max = 4U << 20;
    batch_.put(family, key, value);
    return batch_.bytes() < bytes_max || flush().has_value();
  }
  void erase(kv_family family, const std::pair<std::string, std::string>& range) {
    batch_.erase_range(family, range.first, range.second);
  }
  result<void> flush() {
    if (status_) status_ = kv_.write(batch_, kv_sync::no);
    batch_.clear();
    return status_;
  }

 private:
  kv_store& kv_;
  kv_batch batch_;
  result<void> status_;
};

/// A collection at home counts each parent once, under shard 0. Gives the number that earlier shards have too.
result<std::uint64_t> merge_parents(kv_store& kv, const std::pair<std::string, std::string>& counts,
                                    const tenant_keyspace& keys, collection_id into) {
  constexpr std::size_t hash_bytes = 8;
  scratch_writer out(kv);
  std::uint64_t known = 0;
  result<bool> found = false;
  std::string before;
  const auto add = [&](std::string_view key, std::string_view value) {
    const auto hashed = tenant_keyspace::rest(key);
    if (hashed.empty()) return true;
    const auto own = keys.parent_count(into, {}, hashed.substr(hash_bytes));
    found = kv.get(kv_family::points, own, before);
    known += found && *found ? 1 : 0;
    const auto sum = tenant_keyspace::read_be64(before) + tenant_keyspace::read_be64(value);
    return found && out.put(kv_family::points, own, tenant_keyspace::be64(sum));
  };
  if (auto scanned = kv.scan(kv_family::points, counts.first, counts.second, add); !scanned) return scanned.error();
  if (!found) return found.error();
  if (auto written = out.flush(); !written) return written.error();
  return known;
}

result<void> move_shard(kv_store& kv, const tenant_id& annex, const collection_record& into, shard_id shard,
                        shard_counters counters) {
  const auto from = tenant_keyspace::of_verified_owner(annex), to = tenant_keyspace::of_verified_owner(into.owner);
  const collection_id remote(into.spread->first.value + shard.value);
  const auto shared_parents = merge_parents(kv, from.range(remote, {}, 'R'), to, into.id);
  if (!shared_parents) return shared_parents.error();
  counters.documents -= *shared_parents;
  scratch_writer out(kv);
  out.put(kv_family::points, to.counters(into.id, shard), encode_counters(counters));
  for (const char kind : std::string_view("FPSXZz")) {
    const auto family = kind == 'z' ? kv_family::meta : kv_family::points;
    const auto prefix = to.range(into.id, shard, kind).first;
    const auto copy = [&](std::string_view key, std::string_view value) {
      return out.put(family, prefix + std::string(tenant_keyspace::rest(key)), value);
    };
    const auto [begin, end] = from.range(remote, {}, kind);
    if (auto scanned = kv.scan(family, begin, end, copy); !scanned) return scanned;
  }
  return out.flush();
}

result<bool> gather_collection(kv_store& kv, collection_record& record,
                               const std::map<group_id, archived_annex>& annexes) {
  const write_overlay store(kv);
  const auto state = find_spread_state(store, record.owner, record.spread->first);
  if (!state || !*state) return state ? failure(ec::corrupt_data) : state.error();
  scratch_writer out(kv);
  for (const auto family : {kv_family::points, kv_family::meta})
    out.erase(family, tenant_keyspace::of_verified_owner(record.owner).collection_range(record.id));
  if (auto cleared = out.flush(); !cleared) return cleared.error();
  for (std::uint32_t s = 0; s < (*state)->shards.size(); ++s) {
    const auto& shard = (*state)->shards[s];
    const auto annex = annexes.find(shard.group);
    if (annex == annexes.end()) return false;
    const auto keys = tenant_keyspace::of_verified_owner(annex->second.id);
    const collection_id remote(record.spread->first.value + s);
    const auto bytes = store.get(kv_family::meta, keys.shard_account(remote));
    if (!bytes || !*bytes) return bytes ? result<bool>(false) : bytes.error();
    const auto account = decode_shard_account(**bytes);
    if (!account) return account.error();
    // A shard may lack the last writes that its home has heard of, but not the points of the cutover.
    if (account->position < shard.told.position && annex->second.time_ms < (*state)->since_ms) return false;
    if (auto moved = move_shard(kv, annex->second.id, record, shard_id(s), account->counters); !moved)
      return moved.error();
  }
  record.spread.reset();
  return true;
}

/// The history names remote shards, and keeps the points of collections that are gone.
void erase_history(scratch_writer& out, const tenant_keyspace& keys, std::vector<collection_record*> kept) {
  for (const char kind : std::string_view("TVW")) out.erase(kv_family::points, keys.range({}, {}, kind));
  out.erase(kv_family::meta, keys.range({}, {}, 'h'));
  std::ranges::sort(kept, {}, [](const collection_record* one) { return one->id; });
  auto gap = keys.collection_range({}).second;
  for (const auto* one : kept) {
    const auto [begin, end] = keys.collection_range(one->id);
    out.erase(kv_family::points, {std::exchange(gap, end), begin});
    for (std::uint32_t s = 0; s < one->config.shard_count; ++s)
      for (const char kind : {'O', 'Q'}) out.erase(kv_family::points, keys.range(one->id, shard_id(s), kind));
  }
  out.erase(kv_family::points, {gap, keys.behind_owner()});
}

result<void> recount_account(kv_store& kv, const tenant_id& owner) {
  const write_overlay store(kv);
  auto found = load_account(store, owner);
  const auto counted = recount_shards(store, owner);
  if (!found || !counted) return found ? counted.error() : found.error();
  auto account = found->value_or(tenant_record());
  account.now.points = counted->points;
  account.now.bytes = counted->bytes;
  account.annexes = 0;
  account.leased = {};
  scratch_writer out(kv);
  out.put(kv_family::meta, tenant_keyspace::of_verified_owner(owner).tenant_record(), encode_tenant(account));
  return out.flush();
}
}  // namespace

result<std::set<group_id>> groups_of_shards(const kv_store& scratch, const tenant_id& owner) {
  auto owned = owned_collections::read(scratch, owner);
  if (!owned) return owned.error();
  std::set<group_id> groups;
  for (const auto* one : owned->all())
    if (one->spread) groups.insert(one->spread->groups.begin(), one->spread->groups.end());
  return groups;
}

result<void> finish_tasks(kv_store& scratch, const tenant_id& owner, std::int64_t now_ms) {
  const auto keys = tenant_keyspace::of_verified_owner(owner);
  const write_overlay store(scratch);
  const auto records = collections_of(store, keys);
  const auto machine = state_machine::open(scratch, {});
  if (!records || !machine) return records ? machine.error() : records.error();
  for (const auto& record : *records) {
    // A fork is filled by the steps of the new collection.
    while (record.task && !is_uncommitted(record.task->kind) && !record.is_being_forked()) {
      const auto progress = find_snapshot_progress(store, keys, record.id);
      if (!progress) return progress.error();
      if (!*progress) break;
      log_entry entry;
      entry.owner = owner;
      entry.collection = record.id;
      entry.time_ms = now_ms;
      entry.parts.push_back({shard_id(), {task_step(record, (*progress)->step)}});
      const auto done = (*machine)->apply({{log_index((*machine)->applied().value + 1), encode_entry(entry)}});
      if (!done) return done.error();
      if (const auto& outcome = done->outcomes.front(); outcome.code != ec::ok)
        return failure(ec::invalid_backup, "An unfinished write cannot be completed: " + outcome.message);
    }
  }
  return {};
}

result<bool> gather_shards(kv_store& scratch, const tenant_id& owner, const std::map<group_id, archived_annex>& annexes,
                           std::int64_t now_ms) {
  const auto keys = tenant_keyspace::of_verified_owner(owner);
  const auto account = load_account(write_overlay(scratch), owner);
  if (!account) return account.error();
  if (!*account || (*account)->annexes == 0) return true;
  for (const auto& [group, annex] : annexes)
    if (auto finished = finish_tasks(scratch, annex.id, now_ms); !finished) return finished.error();
  auto owned = owned_collections::read(scratch, owner);
  if (!owned) return owned.error();
  for (auto* one : owned->all())
    if (one->spread)
      if (const auto fits = gather_collection(scratch, *one, annexes); !fits || !*fits) return fits;
  scratch_writer out(scratch);
  for (const auto& one : owned->live) out.put(kv_family::meta, keys.collection_record(one.id), encode_collection(one));
  for (const auto& one : owned->deleted)
    out.put(kv_family::meta, deleted_collection_key(owner, one.record.id), encode_deleted_collection(one));
  out.erase(kv_family::meta, keys.range({}, {}, 'W'));
  out.erase(kv_family::meta, keys.range({}, {}, 'H'));
  erase_history(out, keys, owned->all());
  if (auto written = out.flush(); !written) return written.error();
  if (auto counted = recount_account(scratch, owner); !counted) return counted.error();
  return true;
}

result<std::string> take_catalog(kv_store& scratch, const tenant_id& owner, std::uint64_t backup_bytes,
                                 std::int64_t now_ms) {
  const auto keys = tenant_keyspace::of_verified_owner(owner);
  change_list taken;
  const auto add = [&taken](std::string_view key, std::string_view value) {
    taken.add(kv_batch::op::put, kv_family::meta, key, value);
    return true;
  };
  const auto catalog = keys.catalog_range();
  if (auto scanned = scratch.scan(kv_family::meta, catalog.first, catalog.second, add); !scanned)
    return scanned.error();
  const auto found = load_account(write_overlay(scratch), owner);
  if (!found) return found.error();
  auto account = found->value_or(tenant_record{.now = {.position = 1, .time_ms = now_ms}, .in_current_format = true});
  const auto lost = account.backup_bytes - std::min(backup_bytes, account.backup_bytes);
  account.backup_bytes -= lost;
  account.now.bytes -= lost;
  account.now.total.storage_freed += lost;
  add(keys.tenant_record(), encode_tenant(account));
  scratch_writer out(scratch);
  out.erase(kv_family::meta, catalog);
  out.erase(kv_family::meta, {keys.tenant_record(), keys.tenant_record() + '\0'});
  if (auto written = out.flush(); !written) return written.error();
  return taken.take();
}

bool is_annex_of(const tenant_id& annex, const tenant_id& owner, group_id group) {
  auto expected = annex_of(owner, group, {});
  // Only these two bytes depend on the cluster.
  expected.bytes[7] = annex.bytes[7];
  expected.bytes[9] = annex.bytes[9];
  return expected == annex;
}

}  // namespace waggle
