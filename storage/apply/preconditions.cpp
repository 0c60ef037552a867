#include "storage/apply/preconditions.hpp"

#include "base/crypto.hpp"
#include "storage/apply/runner.hpp"

namespace waggle {
namespace {

/// `counters_of(shard)` returns a `result<shard_counters>`.
template <class Counters>
result<observed_collection> observe_shards(const write_overlay& store, const tenant_keyspace& keys,
                                           const collection_record& of, const Counters& counters_of) {
  observed_collection seen{of, 0, {}};
  collection_version version{of.id, of.updated_ms, 0};
  auto& digest = seen.unchanged.snapshots;
  const auto add_snapshot = [&digest](std::string_view key, std::string_view value) {
    digest = sha256_hex(digest.append(key).append(value));
  };
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) {
    const auto counters = counters_of(shard_id(s));
    if (!counters) return counters.error();
    seen.points += counters->points;
    version.last_seqs += counters->last_seq.value;
    const auto [begin, end] = keys.range(of.id, shard_id(s), 'z');
    if (auto scanned = store.scan(kv_family::meta, begin, end, add_snapshot); !scanned) return scanned.error();
  }
  seen.unchanged.version = version;
  return seen;
}

observed_collection absent_collection(const std::string& name) {
  return {std::nullopt, 0, {name, "", collection_version{}}};
}

bool meets_precondition(const observed_collection& now, const precondition_op& wanted) {
  return now.unchanged.snapshots == wanted.snapshots && (!wanted.version || now.unchanged.version == wanted.version);
}

}  // namespace

result<observed_collection> observe_collection(const write_overlay& store, const tenant_keyspace& keys,
                                               const std::string& name) {
  const auto id = store.get(kv_family::meta, keys.name_record(name));
  if (!id) return id.error();
  if (!*id) return absent_collection(name);
  const auto stored =
      store.get(kv_family::meta, keys.collection_record(collection_id(tenant_keyspace::read_be64(**id))));
  if (!stored) return stored.error();
  if (!*stored) return absent_collection(name);
  const auto record = decode_collection(**stored);
  if (!record) return record.error();
  auto seen = observe_shards(store, keys, *record, [&](shard_id shard) -> result<shard_counters> {
    const auto bytes = store.get(kv_family::points, keys.counters(record->id, shard));
    if (!bytes) return bytes.error();
    return *bytes ? decode_counters(**bytes) : shard_counters{};
  });
  if (seen) seen->unchanged.name = name;
  return seen;
}

result<void> check_precondition(const write_overlay& store, const tenant_keyspace& keys,
                                const precondition_op& wanted) {
  const auto now = observe_collection(store, keys, wanted.name);
  if (!now) return now.error();
  return meets_precondition(*now, wanted) ? result<void>() : failure(ec::precondition_failed);
}

result<void> state_machine::runner::operator()(const precondition_op& op) {
  const auto of = op.name.empty() ? collection_ : holder_of(op.name);
  if (!of) return of.error();
  // The counters of this batch are not in the overlay yet.
  const auto counters_of = [&](shard_id shard) { return tx_.counters(**of, shard); };
  const auto now = *of ? observe_shards(tx_.overlay, keys_, **of, counters_of) : absent_collection(op.name);
  if (!now) return now.error();
  return meets_precondition(*now, op) ? result<void>() : refuse(ec::precondition_failed);
}

}  // namespace waggle
