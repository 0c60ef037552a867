#pragma once
// On how many nodes a write shall be before it is answered (contract cluster.md §4): a majority always, more on request. Coroutines on the
// connections' threads.
#include <algorithm>
#include <boost/asio/awaitable.hpp>

#include "actors/protocol/call_context.hpp"
#include "actors/protocol/group_status.hpp"
#include "actors/protocol/peer_rpc.hpp"

namespace waggle {

/// How many nodes can have a write of this group.
inline std::size_t copies_of(const group_status& status) {
  const auto all = status.members();
  return static_cast<std::size_t>(std::count_if(all.begin(), all.end(), [](const auto& m) { return m.votes; }));
}

/// Returns when whatever is committed now is on the disks of as many nodes as wanted. NO_QUORUM when that isn't so in time; the write is
/// done all the same. Called where the group is led.
boost::asio::awaitable<result<void>> wait_for_copies(write_concern wanted, const group_status& status, const peer_rpc& lines,
                                                     std::int64_t until_steady_us);

}  // namespace waggle
