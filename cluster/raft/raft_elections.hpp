#pragma once
// When a follower campaigns and votes. Leases need more than the library's rules: a promise holds across a restart, and
// only the first campaign after TimeoutNow may disturb a leader. Followers of a silent leader campaign in turn, and
// vote as soon as their promise ends. Owned by one core; its thread.
#include <cstdint>
#include <optional>

#include "cluster/raft/raft_engine.hpp"

namespace waggle {

class raft_elections {
 public:
  /// All three outlive it.
  raft_elections(const raft_options& options, const clock& time, raft_engine& engine)
      : options_(options), time_(time), engine_(engine) {}

  /// The node had a log when it started, so it may have promised its vote. `random` spreads the first campaigns.
  void wait_out_earlier_promise(std::uint64_t random);
  /// The engine has accepted an AppendEntries message's sender as its leader.
  void note_leader(std::uint64_t leader);
  void receive_vote_request(const raft_message& request);
  /// TimeoutNow. The engine ignores it while entries are being stored.
  void receive_invitation(const raft_message& invitation);
  /// The timers of a node that does not lead.
  void tick();

  bool may_disturb_leader(std::uint64_t term) const { return term == invited_to_; }
  bool leader_is_overdue() const { return overdue_; }

 private:
  bool votes_as_promoted(const raft_message& request) const;
  bool is_sole_voter() const;
  void lead_alone();
  std::int64_t timeout_us() const { return std::int64_t{1000} * options_.election_timeout_ms; }

  const raft_options& options_;
  const clock& time_;
  raft_engine& engine_;
  std::int64_t votes_from_us_ = 0;
  std::int64_t leader_heard_us_ = 0;
  std::optional<std::int64_t> turn_us_;  ///< of the next campaign; none: the library's random timeout decides
  std::uint64_t invited_to_ = 0;         ///< a term
  bool overdue_ = false;
};

}  // namespace waggle
