#pragma once
// Checks that the new shards of a split have the right snapshots (ADR 0092). Blocking; any thread.
#include <string>
#include <vector>

#include "storage/apply/collection_record.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/keyspace.hpp"

namespace waggle {

/// Identifies a collection's snapshots, which are sorted by id. Never empty.
std::string digest_of_snapshots(const std::vector<snapshot_record>& snapshots);
/// For the switch to new shards: erases the collection's snapshot records in the primary group, and returns their
/// bytes. None if it has other snapshots there than those of `digest`.
result<std::optional<std::uint64_t>> hand_over_snapshots(write_overlay& store, const tenant_keyspace& keys,
                                                         const collection_record& of, std::string_view digest);

}  // namespace waggle
