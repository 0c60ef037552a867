// Snapshots and restores in bounded steps, and the deletion of snapshots (ADR 0069). The entry that begins a task
// decides the quota and does all the accounting, so no step can be refused.
#include <algorithm>

#include "storage/apply/runner.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/staged_chunks.hpp"
#include "storage/apply/step_page.hpp"

namespace waggle {
namespace {
// All replicas must cut the same steps: these numbers never change.
constexpr holding step_max{2048, 1u << 20};

holding limits_of(const snapshot_task_op& step) {
  if (step.sizes.empty()) return step_max;
  return {std::clamp<std::uint64_t>(step.sizes.front().points, 1, step_max.points),
          std::clamp<std::uint64_t>(step.sizes.front().bytes, 1, step_max.bytes)};
}

}  // namespace

result<void> state_machine::runner::operator()(const snapshot_task_op& op) {
  if (op.what >= snapshot_task_op::action::step) return step_snapshot_task(op);
  // The proposer of a collection that has been distributed meanwhile looks again, too.
  if (collection_->task || collection_->spread) return refuse_as_busy();
  const bool restores = op.what == snapshot_task_op::action::restore;
  const auto shards = collection_->config.shard_count;
  if (collection_->aside() || (restores && op.sizes.size() != shards)) return refuse(ec::conflict);
  snapshot_task task{restores ? task_kind::restore : task_kind::snapshot, op.snapshot, op.as_of_ms, 0, {}};
  for (std::uint32_t s = 0; s < shards; ++s) {
    const auto key = keys_.snapshot_record(collection_->id, shard_id(s), op.snapshot);
    const auto known = tx_.overlay.get(kv_family::meta, key);
    if (!known) return known.error();
    const auto writer = tx_.shard(collection_, shard_id(s));
    if (!writer) return writer.error();
    const auto& held = (*writer)->counters();
    task.last_seqs.push_back(held.last_seq);
    if (!restores) {
      if (*known) return refuse(ec::conflict, "A snapshot with that name already exists");
      tx_.overlay.put(kv_family::meta, key, encode_snapshot({op.snapshot, entry_.time_ms, held.points, held.bytes}));
      out_.bytes_added += held.bytes;
      continue;
    }
    if (!*known) return refuse(ec::snapshot_not_found);
    const auto saved = decode_snapshot(op.snapshot, **known);
    if (!saved) return saved.error();
    if (saved->created_ms != op.created_ms) return refuse(ec::snapshot_not_found);
    out_.deleted += held.points;
    out_.bytes_freed += held.bytes;
    out_.inserted += op.sizes[s].points;
    out_.bytes_added += op.sizes[s].bytes;
    (*writer)->set_size(op.sizes[s]);
  }
  snapshot_progress progress;
  progress.kind = task.kind;
  tx_.overlay.put(kv_family::points, snapshot_progress_key(keys_, collection_->id), encode_snapshot_progress(progress));
  put_task(std::move(task));
  return {};
}

void state_machine::runner::put_task(snapshot_task task) {
  // The expiry service visits such tenants, and finishes a task that has lost its request.
  tenant_->expires = true;
  task.position = tenant_->now.position;
  collection_record record = *collection_;
  record.task = std::move(task);
  put_collection(std::move(record));
}

result<void> state_machine::runner::step_snapshot_task(const snapshot_task_op& op) {
  // Whoever waits for the source drives the steps of its fork.
  if (collection_->is_being_forked()) {
    auto fork = machine_.find_collection(tx_, entry_.owner, collection_->task->partner);
    if (!fork) return fork.error();
    if (*fork) collection_ = std::move(*fork);
  }
  auto found = find_snapshot_progress(tx_.overlay, keys_, collection_->id);
  if (!found) return found.error();
  out_.items.emplace_back();
  if (!*found || !collection_->task) return end_snapshot_task();
  auto& progress = **found;
  if (is_uncommitted(progress.kind)) return expire_staging(progress);
  out_.items.back().seq = seq_no(progress.step);
  if (op.step != progress.step) return {};
  const auto most = limits_of(op);
  bool finished = false;
  if (progress.kind > task_kind::staging) {
    if (auto done = staged_step(progress.staged, most); !done) return done;
    finished = progress.staged.chunks_done == progress.staged.chunks;
  } else {
    auto until = collection_->is_unfinished_fork()     ? fork_step(progress.shard, progress.from)
                 : progress.kind == task_kind::restore ? restore_step(progress, most)
                                                       : copy_step(progress, most);
    if (!until) return until.error();
    progress.from = std::move(*until);
    if (progress.from.empty()) ++progress.shard.value;
    finished = progress.shard.value >= collection_->config.shard_count;
  }
  out_.items.back() = {ec::ok, seq_no(finished ? 0 : ++progress.step), true};
  if (finished) return end_snapshot_task();
  tx_.overlay.put(kv_family::points, snapshot_progress_key(keys_, collection_->id), encode_snapshot_progress(progress));
  return {};
}

result<void> state_machine::runner::touch_shards() {
  for (std::uint32_t s = 0; s < collection_->config.shard_count; ++s)
    if (const auto writer = tx_.shard(collection_, shard_id(s)); !writer) return writer.error();
  return {};
}

/// The shards get a delta even if another caller's step has ended the task, so this caller also waits for their reload.
result<void> state_machine::runner::end_snapshot_task() {
  if (collection_->is_unfinished_fork())
    if (auto ended = end_fork(); !ended) return ended;
  for (std::uint32_t s = 0; s < collection_->config.shard_count && !collection_->spread; ++s) {
    const auto writer = tx_.shard(collection_, shard_id(s));
    if (!writer) return writer.error();
    (*writer)->finish_task();
    if (collection_->restoring() && !collection_->writing() &&
        (*writer)->counters().last_seq != collection_->task->last_seqs[s])
      (*writer)->request_reload();
  }
  if (!collection_->task) return {};
  const auto key = snapshot_progress_key(keys_, collection_->id);
  if (is_uncommitted(collection_->task->kind))
    tx_.overlay.erase_range(kv_family::points, key, tenant_keyspace::after_prefix(key));
  else
    tx_.overlay.erase(kv_family::points, key);
  collection_record record = *collection_;
  record.task.reset();
  put_collection(std::move(record));
  return {};
}

/// A point that has changed since the task began was copied by the write that changed it.
result<std::string> state_machine::runner::copy_step(const snapshot_progress& at, holding most) {
  const auto& task = *collection_->task;
  const auto live = keys_.point(collection_->id, at.shard, "");
  // The vectors are read although they stay in their files, so that no snapshot lacks some unnoticed.
  auto page = read_step_page(tx_.overlay, live, at.from, "", most);
  if (!page) return page.error();
  // Release 0.3.0 would delete a file that only a snapshot refers to.
  const auto stored = entry_.in_current_format ? read_stored_page(tx_.overlay, live, at.from, most) : step_page();
  if (!stored) return stored.error();
  for (auto& [id, bytes] : page->by_id) {
    const auto record = decode_stored_point(id, bytes);
    if (!record) return record.error();
    if (record->seq > task.last_seqs[at.shard.value]) continue;
    auto key = keys_.snapshot_point(collection_->id, at.shard, task.snapshot, id);
    const auto found = record->missing.by_name.empty() ? stored->by_id.find(id) : stored->by_id.end();
    const auto reference = found != stored->by_id.end() ? value_reference::decode(found->second) : std::nullopt;
    if (auto shared = reference ? tx_.loans.refer(machine_.kv_, live, *reference, live, bytes) : std::nullopt)
      tx_.overlay.put_reference(std::move(key), std::move(*shared));
    else
      tx_.overlay.put(kv_family::points, std::move(key), std::move(bytes));
  }
  tx_.has_task_step = true;
  return std::move(page->until);
}

result<std::string> state_machine::runner::restore_step(const snapshot_progress& at, holding most) {
  const auto& task = *collection_->task;
  const auto saved = read_step_page(tx_.overlay, keys_.snapshot_point(collection_->id, at.shard, task.snapshot, ""),
                                    at.from, "", most);
  if (!saved) return saved.error();
  // Without this upper bound, each step would pass over the deletion markers of an emptied shard again.
  auto present = read_step_page(tx_.overlay, keys_.point(collection_->id, at.shard, ""), at.from, saved->until, most);
  if (!present) return present.error();
  const auto writer = tx_.shard(collection_, at.shard);
  if (!writer) return writer.error();
  for (const auto& [id, bytes] : saved->by_id) {
    if (!present->until.empty() && id >= present->until) break;
    const auto lost = value_reference::decode(bytes);
    if (record_has_lapsed(lost ? lost->rest : std::string_view(bytes), task.as_of_ms)) continue;
    const auto old = present->by_id.extract(id);
    const auto old_bytes = old.empty() ? std::string_view() : std::string_view(old.mapped());
    if (auto done = (*writer)->restore_point(id, old_bytes, bytes); !done) return done.error();
  }
  for (const auto& [id, bytes] : present->by_id)
    if (auto done = (*writer)->restore_point(id, bytes, {}); !done) return done.error();
  tx_.has_task_step = true;
  return std::move(present->until);
}

result<void> state_machine::runner::operator()(const delete_snapshot_op& op) {
  const auto key = keys_.snapshot_record(collection_->id, shard_, op.snapshot);
  const auto known = tx_.overlay.get(kv_family::meta, key);
  if (!known) return known.error();
  out_.items.push_back({*known ? ec::ok : ec::snapshot_not_found, {}, false});
  if (!*known) return {};
  const auto record = decode_snapshot(op.snapshot, **known);
  if (!record) return record.error();
  out_.bytes_freed += record->bytes;
  tx_.overlay.erase(kv_family::meta, key);
  const auto [begin, end] = keys_.range(collection_->id, shard_, 'Z', op.snapshot + '\0');
  tx_.overlay.erase_range(kv_family::points, begin, end);
  if (collection_->task && collection_->task->snapshot == op.snapshot) return end_snapshot_task();
  return {};
}

}  // namespace waggle
