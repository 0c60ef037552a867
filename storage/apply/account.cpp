#include "storage/apply/account.hpp"

#include <cstring>

#include "storage/apply/annex.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/tenant_route.hpp"

namespace waggle {
namespace {
using kv_family::meta;
using kv_family::points;

/// Adds up `number(key, value)`, a result<std::uint64_t>, over a range.
template <class Number>
result<std::uint64_t> sum(const write_overlay& store, kv_family family, const std::pair<std::string, std::string>& range,
                          Number number) {
  std::uint64_t total = 0;
  result<void> bad;
  auto scanned = store.scan(family, range.first, range.second, [&](std::string_view key, std::string_view value) {
    const result<std::uint64_t> n = number(key, value);
    if (n)
      total += *n;
    else
      bad = n.error();
  });
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  return total;
}

/// What an early version wrote lacks sums, which its shards know.
result<tenant_record> account_in(const write_overlay& store, const tenant_id& owner, std::string_view bytes) {
  auto found = decode_tenant(bytes);
  if (!found) return found.error();
  auto& now = found->record.now;
  if (found->complete) return std::move(found->record);
  const auto counted = recount_shards(store, owner);
  if (!counted) return counted.error();
  now.points = counted->points;
  now.bytes = counted->bytes;
  return std::move(found->record);
}

}  // namespace

result<std::vector<collection_record>> collections_of(const write_overlay& store, const tenant_keyspace& keys) {
  std::vector<collection_record> list;
  auto read = sum(store, meta, keys.catalog_range(), [&](std::string_view, std::string_view value) -> result<std::uint64_t> {
    auto record = decode_collection(value);
    if (!record) return record.error();
    list.push_back(std::move(*record));
    return 1;
  });
  if (!read) return read.error();
  return list;
}

result<std::uint64_t> snapshot_bytes(const write_overlay& store, const tenant_keyspace& keys, collection_id c, shard_id s) {
  return sum(store, meta, keys.range(c, s, 'z'), [](std::string_view, std::string_view value) -> result<std::uint64_t> {
    auto record = decode_snapshot({}, value);
    if (!record) return record.error();
    return record->bytes;
  });
}

result<std::optional<tenant_record>> load_account(const write_overlay& store, const tenant_id& owner) {
  const auto keys = tenant_keyspace::of_verified_owner(owner);
  auto bytes = store.get(meta, keys.tenant_record());
  if (!bytes) return bytes.error();
  // Of a tenant whose database was dropped the mirror is left, and it goes on counting.
  if (!*bytes) return store.tenants_apart() && !owner.is_nil() ? known_account(store, owner) : std::optional<tenant_record>();
  auto account = account_in(store, owner, **bytes);
  if (!account) return account.error();
  return std::optional(std::move(*account));
}

result<std::optional<tenant_record>> known_account(const write_overlay& store, const tenant_id& owner) {
  if (!store.tenants_apart() || owner.is_nil()) return load_account(store, owner);
  auto bytes = store.get(meta, tenant_route::mirror_key(owner));
  if (!bytes) return bytes.error();
  if (!*bytes) return std::optional<tenant_record>();
  auto found = decode_tenant(**bytes);
  if (!found) return found.error();
  return std::optional(std::move(found->record));
}

namespace {
result<void> visit_mirrors(const kv_store& kv, const std::optional<tenant_id>& after, const account_visitor& visit) {
  if (!after) {
    auto implicit = load_account(write_overlay(kv), tenant_id{});
    if (!implicit) return implicit.error();
    if (*implicit && !visit(tenant_id{}, **implicit)) return {};
  }
  auto [begin, end] = tenant_route::mirrors();
  if (after && !after->is_nil()) begin = tenant_route::mirror_key(*after) + '\0';
  result<void> bad;
  auto scanned = kv.scan(meta, begin, end, [&](std::string_view key, std::string_view value) {
    auto found = decode_tenant(value);
    if (!found) bad = found.error();
    return found && visit(tenant_route::owner_in(key), found->record);
  });
  return scanned ? bad : scanned;
}
}  // namespace

result<void> visit_accounts(const kv_store& kv, const std::optional<tenant_id>& after, const account_visitor& visit, bool with_annexes) {
  if (kv.has_tenant_databases()) return visit_mirrors(kv, after, visit);
  const auto begin = after ? tenant_keyspace::of_verified_owner(*after).behind_owner() : std::string();
  if (after && begin.empty()) return {};
  result<void> bad;
  auto walked = kv.walk(meta, begin, [&](std::string_view key, std::string_view value) -> std::optional<std::string> {
    const auto owner = tenant_keyspace::owner_of(key);
    const auto keys = tenant_keyspace::of_verified_owner(owner);
    auto place = keys.tenant_record();
    if (key < place) return place;
    if (key == place && (with_annexes || !is_annex(owner))) {
      auto account = account_in(write_overlay(kv), owner, value);
      if (!account) bad = account.error();
      if (!account || !visit(owner, *account)) return std::nullopt;
    }
    auto behind = keys.behind_owner();
    return behind.empty() ? std::nullopt : std::optional(std::move(behind));
  });
  return walked ? bad : walked;
}

namespace {
/// Their files are not in the store: what the account says of them is all there is.
result<std::uint64_t> bytes_of_backups(const write_overlay& store, const tenant_id& owner) {
  auto bytes = store.get(meta, tenant_keyspace::of_verified_owner(owner).tenant_record());
  if (bytes && !*bytes && store.tenants_apart() && !owner.is_nil()) bytes = store.get(meta, tenant_route::mirror_key(owner));
  if (!bytes) return bytes.error();
  if (!*bytes) return 0;
  const auto found = decode_tenant(**bytes);
  return found ? result<std::uint64_t>(found->record.backup_bytes) : found.error();
}

result<shard_counters> stored_counters(const write_overlay& store, const tenant_keyspace& keys, collection_id c, shard_id s) {
  const auto stored = store.get(points, keys.counters(c, s));
  if (!stored) return stored.error();
  return *stored ? decode_counters(**stored) : shard_counters{};
}

/// `count(keys, collection, shard)`, a result<shard_counters>, says what is in one shard that is at home.
template <class Count>
result<recounted> recount(const write_overlay& store, const tenant_id& owner, Count count) {
  const auto keys = tenant_keyspace::of_verified_owner(owner);
  const auto collections = collections_of(store, keys);
  if (!collections) return collections.error();
  const auto backups = bytes_of_backups(store, owner);
  if (!backups) return backups.error();
  recounted out;
  out.collections = static_cast<std::uint64_t>(std::ranges::count_if(*collections, [](const auto& c) { return !c.config.is_graph(); }));
  out.bytes = *backups;
  for (const auto& c : *collections)
    for (std::uint32_t s = 0; s < c.config.shard_count; ++s) {
      const result<shard_counters> there = c.spread || c.restoring() || c.offloaded() ? stored_counters(store, keys, c.id, shard_id(s)) : count(keys, c.id, shard_id(s));
      if (!there) return there.error();
      const auto kept = snapshot_bytes(store, keys, c.id, shard_id(s));
      if (!kept) return kept.error();
      if (!c.config.is_graph()) out.points += there->points;
      out.bytes += there->bytes + *kept;
    }
  return out;
}
}  // namespace

result<recounted> recount_points(const write_overlay& store, const tenant_id& owner) {
  return recount(store, owner, [&store](const tenant_keyspace& keys, collection_id c, shard_id s) -> result<shard_counters> {
    shard_counters there;
    auto bytes = sum(store, points, keys.range(c, s, 'P'), [&there](std::string_view key, std::string_view value) {
      ++there.points;
      auto record = decode_point(tenant_keyspace::rest(key), value);
      return record ? result<std::uint64_t>(logical_bytes(record->data)) : result<std::uint64_t>(record.error());
    });
    if (!bytes) return bytes.error();
    there.bytes = *bytes;
    return there;
  });
}

result<recounted> recount_shards(const write_overlay& store, const tenant_id& owner) {
  return recount(store, owner, [&store](const tenant_keyspace& keys, collection_id c, shard_id s) { return stored_counters(store, keys, c, s); });
}

// Two looks at the account instead of a snapshot of the store: one would keep on the disk what is erased meanwhile.
result<std::optional<recounted>> find_drift(const kv_store& kv, const tenant_id& owner, std::uint64_t points_max) {
  const write_overlay store(kv);
  const auto before = load_account(store, owner);
  if (!before) return before.error();
  if (!*before) return std::optional<recounted>();
  const auto& now = (*before)->now;
  const auto counted = now.points + now.graph.nodes + now.graph.relationships > points_max ? recount_shards(store, owner) : recount_points(store, owner);
  if (!counted) return counted.error();
  const auto after = load_account(store, owner);
  if (!after) return after.error();
  const auto written = [](usage_counters used) {
    used.search_count = used.api_requests = used.cpu_us = used.total_cpu_us = used.bytes_in = used.bytes_out = 0;
    used.models = {};
    return used;
  };
  if (!*after || !(written((*after)->now.total) == written(now.total))) return std::optional<recounted>();
  if ((*after)->objects != (*before)->objects) return std::optional<recounted>();
  const auto apart = [](std::uint64_t a, std::uint64_t b) { return a > b ? a - b : b - a; };
  return std::optional(recounted{apart(now.collections, counted->collections), apart(now.points, counted->points),
                                 apart(now.bytes, counted->bytes)});
}

}  // namespace waggle
