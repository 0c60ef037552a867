#pragma once
// Runs the operations of one log entry inside an apply batch, one overload per operation. A refused item or entry is part
// of the outcome; only the store's failures are errors. Private to storage/apply.
#include <set>

#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/spread.hpp"
#include "storage/apply/transaction.hpp"

namespace waggle {

struct deleted_collection;

class state_machine::runner {
 public:
  runner(state_machine& machine, transaction& tx, const log_entry& entry)
      : machine_(machine), tx_(tx), entry_(entry), keys_(tenant_keyspace::of_verified_owner(entry.owner)) {}

  result<write_outcome> run();
  /// Of an entry that its tenant's own database has already: what the shared one has of it, however often.
  result<void> keep_lists();

  // The catalog: apply_catalog.cpp.
  result<void> operator()(const create_collection_op& op);
  result<void> operator()(const update_collection_op& op);
  result<void> operator()(const rename_collection_op& op);
  result<void> operator()(const erase_tenant_op& op);
  result<void> operator()(const adopt_collection_uuid_op& op);
  result<void> operator()(const set_notes_op& op);
  result<void> operator()(const change_aliases_op& op);
  result<void> operator()(const set_ttl_op& op);
  result<void> operator()(const set_index_op& op);
  result<void> operator()(const set_encoding_op& op);
  result<void> operator()(const change_vectors_op& op);
  result<void> operator()(const delete_unchanged_op& op);
  // apply_deletion.cpp.
  result<void> operator()(const delete_collection_op& op);
  result<void> operator()(const deleted_collection_op& op);
  // Built aside: apply_aside.cpp.
  result<void> operator()(const build_aside_op& op);
  result<void> operator()(const carry_graph_op& op);
  result<void> operator()(const take_place_op& op);
  result<void> operator()(const import_snapshot_op& op);
  // Conditional entries: preconditions.cpp.
  result<void> operator()(const precondition_op& op);
  // One shard's points: apply_points.cpp.
  result<void> operator()(const upsert_points_op& op);
  result<void> operator()(const replace_text_op& op);
  result<void> operator()(const delete_points_op& op);
  result<void> operator()(const update_point_op& op);
  result<void> operator()(const patch_payloads_op& op);
  result<void> operator()(const set_expiry_op& op);
  result<void> operator()(const copy_points_op& op);
  result<void> operator()(const drop_replaced_op& op);
  result<void> operator()(const create_snapshot_op& op);
  result<void> operator()(const restore_snapshot_op& op);
  result<void> operator()(const snapshot_indexes_op& op);
  // Documents: apply_documents.cpp.
  result<void> operator()(const document_op& op);
  // apply_replacement.cpp.
  result<void> operator()(const replace_collection_op& op);
  // Snapshots in steps: apply_snapshots.cpp.
  result<void> operator()(const snapshot_task_op& op);
  result<void> operator()(const delete_snapshot_op& op);
  // apply_forks.cpp.
  result<void> operator()(const fork_collection_op& op);
  // Large writes by filter: apply_filter_writes.cpp.
  result<void> operator()(const filter_write_op& op);
  // The change index: change_trim.cpp.
  result<void> operator()(const trim_changes_op& op);
  // Records of the node: apply_records.cpp.
  result<void> operator()(const put_record_op& op);
  result<void> operator()(const erase_record_op& op);
  // Usage: apply_usage.cpp.
  result<void> operator()(const count_reads_op& op);
  result<void> operator()(const begin_report_op& op);
  result<void> operator()(const end_report_op& op);
  result<void> operator()(const hold_backups_op& op);
  // Collections that are spread over groups: apply_spread.cpp.
  result<void> operator()(const spread_op& op);
  result<void> operator()(const shard_terms_op& op);
  // Collections in a bucket: apply_offload.cpp.
  result<void> operator()(const offload_op& op);
  // The property graph: apply_graph.cpp.
  result<void> operator()(const commit_graph_op& op);

 private:
  result<void> run_parts();
  bool about_records() const;
  /// Refused as a whole when it is about anything else too, or is somebody's.
  result<void> run_records();
  result<std::uint64_t> version_of(const put_record_op& op);
  /// Refuses what grows beyond the entry's limits; enters the rest into the owner's account. `catalog`: collections came, changed or went.
  void settle(bool catalog);
  /// False: refused. `unleased`: what no lease covers of `more`.
  bool may_grow(holding held, holding more, holding unleased);
  /// The points of the entry's collection; 0 if no limit is about them.
  result<std::uint64_t> limited_points() const;
  /// Refuses what grows beyond the limit of each collection.
  result<void> check_collection_limit();
  result<void> begin_report_here();
  // apply_spread.cpp, at home:
  result<void> begin_spreading(const spread_step& step);
  result<void> finish_spreading(const spread_step& step, spread_state& state);
  void mirror(spread_state& state, shard_id shard, const shard_account& told);
  void settle_shards(const spread_step& step, spread_state& state);
  void sweep_home(spread_state& state);
  result<void> close_leases(const spread_place& of);
  result<void> retire_shards(const spread_place& of);
  // In an annex:
  result<std::optional<shard_account>> account_of_shard(collection_id id);
  result<void> found_shard(const spread_step& step);
  result<void> fence_shard(const spread_step& step);
  result<void> drop_shard(collection_id id);
  /// Refuses what grows beyond the entry's terms; enters the rest into the shard's account.
  result<void> count_for_shard();
  // apply_shard_history.cpp
  result<void> begin_shard_history();
  void end_shard_history(shard_account& account);
  result<void> change_shard_history(const spread_step& step);
  // apply_offload.cpp
  result<void> commit_offload(const offload_op& op, bucket_object& object);
  result<void> put_onloaded_keys(const offload_op& op, collection_id collection);
  /// `descriptor`: of the object that has the points from now on; "": the store has them.
  result<void> change_tier(collection_id collection, std::string_view descriptor);
  void set_state(bucket_object& object, object_state state) const;
  /// Of a collection that is being deleted; 0: of an erased tenant. `kept`: a restore or the history may need them.
  void release_objects(collection_id collection, bool kept);
  result<void> refuse_as_offloaded();
  // apply_deletion.cpp
  result<holding> billed_size(const collection_record& record) const;
  /// Takes it out of the catalog and the account. What it held goes into the outcome.
  result<void> withdraw_collection(const collection_record& record);
  /// Drops the data of a withdrawn one, or leaves it to the history. Returns the logical bytes of its points.
  result<std::uint64_t> discard_collection(const collection_record& record);
  /// Both at once.
  result<void> drop_collection(const collection_record& record);
  result<void> keep_deleted(std::uint64_t keep_ms);
  result<void> make_room_for_deleted(std::uint64_t bytes);
  result<void> purge(const deleted_collection& one);
  result<void> restore(collection_record record, const std::string& name);
  // apply_graph.cpp
  bool about_graph() const { return collection_ && collection_->config.is_graph(); }
  bool may_change_graph(const operation& op) const;
  /// Refuses what grows beyond the graph's limits; enters its size into the owner's account.
  result<void> count_graph();
  result<void> account_graph(const graph_size& size);
  // apply_filter_writes.cpp
  result<void> begin_staging(std::uint64_t attempt, task_kind kind, snapshot_progress& progress);
  result<void> stage_matches(const filter_write_op& op, staged_write& staged);
  result<void> commit_staged(snapshot_progress& progress);
  /// Aborts a write whose request has fallen silent.
  result<void> expire_staging(const snapshot_progress& progress);
  result<void> staged_step(staged_write& staged, holding most);
  result<holding> apply_match_chunk(std::string_view bytes);
  // apply_staged_writes.cpp
  /// `own`: the operation's attempt holds the lock.
  result<void> run_staged_write(const filter_write_op& op, snapshot_progress& progress, bool own);
  result<void> commit_changes(const filter_write_op& op, snapshot_progress& progress);
  result<holding> apply_change_chunk(std::string_view bytes);
  // apply_snapshots.cpp
  void put_task(snapshot_task task);
  result<void> step_snapshot_task(const snapshot_task_op& op);
  /// Gives each shard a delta, so that the entry is answered only when they show all earlier ones.
  result<void> touch_shards();
  result<void> end_snapshot_task();
  /// These return the lower bound of the ids that are left; "": the shard is done.
  result<std::string> copy_step(const snapshot_progress& at, holding most);
  result<std::string> restore_step(const snapshot_progress& at, holding most);
  // apply_forks.cpp
  /// Returns as `copy_step` does.
  result<std::string> fork_step(shard_id shard, const std::string& from);
  result<void> end_fork();
  /// Ends the task of the fork's source.
  result<void> release_source_of(const collection_record& fork);
  // The past: apply_history.cpp.
  result<void> begin_history();
  result<void> set_history(const history_policy& policy);
  /// A collection's record is about to change, or to go.
  void keep_collection(collection_id id);
  /// Enters what the entry has changed into the owner's history.
  result<void> keep_changes();
  void drop_history();
  void refuse_growth(quota_type type, std::uint64_t limit, std::uint64_t used, std::uint64_t requested, std::uint64_t bytes_requested = 0);
  result<void> refuse(ec code, std::string message = {});
  result<void> refuse(ec code, failure_reason reason);
  /// Because of the task of `busy`, or of the entry's collection.
  result<void> refuse_as_busy(const collection_record* busy = nullptr);
  /// Whoever has that name, also as an alias; null: nobody.
  result<std::shared_ptr<const collection_record>> holder_of(const std::string& name);
  struct alias_holders;
  result<void> change_alias(const change_aliases_op::change& change, alias_holders& holders);
  result<void> name_taken(const std::string& name, bool& taken);
  /// False: refused.
  bool may_have_another_collection();
  void count_new_collection();
  void drop_aside();
  /// Writes the changed record, and tells the live catalog.
  void put_collection(collection_record record);
  void store_collection(const std::string& key, collection_record& record);
  /// The same for the entry's own collection, as of its time.
  void change_collection(collection_record record);
  /// The writer of the entry's shard.
  result<shard_writer*> shard() { return tx_.shard(collection_, shard_); }
  result<void> keep(const result<item_outcome>& item, const std::string& id);
  result<item_outcome> copy_one(shard_writer& from, shard_writer& to, const std::string& id, bool remove);

  state_machine& machine_;
  transaction& tx_;
  const log_entry& entry_;
  const tenant_keyspace keys_;
  std::shared_ptr<const collection_record> collection_;  ///< null where the entry is about none
  shard_id shard_;                                       ///< the part's that runs
  tenant_record* tenant_ = nullptr;                      ///< the owner's
  write_outcome out_;
  std::uint64_t points_before_ = 0;  ///< `limited_points` before the first operation
  std::set<std::string_view> copied_;  ///< ids, in `entry_`, that its copies have written
  kept_history past_;  ///< the owner's
  result<void> kept_;      ///< whether what was could be read
  bool took_place_ = false;  ///< the entry's collection, which was aside: it takes no name from others
  bool is_told_ = false;     ///< the outcome is of what shards have done, and nothing to refuse
  model_usage told_models_;  ///< what shards have had embedded since they last told
  bool commits_graph_ = false;
  graph_size graph_before_;  ///< set by whatever may make the graph grow
  std::optional<graph_size> committed_graph_;  ///< set by the commit of any staged write, whose points are not stored yet
  shard_terms terms_;
};

}  // namespace waggle
