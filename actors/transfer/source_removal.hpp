#pragma once
// Deletes a collection that has gone to another tenant, unless it has snapshots: the copy has none, so they would be
// lost. Coroutines; any worker's.
#include "actors/backup/tenant_entries.hpp"

namespace waggle {

/// CONFLICT, with the way out, if the collection has snapshots. Blocking.
result<void> check_has_no_snapshots(const kv_store& kv, const tenant_context& owner, const std::string& name);

/// With `last_seqs`, CONFLICT if it has been written to since. PRECONDITION_FAILED if it has snapshots.
boost::asio::awaitable<result<void>> remove_source(const node_services& node, tenant_entries& entries,
                                                   tenant_context owner, collection_record source,
                                                   std::optional<std::uint64_t> last_seqs);

}  // namespace waggle
