#pragma once
// The decisions of one node's cluster controller: membership, leadership, placement and tenant moves (ADR 0063). Pure;
// one thread at a time. It keeps nothing that a new instance needs in order to continue.
//
// The work is divided into lanes, one per concern and one per group. A lane has at most one batch of effects in
// flight, so a group that waits for a slow replica delays nothing else.
#include "cluster/control/move_protocol.hpp"

namespace waggle {

/// The host runs the effects in order, also after a failure, and then reports one `control_event`.
struct effect_batch {
  std::size_t lane = 0;
  control_effects effects;
};

struct control_event {
  std::optional<std::size_t> lane;  ///< whose batch has ended; none: a tick
  std::string error;                ///< why its last effect failed, or empty
};

class controller_core {
 public:
  std::vector<effect_batch> step(const control_event& event, const cluster_view& now);
  /// Since when this node leads group 0; 0: it does not.
  std::int64_t led_since_us() const { return led_since_us_; }

 private:
  enum lanes : std::uint8_t { move_lane, repair_lane, node_lane, members_lane, placement_lane, first_group_lane };
  struct lane_state {
    bool busy = false;
    int next_rule = 0;
  };
  control_effects advance(std::size_t lane, const std::string& error, const cluster_view& now);
  control_effects balance_leadership(const cluster_view& now);
  control_effects remove_orphans(const cluster_view& now);
  control_effects place_replicas(const cluster_view& now);

  std::vector<lane_state> lanes_;
  move_protocol move_;
  residence_repair repair_;
  std::int64_t next_round_us_ = 0, led_since_us_ = 0;
  std::set<std::uint64_t> orphans_;  ///< as the last round found them
  int uneven_rounds_ = 0;            ///< in a row, in which another node could have led one of this node's groups
};

}  // namespace waggle
