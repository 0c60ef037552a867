// Deleting a collection, in two steps (ADR 0140): it leaves the catalog and the account, and its data is discarded.
// Between them it can be restored.
#include <algorithm>
#include <span>

#include "base/log.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/runner.hpp"

namespace waggle {

result<holding> state_machine::runner::billed_size(const collection_record& record) const {
  holding size;
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s) {
    const auto counters = tx_.counters(record, shard_id(s));
    if (!counters) return counters.error();
    const auto snapshots = snapshot_bytes(tx_.overlay, keys_, record.id, shard_id(s));
    if (!snapshots) return snapshots.error();
    size = size + holding{counters->points, counters->bytes + *snapshots};
  }
  return size;
}

result<void> state_machine::runner::withdraw_collection(const collection_record& record) {
  const auto size = billed_size(record);
  if (!size) return size.error();
  if (record.is_unfinished_fork())
    if (const auto released = release_source_of(record); !released) return released.error();
  keep_collection(record.id);
  tx_.overlay.erase(kv_family::meta, keys_.name_record(record.config.name));
  for (const auto& alias : record.aliases) tx_.overlay.erase(kv_family::meta, keys_.name_record(alias));
  tx_.overlay.erase(kv_family::meta, keys_.collection_record(record.id));
  machine_.collections_.erase(keys_.collection_record(record.id));
  out_.bytes_freed += size->bytes;
  if (record.config.is_graph()) {
    tenant_->now.graph = {};
    tenant_->graph_stamp = 0;
    return {};
  }
  out_.deleted += size->points;
  if (tenant_->now.collections > 0) --tenant_->now.collections;
  ++tenant_->now.total.collections_deleted;
  if (tx_.totals.collections > 0 && !is_annex(entry_.owner)) --tx_.totals.collections;
  return {};
}

result<std::uint64_t> state_machine::runner::discard_collection(const collection_record& record) {
  std::uint64_t bytes = 0;
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s) {
    const auto counters = tx_.counters(record, shard_id(s));
    if (!counters) return counters.error();
    bytes += counters->bytes;
    tx_.forget({record.owner, record.id, shard_id(s)});
    const auto [begin, end] = keys_.range(record.id, shard_id(s), 'z');
    tx_.overlay.erase_range(kv_family::meta, begin, end);
  }
  if (record.spread)
    if (auto retired = retire_shards(*record.spread); !retired) return retired.error();
  release_objects(record.id, tx_.history.on());
  if (tx_.history.on()) {
    tx_.history.keep_dropped(record, bytes);
  } else {
    const auto [begin, end] = keys_.collection_range(record.id);
    tx_.overlay.erase_range(kv_family::points, begin, end);
  }
  tx_.catalog.push_back({record, true});
  return bytes;
}

result<void> state_machine::runner::drop_collection(const collection_record& record) {
  if (const auto withdrawn = withdraw_collection(record); !withdrawn) return withdrawn.error();
  const auto discarded = discard_collection(record);
  return discarded ? result<void>() : discarded.error();
}

result<void> state_machine::runner::operator()(const delete_collection_op& op) {
  if (collection_->aside()) {
    drop_aside();
    return {};
  }
  if (collection_->is_being_forked()) return refuse_as_busy();
  if (op.only_empty) {
    const auto size = billed_size(*collection_);
    if (!size) return size.error();
    if (size->points > 0) return refuse(ec::conflict, "The collection is not empty");
  }
  const bool stays = op.keep_ms != 0 && !about_graph() && !is_annex(entry_.owner) && !collection_->is_unfinished_fork();
  if (auto done = stays ? keep_deleted(op.keep_ms) : drop_collection(*collection_); !done) return done;
  out_.collection = *collection_;
  return {};
}

result<void> state_machine::runner::keep_deleted(std::uint64_t keep_ms) {
  const auto& record = *collection_;
  if (const auto withdrawn = withdraw_collection(record); !withdrawn) return withdrawn.error();
  // Its snapshots have been archived, and would be billed twice after a restore. A task may still read them.
  for (std::uint32_t s = 0; !record.spread && !record.task && s < record.config.shard_count; ++s) {
    for (const auto& [family, kind] : {std::pair(kv_family::meta, 'z'), std::pair(kv_family::points, 'Z')}) {
      const auto [begin, end] = keys_.range(record.id, shard_id(s), kind);
      tx_.overlay.erase_range(family, begin, end);
    }
  }
  const auto size = billed_size(record);
  if (!size) return size.error();
  if (record.spread)
    if (auto closed = close_leases(*record.spread); !closed) return closed;
  release_objects(record.id, true);
  tx_.catalog.push_back({.record = record, .dropped = true, .restorable = true});
  if (auto made = make_room_for_deleted(size->bytes); !made) return made;
  const auto purge_ms = entry_.time_ms + static_cast<std::int64_t>(keep_ms);
  deleted_collection kept{record, tenant_->now.position, entry_.time_ms, purge_ms, size->points, size->bytes};
  kept.record.in_current_format = true;
  tx_.overlay.put(kv_family::meta, deleted_collection_key(record.owner, record.id), encode_deleted_collection(kept));
  tenant_->expires = true;
  return {};
}

/// They are not billed, so the storage quota bounds them on its own.
result<void> state_machine::runner::make_room_for_deleted(std::uint64_t bytes) {
  const auto earlier = deleted_collections_of(tx_.overlay, entry_.owner);
  if (!earlier) return earlier.error();
  for (const auto& one : *earlier) bytes += one.bytes;
  const auto purge_early = [this](const deleted_collection& one, std::string_view limit) {
    log_event(log_level::info, "tenants", "a deleted collection is purged early, to make room for another",
              {{"tenant", to_string(entry_.owner)}, {"collection", to_string(one.record.id)}, {"limit", limit}});
    return purge(one);
  };
  std::span rest(*earlier);
  for (; !rest.empty() && entry_.limits.bytes && bytes > *entry_.limits.bytes; rest = rest.subspan(1)) {
    bytes -= rest.front().bytes;
    if (auto purged = purge_early(rest.front(), "storage"); !purged) return purged;
  }
  if (rest.size() < deleted_collections_max) return {};
  // The smallest, so that scratch collections do not push out one that matters.
  return purge_early(*std::ranges::min_element(rest, {}, &deleted_collection::bytes), "count");
}

result<void> state_machine::runner::purge(const deleted_collection& one) {
  tx_.overlay.erase(kv_family::meta, deleted_collection_key(entry_.owner, one.record.id));
  const auto bytes = discard_collection(one.record);
  if (!bytes) return bytes.error();
  if (tx_.history.on()) tx_.history.count_freed(*bytes, tenant_->now.bytes + *bytes, past_);
  return {};
}

result<void> state_machine::runner::operator()(const deleted_collection_op& op) {
  auto matches = deleted_collections_of(tx_.overlay, entry_.owner);
  if (!matches) return matches.error();
  std::erase_if(*matches, [&op](const deleted_collection& one) {
    return one.record.config.name != op.name || (op.which != collection_id{} && one.record.id != op.which);
  });
  if (matches->empty()) return refuse(ec::collection_not_found, no_deleted_collection(op.name, op.which).message);
  if (op.what == deleted_collection_op::action::restore) return restore(std::move(matches->back().record), op.new_name);
  for (const auto& one : *matches) {
    if (auto purged = purge(one); !purged) return purged;
    out_.items.push_back({});
  }
  return {};
}

result<void> state_machine::runner::restore(collection_record record, const std::string& name) {
  if (name.empty()) return refuse(ec::bad_request);
  bool taken = false;
  if (auto read = name_taken(name, taken); !read) return read;
  if (taken)
    return refuse(ec::collection_already_exists,
                  "The name '" + name +
                      "' is in use; restore the deleted collection under a new name (new_name, or --as in wagglectl)");
  if (!may_have_another_collection()) return {};
  const auto size = billed_size(record);
  if (!size) return size.error();
  count_new_collection();
  out_.inserted = size->points;
  out_.bytes_added = size->bytes;
  for (auto& object : tenant_->objects)
    if (object.collection == record.id && object.state == object_state::history) set_state(object, object_state::live);

  // Under another name it is there to be looked at, and must not take the traffic of its aliases.
  if (name != record.config.name) {
    record.config.name = name;
    record.uuid = collection_uuid(entry_.owner, name);
    record.aliases.clear();
  }
  const auto id = tenant_keyspace::be64(record.id.value);
  for (auto& alias : std::exchange(record.aliases, {})) {
    if (auto read = name_taken(alias, taken); !read) return read;
    if (taken) continue;
    tx_.overlay.put(kv_family::meta, keys_.name_record(alias), id);
    record.aliases.push_back(std::move(alias));
  }
  tx_.overlay.put(kv_family::meta, keys_.name_record(name), id);
  tx_.overlay.erase(kv_family::meta, deleted_collection_key(entry_.owner, record.id));
  record.updated_ms = entry_.time_ms;
  put_collection(std::move(record));
  return {};
}

}  // namespace waggle
