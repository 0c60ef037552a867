#include "actors/protocol/write_concern.hpp"

#include <algorithm>

#include "base/clock.hpp"

namespace waggle {
namespace {
bool are_there(const write_concern& wanted, std::uint64_t index, const group_status& status, const peer_rpc& lines) {
  std::size_t have = 0;
  bool all = true;
  for (const auto& member : status.members()) {
    if (!member.votes) continue;  // it is about to get everything
    const bool has = member.id == lines.self() || member.matched >= index;
    have += has ? 1 : 0;
    all = all && (has || !lines.reaches(member.id));  // whoever says nothing is not waited for
  }
  return have >= wanted.copies && (!wanted.all || all);
}
}  // namespace

boost::asio::awaitable<result<void>> wait_for_copies(write_concern wanted, const group_status& status, const peer_rpc& lines,
                                                     std::int64_t until_steady_us) {
  const std::uint64_t index = status.committed;
  bool replicated = false;
  // A member that falls silent is noticed at the leader's next heartbeat.
  auto waiting = status.members_updated.wait([&] { return (replicated = are_there(wanted, index, status, lines)) || !status.leads; },
                                             wait_time(until_steady_us - system_clock().steady_us()), &status.role_changed);
  co_await std::move(waiting);
  if (replicated) co_return result<void>();
  failure f(ec::no_quorum, "The write is committed, but fewer replicas than write_concern requires confirmed it in time");
  f.retry_after_seconds = 1;
  co_return f;
}

}  // namespace waggle
