#pragma once
// Changes to the members of a replication group, asked for where it is led. Coroutines on the node's contexts.
#include <boost/asio/awaitable.hpp>

#include "actors/protocol/groups.hpp"
#include "actors/runtime/runtime.hpp"
#include "cluster/control/member_book.hpp"

namespace waggle {

/// NO_QUORUM, CONFLICT: another change is under way.
boost::asio::awaitable<result<bool>> change_group(runtime& rt, const group_set::group& group, change_member::act what, std::uint64_t member);
/// Votes for members that have none and belong to the cluster; each when it has caught up.
boost::asio::awaitable<void> give_votes(runtime& rt, const group_set::group& group, const member_book& book);

inline bool was_removed(const member_book& book, std::uint64_t id) {
  const auto known = book.find(id);
  return known && known->member.removed;
}

}  // namespace waggle
