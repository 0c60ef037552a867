#include "actors/transfer/stored_collection.hpp"

#include <algorithm>

#include "storage/apply/account.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
result<void> add_up(const kv_store& kv, const tenant_context& owner, stored_collection& to) {
  const auto keys = tenant_keyspace(owner);
  for (std::uint32_t s = 0; s < to.record.config.shard_count; ++s) {
    std::string bytes;
    const auto found = kv.get(kv_family::points, keys.counters(to.record.id, shard_id(s)), bytes);
    if (!found) return found.error();
    const auto counters = *found ? decode_counters(bytes) : shard_counters{};
    if (!counters) return counters.error();
    to.points += counters->points;
    to.bytes += counters->bytes;
    to.last_seqs += counters->last_seq.value;
  }
  // Every shard has all of a collection's snapshots.
  const auto [begin, end] = keys.range(to.record.id, shard_id{}, 'z');
  return kv.scan(kv_family::meta, begin, end, [&to](std::string_view, std::string_view) {
    ++to.snapshots;
    return true;
  });
}
}  // namespace

result<std::vector<stored_collection>> stored_collections(const kv_store& kv, const tenant_context& owner) {
  auto records = collections_of(write_overlay(kv), tenant_keyspace(owner));
  if (!records) return records.error();
  std::vector<stored_collection> list;
  for (auto& record : *records) {
    auto& one = list.emplace_back();
    one.record = std::move(record);
    if (auto counted = add_up(kv, owner, one); !counted) return counted.error();
  }
  std::sort(list.begin(), list.end(), [](const auto& a, const auto& b) { return a.record.config.name < b.record.config.name; });
  return list;
}

result<std::optional<collection_record>> find_stored(const kv_store& kv, const tenant_context& owner, collection_id id) {
  std::string bytes;
  const auto found = kv.get(kv_family::meta, tenant_keyspace(owner).collection_record(id), bytes);
  if (!found) return found.error();
  if (!*found) return std::optional<collection_record>();
  auto record = decode_collection(bytes);
  if (!record) return record.error();
  if (record->owner != owner.tenant()) return failure(ec::corrupt_data);
  return std::optional(std::move(*record));
}

result<std::optional<collection_record>> find_stored(const kv_store& kv, const tenant_context& owner, std::string_view name) {
  std::string bytes;
  const auto found = kv.get(kv_family::meta, tenant_keyspace(owner).name_record(name), bytes);
  if (!found) return found.error();
  if (!*found) return std::optional<collection_record>();
  return find_stored(kv, owner, collection_id(tenant_keyspace::read_be64(bytes)));
}

result<stored_collection> measure_stored(const kv_store& kv, const tenant_context& owner, collection_id id) {
  auto record = find_stored(kv, owner, id);
  if (!record) return record.error();
  if (!*record) return failure(ec::collection_not_found);
  stored_collection one;
  one.record = std::move(**record);
  if (auto counted = add_up(kv, owner, one); !counted) return counted.error();
  return one;
}

}  // namespace waggle
