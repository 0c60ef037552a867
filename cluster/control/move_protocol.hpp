#pragma once
// Moves one tenant into another group, on the leader of group 0 (ADR 0033). Each phase is recorded before it begins
// and each step is idempotent, so the next leader or a restarted controller continues. Pure.
//
//   gathering   both groups on the same nodes ─▶ new group: "expected" ─▶ all nodes prepared?
//   crossing    requests wait ─▶ all nodes quiet? ─▶ old group: "released" ─▶ do all nodes have that on disk?
//   decided     the home, which is the old one if any node said no: "here"
//   settling    requests go on; the other group: "gone"; replicas go back to where they were
#include <deque>

#include "cluster/control/cluster_view.hpp"
#include "cluster/control/effects.hpp"
#include "storage/apply/residence.hpp"

namespace waggle {

inline constexpr int move_step_ms_max = 2000;  ///< the host's timeout for a residence step or a question

/// `last`: the tenant's previous move, or just its `tenant` and `home`. CONFLICT: another tenant or one of the two
/// groups is moving, or a node joins, drains or does not answer.
result<effect::write_records> begin_move(const cluster_view& now, const tenant_move& last, group_id to);
/// Enters the phase `settling`. From `gathering`, that aborts the move.
effect::write_records settle_move(const cluster_view& now, tenant_move move);

class move_protocol {
 public:
  /// `error`: why the previous effect failed, or empty. Without a new effect, the next call starts from the record.
  control_effects step(const std::string& error, const cluster_view& now);

 private:
  enum class awaiting : std::uint8_t { record, expect, all_prepared, all_quiet, release, all_released, admit, forget };
  control_effects start_phase(const cluster_view& now);
  control_effects log_step(awaiting next, group_id group, residence::stage stage);
  control_effects ask_all(awaiting next, move_question::kind what);
  control_effects decide(std::string objection);
  control_effects enter(tenant_move::phase next);

  awaiting awaiting_ = awaiting::record;
  tenant_move move_;  ///< as read when the phase began: its version fences a deposed leader
  int prepare_rounds_ = 0;
};

/// A new leader repeats the last steps of every finished move. After `wagglectl recover` a group may have begun anew,
/// or be ahead of or behind the record in group 0. Otherwise this changes nothing.
class residence_repair {
 public:
  control_effects step(const std::string& error, const cluster_view& now);

 private:
  bool planned_ = false, in_flight_ = false;
  std::deque<effect::log_residence> steps_;
};

}  // namespace waggle
