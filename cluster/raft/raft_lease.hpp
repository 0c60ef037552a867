#pragma once
// What the timestamps in AppendEntries and its result prove: a leader's lease (Ongaro, section 6.4.1), and how fresh a
// follower's commit index is. ADR 0126 has the rules. Pure; owned by one core.
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "base/clock.hpp"
#include "base/function_ref.hpp"
#include "cluster/raft/message_codec.hpp"
#include "cluster/raft/raft_core.hpp"
#include "cluster/raft/raft_log.hpp"

namespace waggle {

/// A follower promises its leader to vote for nobody else for a while. Both bounds are part of the protocol. The lower
/// one is the shortest election timeout of release 0.1.0, which states no promise. A restarted node waits out the upper
/// one, because it does not know what its timeout was before.
inline constexpr int promise_ms_min = 50, promise_ms_max = 1000;

inline int promise_ms_of(const raft_options& options) { return std::min(options.election_timeout_ms, promise_ms_max); }

/// Lives for one term in which this node leads.
class leader_lease {
 public:
  /// All three outlive it.
  leader_lease(const raft_options& options, const clock& time, const raft_log& log)
      : options_(options), time_(time), log_(log) {}

  void note_answer(std::uint64_t peer, const decoded_raft_message& result);
  /// A transfer has begun, so a peer may lead at any moment.
  void give_up() { given_up_ = true; }

  /// When a quorum last accepted this leader. `addressee` counts as accepting it now.
  std::int64_t confirmed_us(std::uint64_t addressee = 0) const;
  std::int64_t until_us() const;
  int heartbeat_ms_max() const;
  /// When the newest message that the member has answered was sent; 0: it has answered none.
  std::int64_t answered_us(std::uint64_t member) const { return answer_of(member).stamp_us; }
  /// For the next AppendEntries; negative when no quorum has accepted this leader for an election timeout.
  std::int64_t stamp_us() const;
  /// A moment on that follower's clock at which this node still led; 0: unknown.
  std::uint64_t confirmed_by_clock_of(std::uint64_t follower) const;

 private:
  struct answer {
    std::int64_t stamp_us = 0;  ///< of the message that it answers
    std::int64_t came_us = 0;
    std::uint64_t clock_us = 0;  ///< the peer's, when it was sent; 0: an older node, which does not tell
    int promise_ms = 0;          ///< counted from stamp_us
  };
  answer answer_of(std::uint64_t member) const;
  /// The latest moment that a quorum of voters reaches.
  std::int64_t reached_by_quorum(function_ref<std::int64_t(std::uint64_t)> moment_of) const;

  const raft_options& options_;
  const clock& time_;
  const raft_log& log_;
  std::map<std::uint64_t, answer> answers_;
  bool given_up_ = false;
};

/// A follower's side: the stamp that it echoes, and the date of the commit index that it has heard.
class follower_freshness {
 public:
  /// Peers are told this node's clock plus `clock_offset`, which must differ between its restarts.
  follower_freshness(const raft_options& options, const clock& time, std::uint64_t clock_offset)
      : options_(options), time_(time), clock_offset_(clock_offset) {}

  /// Call it only for a message that restarts the election timer: an echoed stamp is a promise.
  void note_entries(const decoded_raft_message& append, const raft_log& log);
  std::int64_t stamp_to_echo(std::uint64_t leader, std::uint64_t term) const;
  std::uint64_t clock_to_tell() const { return clock_offset_ + static_cast<std::uint64_t>(time_.steady_us()); }
  /// When `committed` was last known to be all that the group had committed; 0: never.
  std::int64_t caught_up_us(std::uint64_t committed) const { return committed >= dated_index_ ? dated_us_ : 0; }

 private:
  const raft_options& options_;
  const clock& time_;
  std::uint64_t clock_offset_;
  std::uint64_t leader_ = 0, term_ = 0;
  std::int64_t stamp_us_ = 0;  ///< the newest of that leader and term, by its clock
  std::uint64_t dated_index_ = 0;
  std::int64_t dated_us_ = 0;
};

}  // namespace waggle
