#pragma once
// The state of one `apply` call: the overlay, the shards and tenants touched so far, the catalog changes; and how it was before
// the entry that runs, which may be refused when most of it is done. Private to storage/apply.
#include <map>
#include <set>

#include "storage/apply/file_loans.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/shard_writer.hpp"
#include "storage/apply/state_machine.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

struct state_machine::transaction {
  using known_accounts = tenant_map<std::unique_ptr<tenant_record>>;
  /// `known` need not be read from the store.
  transaction(const kv_store& kv, const known_accounts& known, const kv_snapshot* at = nullptr) : overlay(kv, at), history(overlay), known_(known) {}

  /// The writer of a shard; its counters are loaded on first use.
  result<shard_writer*> shard(const std::shared_ptr<const collection_record>& collection, shard_id id);
  /// What a shard holds, the batch included.
  result<shard_counters> counters(const collection_record& collection, shard_id id) const;
  /// A tenant's account; of one never seen: an empty one.
  result<tenant_record*> tenant(const tenant_id& owner);

  /// Where a tenant stands whose database may be ahead of the shared one, or behind it.
  struct tenant_place {
    log_index applied;     ///< its entries up to here are done
    group_totals counted;  ///< what the group's totals hold of it
    bool written = false;  ///< an entry of this batch changed it
    bool lacks_account = false;  ///< its own database has none yet
  };
  result<tenant_place*> place(const tenant_id& owner);

  /// The collection of this shard is gone, unless the entry is refused after all.
  void forget(const shard_key& shard);

  void begin_entry();
  void roll_back_entry();
  std::uint64_t written_by_entry() const { return written - written_before_; }

  write_overlay overlay;
  history_writer history;  ///< of the entry that runs
  std::map<shard_key, shard_writer> shards;
  std::map<tenant_id, tenant_record> tenants;
  std::map<tenant_id, usage_counters> used_before;  ///< what their accounts said before the batch
  std::vector<catalog_change> catalog;
  std::vector<record_change> records;
  std::map<tenant_id, tenant_place> tenant_places;
  log_index index;            ///< of the entry that runs
  std::int64_t time_ms = 0;  ///< likewise
  log_index shared_applied;  ///< what the shared database holds
  group_totals totals;
  std::uint64_t written = 0;  ///< bytes of points, also by entries that were refused after all; they are in memory several times
  std::set<std::string> quarantined;  ///< shards that got a record with lost vectors
  file_loans loans;
  bool refused_for_damage = false;    ///< it ends the batch
  bool counted_reads = false;
  change_recorder* recorder = nullptr;  ///< of a rehearsal, whose batch is never written
  bool has_task_step = false;  ///< it ends the batch, so that the steps of many collections are not in memory together
  std::optional<write_outcome> remember_instead;  ///< of the outcome of the entry that runs
  std::optional<residences> residences_before;  ///< where the batch changes them

 private:
  const known_accounts& known_;
  std::map<shard_key, shard_writer::place> places_;  ///< of the shards that the entry touched
  std::vector<std::map<shard_key, shard_writer>::node_type> forgotten_;
  std::map<tenant_id, tenant_record> accounts_;      ///< as they were, of those
  std::size_t catalog_before_ = 0;
  std::size_t records_before_ = 0;
  group_totals totals_before_;
  std::uint64_t written_before_ = 0;
};

}  // namespace waggle
