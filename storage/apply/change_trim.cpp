#include "storage/apply/change_trim.hpp"

#include <algorithm>

#include "base/codec.hpp"
#include "storage/apply/runner.hpp"
#include "storage/kv/tenant_route.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t change_floor_version = 1;

result<seq_no> decode_change_floor(const result<std::optional<std::string>>& stored) {
  if (!stored) return stored.error();
  if (!*stored) return seq_no();
  byte_reader in(**stored);
  const auto version = in.fixed<std::uint8_t>();
  const auto seq = in.varint();
  if (version != change_floor_version || !in.done()) return failure(ec::corrupt_data);
  return seq_no(seq);
}
}  // namespace

result<seq_no> trimmed_through(const collection_store& store, const tenant_keyspace& keys, collection_id collection,
                               shard_id shard) {
  return decode_change_floor(store.get(keys.change_floor(collection, shard)));
}

static_assert(tenant_route::kind_prefix_bytes == tenant_keyspace::prefix_bytes);

std::optional<shard_key> collection_of_key(std::string_view key) {
  if (key.size() < tenant_route::collection_prefix_bytes) return std::nullopt;
  return shard_key{tenant_keyspace::owner_of(key), collection_id(tenant_keyspace::read_be64(key.substr(16, 8))),
                   shard_id{}};
}

std::optional<shard_key> shard_with_points_at(std::string_view key) {
  if (key.size() != tenant_keyspace::prefix_bytes || key.back() != 'P') return std::nullopt;
  const auto collection = tenant_keyspace::read_be64(key.substr(16, 8));
  const auto shard = static_cast<std::uint32_t>(tenant_keyspace::read_be64(key.substr(24, 4)));
  return shard_key{tenant_keyspace::owner_of(key), collection_id(collection), shard_id(shard)};
}

result<std::vector<trim_changes_op>> plan_change_trim(const kv_store& kv, const shard_key& shard) {
  constexpr std::uint64_t records_per_step = 4096, surplus_min = 1000;
  const auto keys = tenant_keyspace::of_verified_owner(shard.owner);
  const auto at = kv.snapshot(shard.owner);
  std::vector<trim_changes_op> steps;
  if (!at) return steps;
  std::string bytes;
  const auto found = kv.get(kv_family::points, keys.counters(shard.collection, shard.shard), bytes, at.get());
  if (!found) return found.error();
  if (!*found) return steps;
  const auto counters = decode_counters(bytes);
  if (!counters) return counters.error();

  const auto index = keys.range(shard.collection, shard.shard, 'S');
  std::uint64_t deletes = 0;
  const auto count = [&deletes](std::string_view, std::string_view change) {
    if (change.starts_with('-')) ++deletes;
    return true;
  };
  if (auto scanned = kv.scan(kv_family::points, index.first, index.second, count, at.get()); !scanned)
    return scanned.error();
  // After more changes than that, an incremental backup saves the whole collection anyway.
  const auto kept = counters->points / 2 + 1000;
  if (deletes < kept + surplus_min) return steps;

  std::uint64_t in_step = records_per_step;
  const auto cut = [&](std::string_view key, std::string_view change) {
    ++in_step;
    if (!change.starts_with('-')) return true;
    const auto seq = tenant_keyspace::read_be64(tenant_keyspace::rest(key));
    if (in_step >= records_per_step) {
      steps.push_back({seq, seq});
      in_step = 0;
    }
    steps.back().last = seq;
    return --deletes > kept;
  };
  if (auto scanned = kv.scan(kv_family::points, index.first, index.second, cut, at.get()); !scanned)
    return scanned.error();
  return steps;
}

result<void> state_machine::runner::operator()(const trim_changes_op& op) {
  if (op.first > op.last) return {};
  std::vector<std::string> dropped;
  const auto begin = keys_.change(entry_.collection, shard_, seq_no(op.first));
  const auto end = keys_.change(entry_.collection, shard_, seq_no(op.last)) + '\0';
  auto scanned =
      tx_.overlay.scan(kv_family::points, begin, end, [&dropped](std::string_view key, std::string_view change) {
        if (change.starts_with('-')) dropped.emplace_back(key);
      });
  if (!scanned) return scanned;
  if (dropped.empty()) return {};
  const auto floor_key = keys_.change_floor(entry_.collection, shard_);
  const auto before = decode_change_floor(tx_.overlay.get(kv_family::points, floor_key));
  if (!before) return before.error();
  std::string record;
  byte_writer out(record);
  out.fixed(change_floor_version);
  out.varint(std::max(before->value, op.last));
  tx_.overlay.put(kv_family::points, floor_key, std::move(record));
  for (auto& key : dropped) tx_.overlay.erase(kv_family::points, std::move(key));
  return {};
}

}  // namespace waggle
