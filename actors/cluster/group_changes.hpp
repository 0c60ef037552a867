#pragma once
// Observing the leaders and members of this node's replication groups. Any thread.
#include "actors/protocol/groups.hpp"
#include "cluster/control/cluster_view.hpp"

namespace waggle {

inline group_view observe_group(group_id id, const group_status& status) {
  return {id, status.leads, status.dismissed, status.disk_full, status.leader, status.committed, status.members()};
}

/// Waits until `pending`, which looks at a group's leader or members, holds for no group. False after `timeout`.
template <class Pending>
boost::asio::awaitable<bool> await_groups(const group_set& groups, Pending pending, wait_time timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (true) {
    const auto end = groups.end();
    const auto group = std::find_if(groups.begin(), end, pending);
    const auto left = std::chrono::ceil<wait_time>(deadline - std::chrono::steady_clock::now());
    if (group == end || left.count() <= 0) co_return group == end;
    auto waiting = group->status->role_changed.wait([&] { return !pending(*group); }, left);
    co_await std::move(waiting);
  }
}

}  // namespace waggle
