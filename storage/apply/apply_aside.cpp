// Collections that are built aside: without a name they are in no catalog and in no account. Taking their place makes them the
// tenant's, all at once.
#include <utility>

#include "storage/apply/annex.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/runner.hpp"

namespace waggle {
namespace {
using kv_family::meta;
}

result<void> state_machine::runner::operator()(const build_aside_op& op) {
  const auto id = collection_id(++tenant_->last_collection.value);
  collection_record record{entry_.owner, id, op.config, entry_.time_ms, entry_.time_ms, {}};
  record.config.name.clear();
  store_collection(keys_.aside_record(id), record);
  // Versions begin at the time in microseconds, so that none that a client remembers of the original comes again, even
  // if that is deleted, another tenant's or in another cluster. They stay below 2^53 for two centuries.
  const shard_counters first{seq_no(1000 * static_cast<std::uint64_t>(entry_.time_ms))};
  for (std::uint32_t s = 0; entry_.in_current_format && s < record.config.shard_count; ++s)
    tx_.overlay.put(kv_family::points, keys_.counters(id, shard_id(s)), encode_counters(first));
  out_.collection = std::move(record);
  return {};
}

result<void> state_machine::runner::operator()(const carry_graph_op& op) {
  if (!collection_->aside()) return refuse(ec::conflict, "The collection is no longer staged: it is already in service");
  tx_.overlay.put(kv_family::points, keys_.graph_piece(collection_->id, shard_, op.first_row), op.piece);
  return {};
}

result<void> state_machine::runner::operator()(const import_snapshot_op& op) {
  if (!collection_->aside() && !is_annex(entry_.owner)) return refuse(ec::conflict, "The collection is no longer staged: it is already in service");
  const auto record = decode_snapshot(op.snapshot, op.record);
  if (op.ids.size() != op.values.size() || !record) return refuse(ec::bad_request);
  if (is_annex(entry_.owner)) out_.bytes_added += record->bytes;
  for (std::size_t i = 0; i < op.ids.size(); ++i)
    tx_.overlay.put(kv_family::points, keys_.snapshot_point(collection_->id, shard_, op.snapshot, op.ids[i]), op.values[i]);
  tx_.overlay.put(meta, keys_.snapshot_record(collection_->id, shard_, op.snapshot), op.record);
  return {};
}

void state_machine::runner::drop_aside() {
  const auto& record = *collection_;
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s) tx_.forget({record.owner, record.id, shard_id(s)});
  const auto [begin, end] = keys_.collection_range(record.id);
  tx_.overlay.erase_range(kv_family::points, begin, end);
  tx_.overlay.erase_range(meta, begin, end);
  tx_.overlay.erase(meta, keys_.aside_record(record.id));
  machine_.collections_.erase(keys_.collection_record(record.id));
}

result<void> state_machine::runner::operator()(const take_place_op& op) {
  if (!collection_->aside()) return refuse(ec::conflict, "The collection is no longer staged: it is already in service");
  const auto holder = holder_of(op.name);
  if (!holder) return holder.error();
  const auto& old = *holder;
  // A collection that is only called so, too, is not meant.
  if (old && (!op.replace || old->config.name != op.name)) return refuse(ec::collection_already_exists);
  if (old && old->is_being_forked()) return refuse_as_busy(old.get());
  const bool is_graph = op.name == graph_collection_name;
  graph_before_ = tenant_->now.graph;
  if (old) {
    if (auto dropped = drop_collection(*old); !dropped) return dropped;
    tx_.catalog.pop_back();  // told together with what comes
  } else if (!is_graph && !may_have_another_collection()) {
    return {};
  }
  collection_record record = *collection_;
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s) {
    const auto held = tx_.counters(record, shard_id(s));
    if (!held) return held.error();
    const auto imported = snapshot_bytes(tx_.overlay, keys_, record.id, shard_id(s));
    if (!imported) return imported.error();
    out_.inserted += held->points;
    out_.bytes_added += held->bytes + *imported;
  }
  if (is_graph)
    tenant_->graph_stamp = record.id.value;  // ids never come back, and no commit has so low a stamp
  else
    count_new_collection();
  record.config.name = op.name;
  record.created_ms = record.updated_ms = entry_.time_ms;
  // To others it is the same collection as before.
  record.uuid = old ? old->uuid : collection_uuid(entry_.owner, op.name);
  if (old) record.aliases = old->aliases;
  for (const auto& alias : record.aliases) tx_.overlay.put(meta, keys_.name_record(alias), tenant_keyspace::be64(record.id.value));
  tx_.overlay.erase(meta, keys_.aside_record(record.id));
  tx_.overlay.put(meta, keys_.name_record(op.name), tenant_keyspace::be64(record.id.value));
  put_collection(std::move(record));
  if (old) tx_.catalog.back().replaced = *old;
  took_place_ = true;
  return {};
}

}  // namespace waggle
