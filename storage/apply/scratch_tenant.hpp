#pragma once
// Prepares a tenant whose keys were read from the archive into a scratch store, so that any cluster can take it in:
// the shards of its distributed collections, which lie in annexes, become its own. Blocking; one thread at a time.
#include <map>
#include <set>

#include "storage/apply/tenant_record.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

/// The groups whose annexes hold shards of its collections, the deleted ones too.
result<std::set<group_id>> groups_of_shards(const kv_store& scratch, const tenant_id& owner);

/// Completes the writes, snapshots and forks that were committed but not finished.
result<void> finish_tasks(kv_store& scratch, const tenant_id& owner, std::int64_t now_ms);

struct archived_annex {
  tenant_id id;
  std::int64_t time_ms = 0;  ///< of its state
};
/// The annexes' keys are in the store too. False if they do not fit the tenant's, which were archived at another
/// moment: a shard is dropped already, or not yet filled. The history of such a tenant is left out.
result<bool> gather_shards(kv_store& scratch, const tenant_id& owner, const std::map<group_id, archived_annex>& annexes,
                           std::int64_t now_ms);

/// Takes the collections' records and the account out of the store, as a `change_list`. A tenant without an account
/// gets an empty one. It is billed for at most `backup_bytes` of backups.
result<std::string> take_catalog(kv_store& scratch, const tenant_id& owner, std::uint64_t backup_bytes,
                                 std::int64_t now_ms);

/// Whether it is the owner's annex in that group, in a cluster of any number of groups.
bool is_annex_of(const tenant_id& annex, const tenant_id& owner, group_id group);

}  // namespace waggle
