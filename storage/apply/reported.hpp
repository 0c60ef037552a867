#pragma once
// What HiveHub is told of a tenant's collections (contract hub.md §6): taken from the store at one moment, beside the applying of
// the log, and kept by its place in the tenant's ledger until a later report has arrived. Any thread that may read the disk.
//
//   freeze_usage ─▶ begin_report_op ─▶ the list at its position ─▶ end_report_op: lists before it go
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "storage/apply/collection_record.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/reported_collection.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

/// All that a tenant used up to a moment, and what each of its collections held then.
struct frozen_usage {
  usage_mark mark;
  reported_collections held;
};
/// None where HiveHub knows everything, or a report is on its way.
result<std::optional<frozen_usage>> freeze_usage(const kv_store& kv, const tenant_id& owner);
/// The same, also while a report is on its way.
result<std::optional<frozen_usage>> newest_usage(const kv_store& kv, const tenant_id& owner);

/// By id; collections under one id are one. `counters` says what a shard holds.
using counters_reader = std::function<result<shard_counters>(const collection_record& collection, shard_id shard)>;
result<reported_collections> collections_held(const write_overlay& store, const tenant_keyspace& keys,
                                              const counters_reader& counters);

/// The list of the report that ended at `position`.
result<reported_collections> reported_at(const write_overlay& store, const tenant_id& owner, std::uint64_t position);
/// Lists of reports before the one that ended at `position` are needed no more.
result<void> forget_reported(write_overlay& store, const tenant_id& owner, std::uint64_t position);
/// All lists by key, without the names of collections: HiveHub has to hear that they hold nothing when their tenant is erased.
result<std::map<std::string, std::string>> nameless_reported(const write_overlay& store, const tenant_id& owner);

/// By collection name, for registering collections with HiveHub.
result<std::map<std::string, std::uint32_t>> collection_dimensions(const kv_store& kv, const tenant_id& owner);

}  // namespace waggle
