#pragma once
// A snapshot or restore that is under way (ADR 0069), as proposers and readers see it in the store. Blocking; any
// thread.
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {

/// The message of the NOT_READY that a collection's task causes.
inline constexpr std::string_view snapshot_task_running =
    "A snapshot of the collection is being created or restored; retry";

/// How far a collection's task has come. It is not in the collection's record, so that a step changes no catalog.
struct snapshot_progress {
  bool restores = false;
  std::uint64_t step = 1;  ///< that is due
  shard_id shard{};
  std::string from{};  ///< lower bound of the shard's ids that are left
};
std::string encode_snapshot_progress(const snapshot_progress& progress);
result<snapshot_progress> decode_snapshot_progress(std::string_view bytes);
/// In the family `points`.
std::string snapshot_progress_key(const tenant_keyspace& keys, collection_id collection);
/// None: the collection has no task.
result<std::optional<snapshot_progress>> find_snapshot_progress(const write_overlay& store, const tenant_keyspace& keys,
                                                                collection_id collection);

/// NOT_READY while the collection's points are partly restored. `at`: null for the present.
result<void> check_not_restoring(const kv_store& kv, const kv_snapshot* at, const tenant_keyspace& keys,
                                 collection_id collection);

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
