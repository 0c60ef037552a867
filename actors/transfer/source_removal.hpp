#pragma once
// Deletes a collection that has gone to another tenant. Its copy has no snapshots, so they are archived first.
// Coroutines; any worker's.
#include "actors/backup/tenant_entries.hpp"
#include "actors/jobs/durable_job.hpp"

namespace waggle {

class snapshot_archive;

/// Lives in its job's coroutine.
struct source_removal {
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  /// Returns the condition that it has no others. CONFLICT, with the way out, if they cannot be kept.
  reply<precondition_op> keep_snapshots(std::string name) const;
  /// Keeps the snapshots first. With `last_seqs`, CONFLICT if it has been written to since. PRECONDITION_FAILED, with
  /// the reason, if that would lose a snapshot.
  reply<void> remove(collection_record source, std::optional<std::uint64_t> last_seqs) const;

  const node_services& node;
  tenant_entries& entries;
  const durable_job& job;
  snapshot_archive* archive;  ///< null without backup.enabled
  tenant_context owner;
  tenant_id keeper;  ///< who gets the snapshots
};

}  // namespace waggle
