#include "cluster/raft/raft_elections.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "cluster/raft/raft_lease.hpp"

namespace waggle {

void raft_elections::wait_out_earlier_promise(std::uint64_t random) {
  votes_from_us_ = time_.steady_us() + std::max(timeout_us(), std::int64_t{1000} * promise_ms_max);
  // A campaign is a vote for oneself, so the promise forbids it too.
  turn_us_ = votes_from_us_ + static_cast<std::int64_t>(random % static_cast<std::uint64_t>(timeout_us()));
}

/// Two that campaign at once split the votes and wait for another timeout. So the followers of a leader have an order,
/// which differs from group to group and from term to term.
void raft_elections::note_leader(std::uint64_t leader) {
  constexpr std::uint64_t turns_per_timeout = 4;
  std::uint64_t followers = 0, before = 0;
  for (const auto& member : engine_.log().newest().members) {
    if (member.role != raft_role::voter || member.id == leader) continue;
    ++followers;
    before += member.id < options_.self_id ? 1 : 0;
  }
  const auto turn = followers == 0 ? 0 : (before + options_.group.value + engine_.term()) % followers;
  const auto delay_us = static_cast<std::uint64_t>(timeout_us()) * turn / std::max(turns_per_timeout, followers);
  leader_heard_us_ = time_.steady_us();
  turn_us_ = std::max(leader_heard_us_ + timeout_us() + 1000, votes_from_us_) + static_cast<std::int64_t>(delay_us);
  overdue_ = false;
}

void raft_elections::receive_vote_request(const raft_message& request) {
  const auto& vote = request.request_vote;
  const auto now = time_.steady_us();
  if (!vote.disrupt_leader && now < votes_from_us_) return;
  if (votes_as_promoted(request)) {
    engine_.grant_vote(request);
    return;
  }
  // The library withholds a follower's vote until its own timeout, so the slower half would decide when there is a
  // new leader.
  if (!vote.disrupt_leader && engine_.follows() && engine_.leader() != 0 && now - leader_heard_us_ > timeout_us() &&
      !is_sole_voter())
    engine_.forget_leader();
  const auto before = engine_.hard_state();
  if (options_.without == raft_safeguard::one_vote_per_term && !vote.pre_vote && vote.term == before.term &&
      engine_.stored() == engine_.log().last_index())
    engine_.restart({before.term, 0});
  engine_.receive(request);
  const auto after = engine_.hard_state();
  if (after != before && after.voted_for != 0) turn_us_.reset();
}

/// A candidate with a longer log may hold this member's promotion, and then needs its vote to send it. The library
/// refuses whatever a member that is no voter is asked.
bool raft_elections::votes_as_promoted(const raft_message& request) const {
  const auto& vote = request.request_vote;
  const auto& log = engine_.log();
  if (log.member(options_.self_id) == nullptr || log.is_voter(options_.self_id) || !engine_.follows()) return false;
  if (engine_.stored() < log.last_index() || time_.steady_us() - leader_heard_us_ <= timeout_us()) return false;
  const auto [term, voted_for] = engine_.hard_state();
  const bool is_free = vote.term > term || (vote.term == term && (voted_for == 0 || voted_for == request.server_id));
  using log_end = std::pair<std::uint64_t, std::uint64_t>;
  return is_free && log_end(vote.last_log_term, vote.last_log_index) > log_end(engine_.last_term(), log.last_index());
}

void raft_elections::receive_invitation(const raft_message& invitation) {
  if (is_sole_voter()) return;
  invited_to_ = invitation.timeout_now.term + 1;
  engine_.receive(invitation);
  if (!engine_.follows()) turn_us_.reset();
}

void raft_elections::tick() {
  const auto now = time_.steady_us();
  if (engine_.follows() && now < votes_from_us_) return;
  if (turn_us_ && now < *turn_us_) return;
  if (is_sole_voter()) {
    lead_alone();
  } else if (!turn_us_) {
    engine_.tick();
  } else if (engine_.log().is_voter(options_.self_id)) {
    overdue_ = true;
    if (engine_.stored() < engine_.log().last_index()) return;
    turn_us_.reset();
    engine_.campaign();
  }
}

bool raft_elections::is_sole_voter() const { return engine_.log().voters() == std::vector{options_.self_id}; }

/// The library would elect a sole voter in the current term, which may have had another leader.
void raft_elections::lead_alone() {
  if (engine_.stored() < engine_.log().last_index()) return;
  turn_us_.reset();
  engine_.restart({engine_.term() + 1, options_.self_id});
}

}  // namespace waggle
