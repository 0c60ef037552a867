// One collection in service takes the place of another (ADR 0118).
#include <algorithm>
#include <utility>

#include "storage/apply/account.hpp"
#include "storage/apply/runner.hpp"

namespace waggle {
namespace {

/// Lets the versions of a new collection begin above all that its tenant has, so that an `if_version` from the
/// collection that it replaces never matches. That one can still be resharded several times.
result<void> reserve_versions(auto& tx, const tenant_keyspace& keys, const collection_record& fresh) {
  constexpr std::uint64_t reshardings = 16;
  const auto all = collections_of(tx.overlay, keys);
  if (!all) return all.error();
  shard_counters first;
  for (const auto& one : *all)
    for (std::uint32_t s = 0; one.id != fresh.id && s < one.config.shard_count; ++s) {
      const auto counters = tx.counters(one, shard_id(s));
      if (!counters) return counters.error();
      first.last_seq = std::max(first.last_seq, counters->last_seq);
    }
  first.last_seq = seq_no((first.last_seq.value / shard_version_gap + 1 + reshardings) * shard_version_gap);
  for (std::uint32_t s = 0; s < fresh.config.shard_count; ++s)
    tx.overlay.put(kv_family::points, keys.counters(fresh.id, shard_id(s)), encode_counters(first));
  return {};
}

}  // namespace

result<void> state_machine::runner::operator()(const replace_collection_op& op) {
  if (entry_.collection == collection_id{}) return reserve_versions(tx_, keys_, *collection_);
  const auto holder = holder_of(op.name);
  if (!holder) return holder.error();
  const auto& old = *holder;
  if (!old || old->config.name != op.name || old->config.is_graph()) return refuse(ec::collection_not_found);
  if (old->id == collection_->id || collection_->aside() || old->task || collection_->task)
    return refuse(ec::conflict, "One of the two collections is busy; retry");
  collection_record record = *collection_, replaced = *old;
  record.aliases.insert(record.aliases.end(), old->aliases.begin(), old->aliases.end());
  if (record.aliases.size() > collection_aliases_max)
    return refuse(ec::conflict, "The collection has too many aliases");
  std::ranges::sort(record.aliases);

  if (auto dropped = drop_collection(*old); !dropped) return dropped;
  tx_.catalog.pop_back();  // so that nobody finds the name without a collection
  tx_.overlay.erase(kv_family::meta, keys_.name_record(record.config.name));
  const auto id = tenant_keyspace::be64(record.id.value);
  tx_.overlay.put(kv_family::meta, keys_.name_record(op.name), id);
  for (const auto& alias : old->aliases) tx_.overlay.put(kv_family::meta, keys_.name_record(alias), id);
  record.config.name = op.name;
  record.created_ms = old->created_ms;
  record.updated_ms = entry_.time_ms;
  // To HiveHub, the old collection goes on and the new one ends.
  std::swap(record.uuid, replaced.uuid);
  put_collection(std::move(record));
  tx_.catalog.back().replaced = std::move(replaced);
  return {};
}

}  // namespace waggle
