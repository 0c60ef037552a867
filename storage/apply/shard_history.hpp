#pragma once
// Point-in-time recovery of distributed collections (ADR 0092). The tenant's history says which version each shard had
// reported at a position, and the shard keeps the points that later versions replaced. Blocking; any thread.
#include "storage/apply/collection_store.hpp"
#include "storage/apply/history.hpp"
#include "storage/apply/spread.hpp"

namespace waggle {

// In the primary group.

/// Enters a shard's new report into the tenant's history. Call it before `state` takes the report.
void keep_shard_report(history_writer& history, const spread_state& state, shard_id shard, const shard_account& report);
/// Makes the history refer to shards that leave service, so that they stay as long as this change does.
void keep_retired_shards(history_writer& history, const spread_state& state);
/// Whether every serving shard of the tenant keeps its history.
result<bool> shards_keep_history(const write_overlay& store, const tenant_id& owner);
/// Each shard's version at a position of the tenant's history. Empty if a shard kept no history then, or all were
/// retired before.
result<std::vector<seq_no>> shard_versions_at(const write_overlay& store, const tenant_id& owner,
                                              const spread_state& state, std::uint64_t position);
/// Whether the tenant's history still refers to these retired shards.
result<bool> history_needs(const write_overlay& store, const tenant_id& owner, const spread_state& state,
                           const kept_history& kept);
/// Asks the shards whether they can be read at these versions.
result<bool> shards_reach(const collection_store& store, const collection_record& of,
                          const std::vector<seq_no>& versions);

// In an annex.

/// Indexes the old points of one entry for trimming. Returns the bytes that are kept for the entry.
std::uint64_t index_shard_change(write_overlay& store, const tenant_id& annex, const past_change& change);
/// Starts the shard's history at `present`, or else drops a bounded part of what only versions before `floor` need.
result<void> retain_shard_history(write_overlay& store, const tenant_id& annex, collection_id shard, seq_no present,
                                  seq_no floor, shard_account& account);
void release_shard_history(write_overlay& store, const tenant_id& annex, collection_id shard, shard_account& account);

}  // namespace waggle
