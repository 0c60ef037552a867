#include "storage/apply/reported.hpp"

#include <algorithm>

#include "storage/apply/account.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/tenant_route.hpp"

namespace waggle {
namespace {
using kv_family::meta;

result<std::optional<frozen_usage>> usage_now(const kv_store& kv, const tenant_id& owner, bool while_reporting) {
  const auto snapshot = kv.snapshot(owner);
  const write_overlay store(kv, snapshot.get());
  // Without a database of its own any more the tenant has an account, and no collections.
  auto account = snapshot ? load_account(store, owner) : known_account(store, owner);
  if (!account) return account.error();
  if (!*account || ((*account)->reporting && !while_reporting) || (*account)->now.position <= (*account)->reported.position)
    return std::optional<frozen_usage>();
  frozen_usage out{(*account)->now, {}};
  if (out.mark.collections == 0) return std::optional(std::move(out));
  const auto keys = tenant_keyspace::of_verified_owner(owner);
  const auto stored = [&](const collection_record& c, shard_id s) -> result<shard_counters> {
    auto bytes = store.get(kv_family::points, keys.counters(c.id, s));
    if (!bytes) return bytes.error();
    return *bytes ? decode_counters(**bytes) : result<shard_counters>(shard_counters{});
  };
  auto held = collections_held(store, keys, stored);
  if (!held) return held.error();
  out.held = std::move(*held);
  return std::optional(std::move(out));
}
}  // namespace

result<std::optional<frozen_usage>> freeze_usage(const kv_store& kv, const tenant_id& owner) { return usage_now(kv, owner, false); }
result<std::optional<frozen_usage>> newest_usage(const kv_store& kv, const tenant_id& owner) { return usage_now(kv, owner, true); }

result<reported_collections> collections_held(const write_overlay& store, const tenant_keyspace& keys,
                                              const counters_reader& counters) {
  auto collections = collections_of(store, keys);
  if (!collections) return collections.error();
  reported_collections list;
  for (const auto& c : *collections) {
    if (list.size() == report_collections_max) break;
    if (c.config.is_graph()) continue;
    reported_collection one{c.uuid, c.config.name, 0, 0};
    for (std::uint32_t s = 0; s < c.config.shard_count; ++s) {
      const auto counted = counters(c, shard_id(s));
      if (!counted) return counted.error();
      const auto kept = snapshot_bytes(store, keys, c.id, shard_id(s));
      if (!kept) return kept.error();
      one.points += counted->points;
      one.bytes += counted->bytes + *kept;
    }
    list.push_back(std::move(one));
  }
  // A collection that was renamed and one that got its first name since have one id: to HiveHub they are one.
  std::ranges::stable_sort(list, {}, &reported_collection::uuid);
  reported_collections merged;
  for (auto& one : list) {
    if (merged.empty() || merged.back().uuid != one.uuid) {
      merged.push_back(std::move(one));
      continue;
    }
    merged.back().points += one.points;
    merged.back().bytes += one.bytes;
  }
  return merged;
}

result<reported_collections> reported_at(const write_overlay& store, const tenant_id& owner, std::uint64_t position) {
  auto bytes = store.get(meta, tenant_route::reported_key(owner, position));
  if (!bytes) return bytes.error();
  return *bytes ? decode_reported(**bytes) : result<reported_collections>(reported_collections{});
}

result<void> forget_reported(write_overlay& store, const tenant_id& owner, std::uint64_t position) {
  std::vector<std::string> old;
  const auto begin = tenant_route::reported(owner).first, end = tenant_route::reported_key(owner, position);
  auto scanned = store.scan(meta, begin, end, [&old](std::string_view key, std::string_view) { old.emplace_back(key); });
  if (!scanned) return scanned;
  for (auto& key : old) store.erase(meta, std::move(key));
  return {};
}

result<std::map<std::string, std::string>> nameless_reported(const write_overlay& store, const tenant_id& owner) {
  std::map<std::string, std::string> all;
  const auto [begin, end] = tenant_route::reported(owner);
  const auto take = [&all](std::string_view key, std::string_view bytes) { all.emplace(key, bytes); };
  if (auto scanned = store.scan(meta, begin, end, take); !scanned) return scanned.error();
  for (auto& [key, bytes] : all) {
    auto list = decode_reported(bytes);
    if (!list) return list.error();
    for (auto& one : *list) one.name.clear();
    bytes = encode_reported(*list);
  }
  return all;
}

result<std::map<std::string, std::uint32_t>> collection_dimensions(const kv_store& kv, const tenant_id& owner) {
  const auto catalog = collections_of(write_overlay(kv), tenant_keyspace::of_verified_owner(owner));
  if (!catalog) return catalog.error();
  std::map<std::string, std::uint32_t> dimensions;
  for (const auto& one : *catalog) dimensions.emplace(one.config.name, one.config.dimension);
  return dimensions;
}

}  // namespace waggle
