#include "cluster/raft/raft_lease.hpp"

#include <cstdlib>
#include <functional>
#include <vector>

namespace waggle {
namespace {
/// How fast one node's clock runs at least, measured by another's.
constexpr std::int64_t clock_percent_min = 80;
}  // namespace

void leader_lease::note_answer(std::uint64_t peer, const decoded_raft_message& result) {
  auto& last = answers_[peer];
  if (last.stamp_us >= result.stamp_us()) return;
  last = {result.stamp_us(), time_.steady_us(), result.follower_us().value_or(0),
          result.promise_ms().value_or(promise_ms_min)};
}

leader_lease::answer leader_lease::answer_of(std::uint64_t member) const {
  if (member == options_.self_id) return {.stamp_us = time_.steady_us(), .promise_ms = promise_ms_of(options_)};
  const auto found = answers_.find(member);
  return found == answers_.end() ? answer() : found->second;
}

std::int64_t leader_lease::reached_by_quorum(function_ref<std::int64_t(std::uint64_t)> moment_of) const {
  std::vector<std::int64_t> moments;
  for (const auto& member : log_.newest().members)
    if (member.role == raft_role::voter) moments.push_back(moment_of(member.id));
  if (moments.empty()) return 0;
  const auto quorum = moments.begin() + static_cast<std::ptrdiff_t>(moments.size() / 2);
  std::nth_element(moments.begin(), quorum, moments.end(), std::greater<>());
  return *quorum;
}

std::int64_t leader_lease::confirmed_us(std::uint64_t addressee) const {
  return reached_by_quorum(
      [&](std::uint64_t voter) { return voter == addressee ? time_.steady_us() : answer_of(voter).stamp_us; });
}

std::int64_t leader_lease::until_us() const {
  if (given_up_) return 0;
  return reached_by_quorum([this](std::uint64_t voter) -> std::int64_t {
    const auto last = answer_of(voter);
    const std::int64_t ms =
        options_.without != raft_safeguard::promised_lease ? last.promise_ms : options_.election_timeout_ms;
    return last.stamp_us == 0 ? 0 : last.stamp_us + ms * 1000 * clock_percent_min / 100;
  });
}

int leader_lease::heartbeat_ms_max() const {
  int shortest = promise_ms_of(options_);
  for (const auto& [peer, last] : answers_)
    if (last.stamp_us != 0 && log_.is_voter(peer)) shortest = std::min(shortest, last.promise_ms);
  return std::max(shortest, promise_ms_min) / 2;
}

std::int64_t leader_lease::stamp_us() const {
  const auto now = time_.steady_us();
  return now - confirmed_us() <= std::int64_t{1000} * options_.election_timeout_ms ? now : -now;
}

/// Two clocks cannot tell how old a message is. So a follower's answers carry its own clock, and the leader dates its
/// commit index by that clock.
std::uint64_t leader_lease::confirmed_by_clock_of(std::uint64_t follower) const {
  const auto last = answer_of(follower);
  const auto moment = confirmed_us(follower);
  if (moment == 0 || last.clock_us == 0) return 0;
  // Since the answer came, the follower's clock has advanced by at least so much; before that, by at most so much.
  const auto passed = moment - last.came_us;
  const auto by_its_clock = passed > 0 ? passed * clock_percent_min / 100 : passed * 100 / clock_percent_min;
  return last.clock_us + static_cast<std::uint64_t>(by_its_clock);
}

void follower_freshness::note_entries(const decoded_raft_message& append, const raft_log& log) {
  const auto& header = append.message().append_entries;
  const auto leader = append.message().server_id;
  const auto stamp_us = std::abs(append.stamp_us());
  const bool newer = leader_ != leader || term_ != header.term || stamp_us_ < stamp_us;
  if (newer) {
    leader_ = leader;
    term_ = header.term;
    stamp_us_ = stamp_us;
  }
  const auto now = time_.steady_us();
  std::int64_t date_us = 0;
  // A date by this node's own clock stays true when keepalives have overtaken its message.
  if (const auto moment = append.follower_us(); moment && *moment != 0)
    date_us = static_cast<std::int64_t>(*moment - clock_offset_);
  else if (!moment && newer && append.stamp_us() > 0 && log.term_of(header.leader_commit) == header.term)
    date_us = now - std::int64_t{1000} * options_.election_timeout_ms;  // an older leader gives no date
  // A date from before a restart has another offset, and so lies outside of this run's time.
  if (date_us <= dated_us_ || date_us > now) return;
  dated_us_ = date_us;
  dated_index_ = header.leader_commit;
}

std::int64_t follower_freshness::stamp_to_echo(std::uint64_t leader, std::uint64_t term) const {
  return leader == leader_ && term == term_ ? stamp_us_ : 0;
}

}  // namespace waggle
