#pragma once
// One run: members, clients that ask and hold every answer against the truth, and whatever goes wrong meanwhile.
#include <memory>

#include "member.hpp"

namespace waggle::sim {

/// Faults that must be found: each takes away one thing on which the product relies.
enum class mutant : std::uint8_t {
  none,
  no_fsync,        ///< disks say that data are safe which are not
  early_answer,    ///< a write counts as done although no quorum has confirmed it
  no_fence,        ///< who once led answers reads without a lease
  no_owner_check,  ///< a write goes where the client says, not where it belongs
  double_apply,    ///< a repeated write is taken for a new one
  own_group,       ///< who joins begins a group of its own and does not wait for the leader's log
  no_witness,      ///< a tenant's new group takes it in without asking whether every member has all that the old one wrote
  own_timeout_lease,  ///< a leader takes its own election timeout for that of its followers
  second_vote,        ///< a node forgets the vote that it has cast in this term
  misplaced_members,  ///< a follower takes a configuration for the first new entry of its message
  shown_steps,        ///< a shard shows each step of a staged write
  no_zones,           ///< the controller knows no zones
};

struct run_options {
  std::uint64_t seed = 1;
  std::int64_t operations = 4000;
  mutant with = mutant::none;
  bool zones = false;
  bool disks_fail = true;  ///< then the store's own threads have a say, and a run may end otherwise when it is repeated
};

struct run_result {
  std::int64_t operations = 0;
  std::int64_t unanswered = 0;  ///< of them: their outcome is unknown
  std::int64_t faults = 0;
  std::int64_t moves = 0;  ///< of tenants, completed
  std::int64_t virtual_ms = 0;
  std::uint64_t history = 0;    ///< hash of all answers and their times
  std::int64_t keepalives = 0;  ///< that followers have answered
  std::int64_t staged = 0;      ///< writes, acknowledged
};

/// Throws a violation.
run_result run_world(const run_options& options);
run_result run_zone_world(const run_options& options);

}  // namespace waggle::sim
