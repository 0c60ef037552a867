// The steps of the archive (ADR 0144): moving a stream's mark, and taking in the keys of a restored one.
#include "storage/apply/records.hpp"
#include "storage/apply/reported.hpp"
#include "storage/apply/transaction.hpp"
#include "storage/kv/tenant_route.hpp"
#include "storage/kv/value_reference.hpp"

namespace waggle {
namespace {
write_outcome stale_archive_step() { return refused_entry(ec::conflict, "Another node has archived or restored it"); }

void erase_all(write_overlay& store, const stream_range& range) {
  store.erase_range(range.family, range.begin, range.end);
}

/// Few records go one by one, since range deletions slow down reads until they are compacted.
result<void> trim_journal(write_overlay& store, const stream_range& range) {
  constexpr std::size_t one_by_one_max = 4096;
  std::vector<std::string> keys;
  const auto note = [&keys](std::string_view key, std::string_view) {
    keys.emplace_back(key);
    return keys.size() <= one_by_one_max;
  };
  if (auto scanned = store.scan_while(range.family, range.begin, range.end, note); !scanned) return scanned;
  if (keys.size() > one_by_one_max) {
    erase_all(store, range);
    return {};
  }
  for (auto& key : keys) store.erase(range.family, std::move(key));
  return {};
}

/// `arrived`: the entry with which the stream's owner came into this group, or 0.
result<bool> advance_mark(write_overlay& store, const archive_stream& stream, archive_mark& mark,
                          const archive_mark& next, group_id group, std::uint64_t arrived) {
  if (mark.timeline != next.timeline || mark.generation != next.generation || mark.restore_attempt != 0) return false;
  if (next.sequence > mark.sequence) {
    // The journal must still have all changes after the new checkpoint.
    if (next.group != group || next.index.value < arrived || (mark.group == group && next.index < mark.index))
      return false;
    auto ranges = journal_after(stream, group, mark.group == group ? mark.index : log_index());
    ranges[1].end = journal_key(stream, group, log_index(next.index.value + 1));
    for (const auto& range : ranges)
      if (auto trimmed = trim_journal(store, range); !trimmed) return trimmed.error();
    mark.group = group;
    mark.index = next.index;
    mark.sequence = next.sequence;
    mark.increments = next.increments;
  }
  if (next.base.sequence > mark.base.sequence) mark.base = next.base;
  return true;
}

/// False if they are unreadable, or not all of this stream.
bool put_restored_keys(write_overlay& store, const archive_stream& stream, std::string_view changes,
                       std::vector<catalog_change>& catalog) {
  const auto collections = tenant_keyspace::of_verified_owner(stream.owner).catalog_range().first;
  bool is_valid = true;
  const auto put = [&](kv_batch::op what, kv_family family, std::string key, std::string value) {
    is_valid = is_valid && what == kv_batch::op::put && stream_of_key(family, key) == stream &&
               !is_value_reference(family, key, value);
    if (is_valid && family == kv_family::meta && key.starts_with(collections)) {
      auto record = decode_collection(value);
      is_valid = record && record->owner == stream.owner;
      if (is_valid) catalog.push_back({std::move(*record), false});
    }
    if (is_valid) store.put(family, std::move(key), std::move(value));
  };
  return change_list::read(changes, stream.owner, put) && is_valid;
}
}  // namespace

result<write_outcome> state_machine::take_archive_step(transaction& tx, log_index index, const tenant_id& owner,
                                                       const put_record_op& op) {
  using enum archive_step::kind;
  const auto step = decode_archive_step(op);
  if (!step || (step->is_control && (!owner.is_nil() || step->what >= begin_restore)))
    return refused_entry(ec::bad_request, "The step of the archive can't be read");
  const archive_stream stream{owner, step->is_control};
  const auto stored = find_archive_mark(tx.overlay, stream);
  if (!stored) return stored.error();
  auto mark = stored->value_or(archive_mark());
  const archive_mark fresh{step->mark.timeline, step->mark.generation, 0, group_, index};
  journal_.forget(owner);
  if (step->what == advance) {
    const auto arrived = residences_.find(owner).value_or(residence()).index;
    const auto advanced = advance_mark(tx.overlay, stream, mark, step->mark, group_, arrived);
    if (!advanced) return advanced.error();
    if (!*advanced) return stale_archive_step();
  } else if (step->what == begin || step->what == end) {
    if (*stored) erase_all(tx.overlay, journal_range(stream));
    mark = fresh;
  } else {
    auto restored = restore_keys(tx, *step, stream, mark);
    if (!restored || restored->code != ec::ok) {
      tx.roll_back_entry();
      return restored;
    }
    mark = fresh;
    mark.restore_attempt = step->what == finish_restore ? 0 : step->mark.restore_attempt;
  }
  if (step->what == end)
    tx.overlay.erase(kv_family::meta, archive_mark_key(stream));
  else
    tx.overlay.put(kv_family::meta, archive_mark_key(stream), encode_archive_mark(mark));
  if (stream.is_control && mark.sequence != 0)
    tx.records.push_back({std::string(control_mark_space), {}, std::string(), mark.index.value});
  write_outcome done;
  done.index = index;
  return done;
}

result<write_outcome> state_machine::restore_keys(transaction& tx, const archive_step& step,
                                                  const archive_stream& stream, const archive_mark& mark) {
  const auto& owner = stream.owner;
  const bool begins = step.what == archive_step::kind::begin_restore;
  if (mark.timeline == step.mark.timeline && mark.restore_attempt == 0)
    return refused_entry(ec::collection_already_exists, "The tenant is restored");
  if (!begins && mark.restore_attempt != step.mark.restore_attempt) return stale_archive_step();
  const auto found = tx.tenant(owner);
  if (!found) return found.error();
  auto& account = **found;
  if (account.now.has_data())
    return refused_entry(ec::precondition_failed, "The tenant has collections in this cluster already");
  if (begins) {
    for (const auto& range : ranges_of(stream)) erase_all(tx.overlay, range);
    return write_outcome();
  }
  tx.written += step.changes.size();
  if (!put_restored_keys(tx.overlay, stream, step.changes, tx.catalog))
    return refused_entry(ec::invalid_backup, "The archived keys can't be read");
  if (step.what == archive_step::kind::put_keys) return write_outcome();

  const auto keys = tenant_keyspace::of_verified_owner(owner);
  const auto bytes = tx.overlay.get(kv_family::meta, keys.tenant_record());
  if (!bytes) return bytes.error();
  const auto saved = decode_tenant(bytes->value_or(""));
  if (!saved) return refused_entry(ec::invalid_backup, "The archived account can't be read");
  const auto counted = [&tx](const collection_record& of, shard_id shard) { return tx.counters(of, shard); };
  const auto held = collections_held(tx.overlay, keys, counted);
  if (!held) return held.error();
  // The lost cluster may have reported all of it, so none of it is reported again. HiveHub's totals are corrected.
  account = saved->record;
  account.reported = account.now;
  account.reporting.reset();
  tx.overlay.put(kv_family::meta, tenant_route::reported_key(owner, account.now.position), encode_reported(*held));
  tx.used_before[owner] = account.now.total;
  tx.totals.collections += account.now.collections;
  tx.totals.points += account.now.points;
  collections_.clear();
  if (auto mirrored = mirror_history(tx.overlay, owner); !mirrored) return mirrored.error();
  return write_outcome();
}

}  // namespace waggle
