#pragma once
// What is done to a group's raft log while no core runs on it: before a start, or on a node that is stopped. Blocking.
#include <compare>
#include <string>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "cluster/raft/types.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

/// Where the node's votes lie, in kv_family::raft_log.
std::string vote_key(group_id group);

/// Where a log ends; zeros: it is empty. What others acknowledged behind it, the node does not have.
struct log_end {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  auto operator<=>(const log_end&) const = default;
};
result<log_end> end_of_log(kv_store& kv, group_id group);
/// Where the log begins, if it has all that was written behind `end`; 0: it has not.
result<std::uint64_t> begin_of_joined_log(kv_store& kv, group_id group, const log_end& end);

/// From the next start on `self` is all there is of the group, and whatever its log holds is committed. The others' logs must never be
/// used again: together they could still be a majority. A group other than group 0 of which there is nothing begins anew; CONFLICT for group 0.
result<void> make_lone_voter(kv_store& kv, group_id group, const raft_member& self);

}  // namespace waggle
