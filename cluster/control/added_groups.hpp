#pragma once
// Replication groups that were added to a running cluster: one immutable record each in group 0 (ADR 0072). Any thread.
#include "cluster/control/cluster_view.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

inline constexpr std::string_view added_groups_space = "groups";

/// The first voters of each group. Each of them bootstraps the same Raft configuration.
using added_groups = std::map<group_id, node_numbers>;

/// The records that raise the number of groups to `count`. CONFLICT: there are more, or no node can take a replica.
result<std::vector<operation>> add_group_records(const cluster_view& now, std::uint32_t count);
/// Other spaces are ignored. CORRUPT_DATA.
result<added_groups> added_groups_in(const std::vector<record_change>& changes);
/// Blocking.
result<added_groups> read_added_groups(const kv_store& kv);

}  // namespace waggle
