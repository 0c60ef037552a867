// Large writes of listed points (ADR 0119): their rehearsal, and the entries that lock, stage and commit them. No other
// write changes a point from the lock on, so what the rehearsal finds is what the steps produce.
#include <algorithm>

#include "base/time_slice.hpp"
#include "storage/apply/group_keys.hpp"
#include "storage/apply/runner.hpp"
#include "storage/apply/staged_changes.hpp"
#include "storage/kv/held_snapshots.hpp"
#include "storage/kv/quarantined_records.hpp"

namespace waggle {
namespace {

failure lock_was_lost() {
  return {ec::not_ready, "The large write was interrupted before its commit; nothing was written. Repeat it"};
}

result<bool> holds_lock(const write_overlay& store, const log_entry& entry, std::uint64_t attempt) {
  const auto progress =
      find_snapshot_progress(store, tenant_keyspace::of_verified_owner(entry.owner), entry.collection);
  if (!progress) return progress.error();
  return *progress && (*progress)->kind == task_kind::preparing && (*progress)->staged.attempt == attempt;
}

result<std::optional<write_outcome>> earlier_outcome(const write_overlay& store, const log_entry& entry) {
  std::optional<write_outcome> found;
  if (entry.request.is_nil()) return found;
  const auto key = tenant_keyspace::of_verified_owner(entry.owner).request_record(entry.request);
  const auto stored = store.get(kv_family::meta, key);
  if (!stored) return stored.error();
  if (!*stored) return found;
  auto before = decode_outcome(**stored);
  if (!before) return before.error();
  found = before->fingerprint == entry.fingerprint
              ? std::move(before->outcome)
              : refused_entry(ec::conflict, "This request id was used for another request");
  return found;
}

}  // namespace

bool is_staged_operation(const operation& op) {
  const auto* copy = std::get_if<copy_points_op>(&op);
  if (copy != nullptr) return !copy->remove;  // a move changes a collection that is not locked
  return holds_one_of<upsert_points_op, replace_text_op, delete_points_op, update_point_op, patch_payloads_op,
                      set_expiry_op, document_op, drop_replaced_op>(op);
}

bool can_be_staged(const std::vector<operation>& ops) {
  return std::ranges::all_of(ops, [](const operation& op) {
    return is_staged_operation(op) ||
           holds_one_of<shard_terms_op, precondition_op, commit_graph_op, set_notes_op, change_vectors_op>(op);
  });
}

rehearsed_write state_machine::rehearse(kv_store& kv, const log_entry& entry, std::uint64_t attempt,
                                        const restored_size& chunk_max) {
  rehearsed_write out;
  const auto at = kv.snapshot(entry.owner);
  if (!at) return out;
  const lost_vectors_as_references carried;
  state_machine scratch(kv, group_id{});
  transaction tx(kv, scratch.accounts_, at.get());
  if (const auto locked = holds_lock(tx.overlay, entry, attempt); !locked || !*locked) return out;
  auto earlier = earlier_outcome(tx.overlay, entry);
  if (!earlier) return out;
  change_recorder recorder(chunk_max);
  tx.recorder = &recorder;
  auto outcome = *earlier ? result<write_outcome>(std::move(**earlier)) : runner(scratch, tx, entry).run();
  if (!outcome || outcome->reason == failure_reason::staged_write_running ||
      !tx.overlay.references_since_mark().empty())
    return out;
  if (outcome->repeated || outcome->code != ec::ok) {
    out.what = rehearsed_write::verdict::answered;
    out.answer = std::move(*outcome);
    return out;
  }
  const auto record = scratch.find_collection(tx, entry.owner, entry.collection);
  if (!record || !*record) return out;
  write_summary summary{std::move(*outcome), {}, tx.tenants.at(entry.owner).now.graph};
  summary.outcome.collection.reset();
  for (std::uint32_t s = 0; s < (*record)->config.shard_count; ++s) {
    const auto held = tx.counters(**record, shard_id(s));
    if (!held) return out;
    summary.sizes.push_back({held->points, held->bytes, held->payload_bytes});
  }
  out.what = rehearsed_write::verdict::stage;
  out.chunks = recorder.finish();
  out.summary = encode_write_summary(summary);
  return out;
}

result<void> state_machine::runner::run_staged_write(const filter_write_op& op, snapshot_progress& progress, bool own) {
  using action = filter_write_op::action;
  if (op.what == action::prepare && !own) {
    if (collection_->task || collection_->aside()) return refuse_as_busy();
    if (auto begun = begin_staging(op.attempt, task_kind::preparing, progress); !begun) return begun;
  } else if (!own || progress.kind != task_kind::preparing) {
    return refuse(ec::not_ready, lock_was_lost().message);
  }
  // A lock may have waited for the end of another, which the account has dated.
  progress.staged.touched_ms = own ? entry_.time_ms : std::max(entry_.time_ms, tenant_->now.time_ms);
  if (op.what == action::stage_changes && !op.patch.empty()) {
    // Chunks may arrive in any order, and an entry that is passed on may arrive twice.
    auto key = staged_chunk_key(keys_, collection_->id, op.round);
    const auto known = tx_.overlay.get(kv_family::points, key);
    if (!known) return known.error();
    if (!*known) ++progress.staged.chunks;
    tx_.overlay.put(kv_family::points, std::move(key), op.patch);
  }
  if (op.what == action::commit_changes)
    if (auto done = commit_changes(op, progress); !done || out_.code != ec::ok) return done;
  tx_.overlay.put(kv_family::points, snapshot_progress_key(keys_, collection_->id), encode_snapshot_progress(progress));
  return {};
}

result<void> state_machine::runner::commit_changes(const filter_write_op& op, snapshot_progress& progress) {
  auto summary = decode_write_summary(op.patch);
  if (!summary || summary->sizes.size() != collection_->config.shard_count) return refuse(ec::bad_request);
  if (progress.staged.chunks != op.round) return refuse(ec::not_ready, lock_was_lost().message);
  for (std::uint32_t s = 0; s < summary->sizes.size(); ++s) {
    const auto writer = tx_.shard(collection_, shard_id(s));
    if (!writer) return writer.error();
    (*writer)->set_size(summary->sizes[s]);
  }
  out_ = std::move(summary->outcome);
  committed_graph_ = summary->graph;
  snapshot_task task = *collection_->task;
  task.kind = progress.kind = task_kind::writing;
  put_task(std::move(task));
  machine_.hold_present(*collection_);
  return {};
}

result<holding> state_machine::runner::apply_change_chunk(std::string_view bytes) {
  auto chunk = decode_change_chunk(bytes);
  if (!chunk) return chunk.error();
  if (chunk->shard.value >= collection_->config.shard_count) return failure(ec::corrupt_data);
  const auto writer = tx_.shard(collection_, chunk->shard);
  if (!writer) return writer.error();
  holding done;
  for (auto& change : chunk->changes) {
    const auto cost = (*writer)->write_change(std::move(change));
    if (!cost) return cost.error();
    done = done + holding{1, *cost};
    end_slice_if_over();
  }
  return done;
}

/// The commit is the first entry of its batch, so the store is as the write has found it.
void state_machine::hold_present(const collection_record& of) {
  auto prefix = tenant_keyspace::of_verified_owner(of.owner).collection_range(of.id).first;
  if (auto at = kv_.snapshot(of.owner))
    holds_[{of.owner, of.id}] = held_snapshots::put(kv_.held(), std::move(prefix), std::move(at));
}

void state_machine::release_holds(transaction& tx) {
  std::erase_if(holds_, [&](const auto& one) {
    const auto& [owner, id] = one.first;
    const auto record = find_collection(tx, owner, id);
    return residences_.is_away(owner) || !record || !*record || !(*record)->writing();
  });
}

}  // namespace waggle
