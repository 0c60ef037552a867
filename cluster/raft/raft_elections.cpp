// When a node may campaign, vote or be handed the leadership, and the lease that follows from those rules.
// C-raft 0.15 lacks all of them; docs/internals/adr/0051-c-raft-safety-fixes.md names the upstream fixes.
#include <climits>
#include <utility>

#include "cluster/raft/raft_driver.hpp"

namespace waggle {

// ---- campaigns and votes

/// C-raft adopts a configuration when its append completes, and only if the node is still a follower then. A candidate
/// would also advertise entries that a crash can take from it.
bool raft_core::impl::must_store_first() const {
  return !appends.empty() && keeps(raft_safeguard::store_before_campaign);
}

void raft_core::impl::run_timers() {
  // A campaign is a vote for oneself, so a promise from before a restart forbids it too.
  const bool waits = raft.state == RAFT_FOLLOWER && (must_store_first() || time.steady_us() < votes_from_us);
  if (!waits) {
    on_tick(&io);
    return;
  }
  // Restarting the timer keeps nodes that started together from campaigning together when the wait ends.
  if (io.time(&io) - raft.election_timer_start < raft.follower_state.randomized_election_timeout) return;
  give_up_silent_leader();
  raft.election_timer_start = io.time(&io);
}

bool raft_core::impl::may_vote(const raft_request_vote& request) const {
  // C-raft disregards its earlier vote when the candidate is the target of its leadership transfer.
  const bool voted_for_another = !request.pre_vote && request.term == raft.current_term && raft.voted_for != 0 &&
                                 raft.voted_for != request.candidate_id;
  if (voted_for_another && keeps(raft_safeguard::one_vote_per_term)) return false;
  return request.disrupt_leader || time.steady_us() >= votes_from_us;
}

// ---- leadership transfer

std::uint64_t raft_core::impl::best_successor() const {
  std::uint64_t best = 0;
  std::pair<std::uint64_t, std::int64_t> best_rank;
  for (unsigned i = 0; i < raft.configuration.n; ++i) {
    const auto& server = raft.configuration.servers[i];
    if (server.role != RAFT_VOTER || server.id == opts.self_id) continue;
    const std::pair rank(matched(server.id), answer_of(server.id).stamp_us);
    if (best != 0 && rank <= best_rank) continue;
    best = server.id;
    best_rank = rank;
  }
  return best;
}

/// C-raft sends TimeoutNow once the log is sent, not stored. A node of release 0.1.0 would campaign on that.
bool raft_core::impl::may_invite(std::uint64_t successor) const {
  return matched(successor) == window.last_index() || !keeps(raft_safeguard::store_before_campaign);
}

/// C-raft keeps a transfer open after it has stepped down, and would refuse the first entry of its next term.
void raft_core::impl::end_earlier_transfer() {
  if (auto* open = std::exchange(raft.transfer, nullptr)) open->cb(open);
}

// ---- the lease

raft_core::impl::answer raft_core::impl::answer_of(std::uint64_t member) const {
  if (member == opts.self_id) return {.stamp_us = time.steady_us(), .promise_ms = promise_ms()};
  const auto heard = lead.heard.find(member);
  return heard == lead.heard.end() ? answer() : heard->second;
}

std::int64_t raft_core::lease_until_us() const {
  const auto& self = *impl_;
  if (self.lead.given_away) return 0;
  return self.reached_by_quorum([&self](std::uint64_t voter) -> std::int64_t {
    const auto last = self.answer_of(voter);
    const std::int64_t ms =
        self.keeps(raft_safeguard::promised_lease) ? last.promise_ms : self.opts.election_timeout_ms;
    return last.stamp_us == 0 ? 0 : last.stamp_us + ms * 1000 * clock_percent_min / 100;
  });
}

int raft_core::heartbeat_ms_max() const {
  const auto& self = *impl_;
  if (!self.leads()) return INT_MAX;
  int shortest = self.promise_ms();
  for (const auto& [peer, last] : self.lead.heard)
    if (last.stamp_us != 0 && role_of(peer) == raft_role::voter) shortest = std::min(shortest, last.promise_ms);
  return std::max(shortest, promise_ms_min) / 2;
}

}  // namespace waggle
