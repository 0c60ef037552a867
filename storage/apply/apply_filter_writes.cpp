// Large writes by filter (ADR 0069). No other write changes a point from the first staged id on, so the outcomes and
// sizes that staging finds are those that the commit accounts and the steps produce.
#include "base/json.hpp"
#include "base/time_slice.hpp"
#include "storage/apply/runner.hpp"
#include "storage/apply/staged_changes.hpp"

namespace waggle {
namespace {
// All replicas must decide alike: these numbers never change.
constexpr std::int64_t staging_idle_ms_max = 10'000, preparing_idle_ms_max = 3'000;

/// Absent for a delete.
result<json_value> parse_staged_patch(json_parser& parser, const std::string& text) {
  if (text.empty()) return json_value();
  return parser.parse(text);
}
}  // namespace

result<void> state_machine::runner::operator()(const filter_write_op& op) {
  using action = filter_write_op::action;
  auto found = find_snapshot_progress(tx_.overlay, keys_, collection_->id);
  if (!found) return found.error();
  auto progress = std::move(*found).value_or(snapshot_progress{});
  const bool own = collection_->task && progress.kind >= task_kind::staging && progress.staged.attempt == op.attempt;
  if (op.what == action::abort) {
    if (own && is_uncommitted(progress.kind)) return end_snapshot_task();
    return {};
  }
  if (op.what >= action::prepare) return run_staged_write(op, progress, own);
  if (!own && op.may_lock()) {
    if (collection_->task || collection_->aside()) return refuse_as_busy();
    if (auto begun = begin_staging(op.attempt, task_kind::staging, progress); !begun) return begun;
  } else if (!own || progress.staged.shards[shard_.value].rounds != op.round ||
             (op.what != action::commit && progress.kind != task_kind::staging)) {
    return refuse(ec::not_ready, "The write by filter was interrupted before its commit; repeat it");
  }
  progress.staged.touched_ms = entry_.time_ms;
  if (op.stages_matches())
    if (auto done = stage_matches(op, progress.staged); !done || out_.code != ec::ok) return done;
  if (op.what == action::commit) {
    // The first part of the entry commits for all shards.
    if (progress.kind == task_kind::staging)
      if (auto done = commit_staged(progress); !done) return done;
    for (const auto& receipt : op.ids)
      if (auto kept = keep(item_outcome{ec::ok, seq_no(), true}, receipt); !kept) return kept;
  }
  tx_.overlay.put(kv_family::points, snapshot_progress_key(keys_, collection_->id), encode_snapshot_progress(progress));
  return {};
}

result<void> state_machine::runner::begin_staging(std::uint64_t attempt, task_kind kind, snapshot_progress& progress) {
  snapshot_task task;
  task.kind = progress.kind = kind;
  progress.staged.attempt = attempt;
  for (std::uint32_t s = 0; s < collection_->config.shard_count; ++s) {
    const auto held = tx_.counters(*collection_, shard_id(s));
    if (!held) return held.error();
    task.last_seqs.push_back(held->last_seq);
    progress.staged.shards.push_back({0, restored_size{held->points, held->bytes, held->payload_bytes}});
  }
  put_task(std::move(task));
  return {};
}

result<void> state_machine::runner::stage_matches(const filter_write_op& op, staged_write& staged) {
  json_parser parser;
  const auto patch = parse_staged_patch(parser, op.patch);
  const bool replaces = op.what == filter_write_op::action::stage_payloads;
  if (!patch || op.ids.size() != op.only_versions.size() || (replaces && op.ids.size() != op.payloads.size()))
    return refuse(ec::bad_request);
  ++staged.shards[shard_.value].rounds;
  const auto writer = shard();
  if (!writer) return writer.error();
  if (auto read = (*writer)->read_ahead(op.ids); !read) return read;
  staged_chunk chunk{shard_, op.patch, {}};
  change_chunk replaced{shard_, {}};
  for (std::size_t i = 0; i < op.ids.size(); ++i) {
    const auto* payload = replaces ? &op.payloads[i] : nullptr;
    const auto item = (*writer)->stage(op.ids[i], op.only_versions[i], *patch, staged, payload);
    if (auto kept = keep(item, op.ids[i]); !kept) return kept;
    if (item->code != ec::ok) continue;
    chunk.ids.push_back(op.ids[i]);
    if (replaces) replaced.changes.push_back({staged_change::kind::payload, op.ids[i], *payload});
  }
  if (chunk.ids.empty()) return {};
  tx_.overlay.put(kv_family::points, staged_chunk_key(keys_, collection_->id, staged.chunks++),
                  replaces ? encode_change_chunk(replaced) : encode_staged_chunk(chunk));
  return {};
}

result<void> state_machine::runner::commit_staged(snapshot_progress& progress) {
  const auto& staged = progress.staged;
  for (std::uint32_t s = 0; s < staged.shards.size(); ++s) {
    const auto writer = tx_.shard(collection_, shard_id(s));
    if (!writer) return writer.error();
    (*writer)->set_size(staged.shards[s].size);
  }
  out_.deleted += staged.deleted;
  out_.updated += staged.updated;
  out_.bytes_added += staged.bytes_added;
  out_.bytes_freed += staged.bytes_freed;
  snapshot_task task = *collection_->task;
  task.kind = progress.kind = staged.updated > 0 ? task_kind::patching : task_kind::deleting;
  put_task(std::move(task));
  return {};
}

result<void> state_machine::runner::expire_staging(const snapshot_progress& progress) {
  // Also backwards: a new leader's clock may be behind.
  const auto idle_ms = entry_.time_ms - progress.staged.touched_ms;
  const auto most = progress.kind == task_kind::staging ? staging_idle_ms_max : preparing_idle_ms_max;
  if (idle_ms > most || idle_ms < -most) return end_snapshot_task();
  return progress.kind == task_kind::preparing ? touch_shards() : result<void>();
}

result<holding> state_machine::runner::apply_match_chunk(std::string_view bytes) {
  json_parser parser;
  const auto chunk = decode_staged_chunk(bytes);
  if (!chunk) return chunk.error();
  const auto patch = parse_staged_patch(parser, chunk->patch);
  if (!patch) return patch.error();
  const auto writer = tx_.shard(collection_, chunk->shard);
  if (!writer) return writer.error();
  if (auto read = (*writer)->read_ahead(chunk->ids); !read) return read.error();
  holding done;
  for (const auto& id : chunk->ids) {
    const auto old_bytes = (*writer)->write_staged(id, *patch);
    if (!old_bytes) return old_bytes.error();
    done = done + holding{1, *old_bytes + chunk->patch.size()};
    end_slice_if_over();
  }
  return done;
}

result<void> state_machine::runner::staged_step(staged_write& staged, holding most) {
  if (collection_->writing()) most.points = 1;  // its chunks are cut as steps
  holding done;
  while (staged.chunks_done < staged.chunks && done.points < most.points && done.bytes < most.bytes) {
    const auto key = staged_chunk_key(keys_, collection_->id, staged.chunks_done++);
    const auto stored = tx_.overlay.get(kv_family::points, key);
    if (!stored) return stored.error();
    const auto bytes = *stored ? std::string_view(**stored) : std::string_view();
    const auto applied = is_change_chunk(bytes) ? apply_change_chunk(bytes) : apply_match_chunk(bytes);
    if (!applied) return applied.error();
    done = done + *applied;
    tx_.overlay.erase(kv_family::points, key);
  }
  tx_.has_task_step = true;
  return {};
}

}  // namespace waggle
