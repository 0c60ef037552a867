#pragma once
// Raft's own invariants, checked from outside the replicas. A client would notice their violation only after further
// faults.
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "actors/protocol/group_status.hpp"
#include "base/ids.hpp"

namespace waggle::sim {

/// Its members throw a violation.
class consensus_checks {
 public:
  /// A node votes for one candidate per term, itself included, and a term has one leader.
  void check_message(group_id group, std::uint64_t from, std::uint64_t to, std::string_view raft_message);
  /// All leaders agree on the members that a committed entry made.
  void check_members(group_id group, const group_news& news);
  std::int64_t keepalives() const { return keepalives_; }

 private:
  void check_vote(group_id group, std::uint64_t term, std::uint64_t voter, std::uint64_t candidate);

  std::map<std::tuple<group_id, std::uint64_t, std::uint64_t>, std::uint64_t> votes_;  ///< by term and voter
  std::map<std::pair<group_id, std::uint64_t>, std::uint64_t> leaders_;                ///< by term
  std::map<std::pair<group_id, std::uint64_t>, std::string> members_;                  ///< by log index
  std::int64_t keepalives_ = 0;
};

}  // namespace waggle::sim
