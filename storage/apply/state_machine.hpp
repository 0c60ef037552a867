#pragma once
// The replicated state machine of one group: committed log entries in, one key-value batch and the outcomes out.
//
//   committed entries ──▶ apply ──▶ points, change index, counters, catalog, dedup window, applied index: ONE batch
//                            ├────▶ outcomes (one per entry, for whoever waits)
//                            └────▶ deltas (what live shards and catalogs have to do in memory)
//
// Where tenants have databases of their own (apply_apart.cpp) it is one batch for each: a tenant's with its own applied
// index, then the shared one with mirrors of the accounts and the totals. A crash may keep any of them, so the log is
// applied again from where all were known to be durable, and each tenant skips what its database has.
//
// Deterministic: no clock, no randomness, only the entries and the store. Idempotent by index: an entry at or below
// `applied()` changes nothing. Owned by the replication group; one call at a time, on any thread (it reads the disk).
#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include "base/error.hpp"
#include "base/tenant_map.hpp"
#include "storage/apply/archive_journal.hpp"
#include "storage/apply/deltas.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/record_change.hpp"
#include "storage/apply/rehearsal.hpp"
#include "storage/apply/residence.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

struct committed_entry {
  log_index index;
  std::string bytes;  ///< encode_entry's
  bool refusable = false;  ///< no other replica applies it, and it was never applied or acknowledged
};

struct account_change {
  tenant_id owner;
  tenant_record account;
};

struct applied_batch {
  std::vector<write_outcome> outcomes;  ///< one per entry, in order
  std::vector<shard_delta> shards;
  std::vector<catalog_change> catalog;
  std::vector<account_change> accounts;  ///< of the tenants that an entry was about
  std::vector<record_change> records;
  usage_counters counted;  ///< what the accounts of all of them grew by; `billed_counters` only
  std::vector<tenant_id> bulk_owners = {};  ///< of the entries that were large, or changed many keys
  /// For each outcome: whose entry it was, and its part of the work, in about the cost of one byte.
  std::vector<std::pair<tenant_id, std::uint64_t>> work = {};
  bool may_differ = false;  ///< from other replicas: a result depended on the numbers of a lost vector
};

/// Of all tenants of the group, exact; kept in the batch of the write that changes them.
struct group_totals {
  std::uint64_t collections = 0;
  std::uint64_t points = 0;
};

class state_machine {
 public:
  static result<std::unique_ptr<state_machine>> open(kv_store& kv, group_id group);
  /// The store was opened anew since: what the machine knows may be lost. Open another one.
  bool outlived() const { return kv_.life() != life_; }

  /// All entries up to here are done, and durable in every database when the machine has just been opened.
  log_index applied() const { return applied_; }
  /// The last entry that was refused because of damage. A new replica must not apply the log up to there.
  log_index last_refused() const { return last_refused_; }
  const group_totals& totals() const { return totals_; }
  /// Entries of a tenant that is away are refused with NOT_READY; of reads that are counted, the outcome's `ids` name such tenants.
  const residences& tenants() const { return residences_; }
  /// How many of them make one batch. Where tenants have keys of their own, an erasure ends it: what the tenant writes later is under another one.
  std::size_t one_batch(const std::vector<committed_entry>& entries) const;
  /// Applies in order and writes one batch (unsynced: the log is the durable copy). On failure nothing was written and
  /// the same entries may be applied again. It ends behind the entry with which it has written 64 MiB of points, or done a step of a snapshot: the others have no outcome.
  result<applied_batch> apply(const std::vector<committed_entry>& entries);
  /// Makes durable what tenants' databases hold of the entries up to `upto`, which have been applied: say it before they
  /// leave the log, and at the end of an orderly stop. Nothing to do where all share one database.
  static result<void> make_durable(kv_store& kv, group_id group, log_index upto);
  /// For the write whose `attempt` holds the lock of the entry's collection.
  static rehearsed_write rehearse(kv_store& kv, const log_entry& entry, std::uint64_t attempt, const restored_size& chunk_max);

 private:
  state_machine(kv_store& kv, group_id group) : kv_(kv), group_(group), life_(kv.life()) {}
  struct transaction;
  class runner;
  result<write_outcome> apply_one(transaction& tx, log_index index, const log_entry& entry);
  // For request ids of entries without a retention, which old logs and clusters with older members have.
  std::string window_key(const tenant_id& owner, log_index index) const;
  result<void> slide_window(transaction& tx, const tenant_id& owner, std::size_t forget_max);
  void keep_accounts(const std::vector<account_change>& written, bool of_readers);
  // apply_staged_writes.cpp
  /// Lets readers see the collection as it is now, until its staged write has ended.
  void hold_present(const collection_record& of);
  void release_holds(transaction& tx);
  // apply_damage.cpp
  result<write_outcome> apply_despite_damage(transaction& tx, const committed_entry& committed, const log_entry& entry);
  // apply_residence.cpp
  /// Null: the entry is no step of a tenant's move.
  static const put_record_op* step_of(const log_entry& entry);
  result<write_outcome> take_step(transaction& tx, log_index index, const put_record_op& step);
  // apply_archive.cpp
  result<write_outcome> take_archive_step(transaction& tx, log_index index, const tenant_id& owner, const put_record_op& op);
  result<write_outcome> restore_keys(transaction& tx, const archive_step& step, const archive_stream& stream, const archive_mark& mark);
  // apply_apart.cpp
  /// An entry that its owner's database may have already, or can't take.
  result<write_outcome> apply_apart(transaction& tx, log_index index, const log_entry& entry);
  result<bool> may_count(transaction& tx, const tenant_id& tenant);
  result<void> write_apart(transaction& tx, const std::vector<tenant_id>& owners, log_index last, applied_batch& done);
  void forget_lost(const std::vector<tenant_id>& lost, const std::vector<tenant_id>& owners, applied_batch& done);
  result<std::shared_ptr<const collection_record>> find_collection(transaction& tx, const tenant_id& owner,
                                                                   collection_id id);

  kv_store& kv_;
  group_id group_;
  const std::uint64_t life_;  ///< of the store
  log_index applied_;
  log_index last_refused_;
  log_index shared_applied_;  ///< what the shared database holds: ahead of `applied_` while the log is applied again
  group_totals totals_;
  residences residences_;
  archive_journal journal_;
  std::map<std::pair<tenant_id, collection_id>, std::shared_ptr<void>> holds_;
  std::unordered_map<std::string, std::shared_ptr<const collection_record>> collections_;  ///< cache by record key
  /// Of tenants whose reads it has counted lately, as the store has them: nobody else writes them while it lives.
  tenant_map<std::unique_ptr<tenant_record>> accounts_;
};

}  // namespace waggle
