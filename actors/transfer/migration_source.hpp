#pragma once
// The source of a migration, which is kept from `execute` until `finish`. Coroutines; any worker's.
#include <boost/asio/awaitable.hpp>
#include <string>

#include "actors/backup/tenant_entries.hpp"
#include "actors/jobs/durable_job.hpp"
#include "actors/transfer/source_removal.hpp"
#include "actors/transfer/stored_collection.hpp"
#include "storage/backup/migration_plan.hpp"

namespace waggle {

/// The `digest` of a migration's record. It leaves out points that expire, which may be gone by `finish`.
boost::asio::awaitable<result<std::string>> migration_digest(const node_services& node, const durable_job& job,
                                                             tenant_context owner, const collection_record& of);
/// Grows with each point that is written. A deletion, and so an expiry, adds a version and takes a point.
inline std::uint64_t write_mark_of(const stored_collection& source) { return source.last_seqs + source.points; }
/// Deletes the collection and its files. CONFLICT if it no longer has the digest and the write mark of `move`, or its
/// snapshots cannot be kept.
boost::asio::awaitable<result<void>> delete_migrated_source(const source_removal& removal, const collection_move& move);

}  // namespace waggle
