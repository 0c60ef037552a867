// Forks (ADR 0142). The first entry names and bills the new collection, so no step can be refused. Steps copy the
// source's records as they are stored, and so leave the vectors in its files.
#include <algorithm>
#include <utility>

#include "storage/apply/annex.hpp"
#include "storage/apply/fork_writer.hpp"
#include "storage/apply/runner.hpp"
#include "storage/apply/step_page.hpp"

namespace waggle {
namespace {
// All replicas must cut the same steps: these numbers never change. The bytes include the vectors, because a replica
// may have no file for them yet.
constexpr holding fork_step_max{1024, 4U << 20};
}  // namespace

result<void> state_machine::runner::operator()(const fork_collection_op& op) {
  if (op.new_name.empty() || op.new_name == graph_collection_name || collection_->aside() || is_annex(entry_.owner))
    return refuse(ec::bad_request);
  if (collection_->spread)
    return refuse(ec::conflict, "A distributed collection cannot be forked; restore a backup of it under a new name");
  bool taken = false;
  if (auto read = name_taken(op.new_name, taken); !read) return read;
  if (taken) return refuse(ec::collection_already_exists, "A collection or alias '" + op.new_name + "' already exists");
  if (collection_->offloaded()) return refuse_as_offloaded();
  if (collection_->task) return refuse_as_busy();
  if (!may_have_another_collection()) return {};

  const collection_id id(++tenant_->last_collection.value);
  collection_record fork{entry_.owner,        id,
                         collection_->config, entry_.time_ms,
                         entry_.time_ms,      collection_uuid(entry_.owner, op.new_name)};
  fork.config.name = op.new_name;
  fork.notes = collection_->notes;
  fork.ttl_seconds = collection_->ttl_seconds;
  snapshot_task task{task_kind::snapshot, "", 0, tenant_->now.position, {}, id};
  for (std::uint32_t s = 0; s < fork.config.shard_count; ++s) {
    const auto held = tx_.counters(*collection_, shard_id(s));
    if (!held) return held.error();
    tx_.overlay.put(kv_family::points, keys_.counters(id, shard_id(s)), encode_counters(*held));
    task.last_seqs.push_back(held->last_seq);
    out_.inserted += held->points;
    out_.bytes_added += held->bytes;
  }
  fork.task = task;
  fork.task->kind = task_kind::restore;
  fork.task->partner = collection_->id;
  put_task(std::move(task));

  tx_.overlay.put(kv_family::points, snapshot_progress_key(keys_, id),
                  encode_snapshot_progress({.kind = task_kind::restore}));
  tx_.overlay.put(kv_family::meta, keys_.name_record(op.new_name), tenant_keyspace::be64(id.value));
  count_new_collection();
  points_before_ = 0;  // the limit of each collection holds for the new one
  put_collection(std::move(fork));
  tx_.catalog.back().begins_fork = true;
  tx_.has_task_step = true;
  return {};
}

/// A point that has changed since the fork began was copied by the write that changed it.
result<std::string> state_machine::runner::fork_step(shard_id shard, const std::string& from) {
  const auto& task = *collection_->task;
  const auto theirs = keys_.point(task.partner, shard, ""), ours = keys_.point(collection_->id, shard, "");
  auto page = read_stored_page(tx_.overlay, theirs, from, fork_step_max);
  if (!page) return page.error();
  fork_writer writer(tx_.overlay, keys_, collection_->id, shard);
  std::string whole;
  for (auto& [id, stored] : page->by_id) {
    const auto reference = value_reference::decode(stored);
    if (reference) reference->expand(whole);
    const auto record = decode_point(id, reference ? whole : stored);
    if (!record) return record.error();
    if (record->seq > task.last_seqs[shard.value]) continue;
    if (auto indexed = writer.index(*record); !indexed) return indexed.error();
    if (!reference) {
      writer.put(id, std::move(stored));
    } else if (auto shared = tx_.loans.refer(machine_.kv_, theirs, *reference, ours, whole)) {
      tx_.overlay.put_reference(ours + id, std::move(*shared));
    } else {
      auto resolved = tx_.overlay.get(kv_family::points, theirs + id);
      if (!resolved || !*resolved) return resolved ? failure(ec::corrupt_data) : resolved.error();
      writer.put(id, std::move(**resolved));
    }
  }
  tx_.has_task_step = true;
  return std::move(page->until);
}

/// Versions go on from the time in microseconds, as those of a restored collection do. So no later write of the source
/// has the version of one of the fork's, and whoever has looked at the unfinished fork sees that it has changed.
result<void> state_machine::runner::end_fork() {
  const auto now = 1000 * static_cast<std::uint64_t>(entry_.time_ms);
  for (std::uint32_t s = 0; s < collection_->config.shard_count; ++s) {
    const auto writer = tx_.shard(collection_, shard_id(s));
    if (!writer) return writer.error();
    (*writer)->skip_versions(seq_no(std::max(now, (*writer)->counters().last_seq.value + 1)));
  }
  return release_source_of(*collection_);
}

result<void> state_machine::runner::release_source_of(const collection_record& fork) {
  const auto source = machine_.find_collection(tx_, entry_.owner, fork.task->partner);
  if (!source) return source.error();
  if (!*source) return {};  // an erasure drops both
  collection_record record = **source;
  record.task.reset();
  put_collection(std::move(record));
  return {};
}

}  // namespace waggle
