#include "actors/sharding/change_page.hpp"

#include <algorithm>
#include <unordered_set>

#include "storage/apply/change_trim.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
result<void> add_change(change_page& page, const std::string& id, const collection_store::value& stored,
                        std::unordered_set<std::string>& taken) {
  auto& ops = page.command.ops;
  ++page.changes;
  // A point that was deleted and written again has two changes. A second expiry would delete a staged chunk.
  if (!taken.insert(id).second) return {};
  if (!stored) {
    std::get<delete_points_op>(ops[1]).ids.push_back(id);
    return {};
  }
  auto now = decode_point(id, *stored);
  if (!now) return now.error();
  page.bytes += logical_bytes(now->data);
  if (const auto ms = now->data.expires_ms) ops.emplace_back(set_expiry_op{id, static_cast<std::uint64_t>(ms)});
  std::get<upsert_points_op>(ops[0]).points.push_back(std::move(now->data));
  return {};
}

result<void> add_shard_changes(const collection_store& store, const tenant_keyspace& keys, const collection_record& of,
                               shard_id shard, change_cursor& cursor, change_page& page) {
  auto& copied = cursor.shards[shard.value].copied;
  std::vector<std::pair<seq_no, std::string>> changes;
  const auto take = [&](std::string_view key, std::string_view change) {
    changes.emplace_back(seq_no(tenant_keyspace::read_be64(tenant_keyspace::rest(key))), change.substr(1));
    return page.changes + changes.size() < change_page::changes_max;
  };
  const auto begin = keys.change(of.id, shard, seq_no(copied.value + 1));
  const auto scanned = store.scan(kv_family::points, begin, keys.range(of.id, shard, 'S').second, take);
  if (!scanned) return scanned.error();
  const auto bytes = store.get(keys.counters(of.id, shard));
  if (!bytes) return bytes.error();
  const auto counters = *bytes ? decode_counters(**bytes) : result<shard_counters>(shard_counters{});
  if (!counters) return counters.error();
  page.counted.last_seq.value += counters->last_seq.value;
  for (const auto n : {&shard_counters::points, &shard_counters::bytes, &shard_counters::expiring})
    page.counted.*n += (*counters).*n;
  // Deletes from before the first point was read do not matter.
  auto& began = cursor.shards[shard.value].began;
  if (copied == seq_no{}) began = counters->last_seq;
  const auto trimmed = trimmed_through(store, keys, of.id, shard);
  if (!trimmed) return trimmed.error();
  if (*trimmed > std::max(copied, began))
    return failure(ec::precondition_failed, "Delete records were trimmed before the copy had read them");
  std::unordered_set<std::string> taken;
  for (std::size_t next = 0; next < changes.size() && page.bytes < change_page::bytes_max;) {
    std::vector<std::string> wanted(std::min(cursor.keys_at_once, changes.size() - next));
    for (std::size_t i = 0; i < wanted.size(); ++i) wanted[i] = keys.point(of.id, shard, changes[next + i].second);
    const auto values = store.get(wanted);
    if (!values) {
      if (values.error().code != ec::payload_too_large || wanted.size() == 1) return values.error();
      cursor.keys_at_once = 1;
      continue;
    }
    std::size_t largest = 1;
    for (const auto& stored : *values) {
      if (stored) largest = std::max(largest, stored->size());
      if (page.bytes >= change_page::bytes_max) continue;
      if (const auto added = add_change(page, changes[next].second, stored, taken); !added) return added.error();
      copied = changes[next++].first;
    }
    const auto most = std::min(2 * cursor.keys_at_once, collection_store::keys_at_once);
    if (of.spread) cursor.keys_at_once = std::clamp<std::size_t>(change_page::bytes_max / largest, 1, most);
  }
  return {};
}
}  // namespace

result<change_page> read_change_page(const collection_store& store, const tenant_context& who,
                                     const collection_record& of, change_cursor& cursor) {
  const tenant_keyspace keys(who);
  change_page page;
  page.command.ops = {upsert_points_op{}, delete_points_op{}};
  for (std::uint32_t s = 0; s < cursor.shards.size() && page.is_last; ++s) {
    if (const auto added = add_shard_changes(store, keys, of, shard_id(s), cursor, page); !added) return added.error();
    page.is_last = page.changes < change_page::changes_max && page.bytes < change_page::bytes_max;
  }
  return page;
}

}  // namespace waggle
