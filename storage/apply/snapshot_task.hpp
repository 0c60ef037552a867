#pragma once
// A snapshot, restore or write by filter that is under way (ADR 0069), as proposers and readers see it in the store.
// Blocking; any thread.
#include "storage/apply/collection_record.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/snapshot_operations.hpp"

namespace waggle {

/// What a write by filter has staged, and what committing it does.
struct staged_write {
  struct shard_totals {
    std::uint64_t rounds = 0;
    restored_size size;
  };
  std::uint64_t attempt = 0;
  std::int64_t touched_ms = 0;  ///< of its last entry
  std::uint64_t chunks = 0, chunks_done = 0;
  std::uint64_t deleted = 0, updated = 0, bytes_added = 0, bytes_freed = 0;
  std::vector<shard_totals> shards{};
};

/// The points of one shard that one entry has staged.
struct staged_chunk {
  shard_id shard;
  std::string patch;
  std::vector<std::string> ids;
};
std::string encode_staged_chunk(const staged_chunk& chunk);
result<staged_chunk> decode_staged_chunk(std::string_view bytes);
/// In the family `points`.
std::string staged_chunk_key(const tenant_keyspace& keys, collection_id collection, std::uint64_t number);

/// Remembered with a shard's commit. It tells a retried request where the outcomes of that shard's points are.
struct commit_receipt {
  std::uint64_t attempt = 0, rounds = 0;
  std::uint32_t shard = 0, shard_count = 1;
};
std::string encode_commit_receipt(const commit_receipt& receipt);
result<commit_receipt> decode_commit_receipt(std::string_view bytes);

/// How far a collection's task has come. It is not in the collection's record, so that a step changes no catalog.
struct snapshot_progress {
  task_kind kind = task_kind::snapshot;
  std::uint64_t step = 1;  ///< that is due
  shard_id shard{};
  std::string from{};     ///< lower bound of the shard's ids that are left
  staged_write staged{};  ///< of a write by filter
};
std::string encode_snapshot_progress(const snapshot_progress& progress);
result<snapshot_progress> decode_snapshot_progress(std::string_view bytes);
/// In the family `points`.
std::string snapshot_progress_key(const tenant_keyspace& keys, collection_id collection);
/// None: the collection has no task.
result<std::optional<snapshot_progress>> find_snapshot_progress(const write_overlay& store, const tenant_keyspace& keys,
                                                                collection_id collection);

/// What a step may do while other tenants wait for it. Needs protocol version 19.
inline constexpr restored_size bounded_step_size{256, std::uint64_t{512} << 10, 0};
inline snapshot_task_op bounded_step(snapshot_task_op::action what, std::uint64_t step) {
  return {.what = what, .step = step, .sizes = {bounded_step_size}};
}

/// The step with that number, for the collection's task.
inline snapshot_task_op task_step(const collection_record& of, std::uint64_t step, bool bounded = false) {
  using action = snapshot_task_op::action;
  const bool frees =
      !of.task || of.has_staged_write() || of.task->kind == task_kind::staging || of.task->kind == task_kind::deleting;
  const auto what = frees ? action::freeing_step : action::step;
  return bounded ? bounded_step(what, step) : snapshot_task_op{.what = what, .step = step};
}

/// While a staged write is rolled forward, the store as it was before. Null otherwise, and after a restart. Does not
/// block.
std::shared_ptr<const kv_snapshot> held_snapshot_of(const kv_store& kv, const tenant_id& owner,
                                                    collection_id collection);

/// NOT_READY while the collection's points are partly rewritten. `at`: null for the present.
result<void> check_not_restoring(const kv_store& kv, const kv_snapshot* at, const tenant_keyspace& keys,
                                 collection_id collection);
result<void> check_readable(task_kind during);

/// Decides whether a snapshot or restore needs a task, and measures what a restore will leave in each shard.
class snapshot_planner {
 public:
  /// `op` has its action, snapshot and `as_of_ms`. The store and the record outlive the planner.
  snapshot_planner(const kv_store& kv, const tenant_keyspace& keys, const collection_record& of, snapshot_task_op op)
      : store_(kv), keys_(keys), of_(of), op_(std::move(op)) {}

  /// Reads a bounded amount. Call it until `done`.
  result<void> advance();
  bool done() const { return done_; }
  /// Null: one entry can do all the work, or refuse it.
  const snapshot_task_op* task() const { return large_ ? &op_ : nullptr; }

 private:
  result<void> read_totals();
  result<void> measure();

  const write_overlay store_;
  const tenant_keyspace keys_;
  const collection_record& of_;
  snapshot_task_op op_;
  bool large_ = false;
  bool done_ = false;
  shard_id shard_;
  std::string from_;
};

}  // namespace waggle
