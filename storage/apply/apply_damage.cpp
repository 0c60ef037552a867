// What becomes of an entry that meets damage on this node (ADR 0090).
#include <algorithm>
#include <string>

#include "storage/apply/group_keys.hpp"
#include "storage/apply/transaction.hpp"

namespace waggle {
namespace {

/// Why the entry's request should fail; "" if it only preserves a loss, as history and copy on write do.
std::string objection_to(const log_entry& entry, const write_overlay& written) {
  const auto& keys = written.references_since_mark();
  const auto own = tenant_keyspace::of_verified_owner(entry.owner).collection_range(entry.collection).first;
  const auto is_own_point = [&own](const std::string& key) { return is_point_key(key) && key.starts_with(own); };
  if (const auto live = std::ranges::find_if(keys, is_own_point); live != keys.end())
    return "the vectors of point '" + std::string(tenant_keyspace::rest(*live)) +
           "' were lost to damage on disk; write the whole point again, delete it, or restore a backup";
  if (!keys.empty() && std::ranges::any_of(entry.parts.front().ops, holds_one_of<create_snapshot_op>))
    return "some of the collection's vectors were lost to damage on disk; write those points again, or delete them";
  return {};
}

}  // namespace

result<write_outcome> state_machine::apply_despite_damage(transaction& tx, const committed_entry& committed,
                                                          const log_entry& entry) {
  tx.begin_entry();
  auto outcome =
      kv_.has_tenant_databases() ? apply_apart(tx, committed.index, entry) : apply_one(tx, committed.index, entry);
  if (!outcome && (!committed.refusable || outcome.error().code != ec::corrupt_data)) return outcome;
  std::string objection;
  if (!outcome)
    objection = "the node's store is damaged; see its log";
  else if (committed.refusable && !tx.has_task_step)  // a task was acknowledged when it began
    objection = objection_to(entry, tx.overlay);
  if (objection.empty()) {
    for (const auto& key : tx.overlay.references_since_mark()) tx.quarantined.insert(key.substr(0, shard_prefix_bytes));
    return outcome;
  }
  if (!outcome) kv_.note_damage(outcome.error());
  tx.roll_back_entry();
  collections_.clear();
  tx.refused_for_damage = true;
  tx.overlay.put(kv_family::meta, group_keys::refused(group_), tenant_keyspace::be64(committed.index.value));
  auto refused = refused_entry(ec::tenant_unavailable, "Nothing was written: " + objection);
  refused.index = committed.index;
  return refused;
}

}  // namespace waggle
