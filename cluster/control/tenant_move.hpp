#pragma once
// The record of a tenant's move in group 0, and the questions that every node must confirm (ADR 0033). Values.
#include <algorithm>
#include <iterator>

#include "cluster/control/placement.hpp"

namespace waggle {

/// A tenant's last move.
struct tenant_move {
  enum class phase : std::uint8_t {
    gathering,  ///< both groups get onto the same nodes
    crossing,   ///< its requests wait; it may still stay
    decided,    ///< `home` is final, and has not taken it in yet
    settling,   ///< it is served; the other group has not heard that it is gone
    over,
  };
  tenant_id tenant;
  std::uint64_t number = 0;  ///< of its moves, from 1
  phase now = phase::gathering;
  group_id from, to;
  group_id home;                             ///< one of the two
  std::uint64_t from_node = 0, to_node = 0;  ///< who led them when it began
  node_numbers from_nodes, to_nodes;         ///< who had them, and has them afterwards
  std::int64_t since_ms = 0;
  std::int64_t crossed_ms = 0;  ///< Unix time at which its requests began to wait
  std::int64_t cutover_ms = 0;  ///< for how long
  std::string why_not;          ///< it stays where it was
  std::uint64_t version = 0;    ///< of the record

  /// Who has both groups meanwhile.
  node_numbers nodes() const {
    node_numbers both;
    std::ranges::set_union(from_nodes, to_nodes, std::back_inserter(both));
    return both;
  }
  /// `residence::move` of its steps. The one after it is left for putting right what a recovery has left.
  std::uint64_t of_steps() const { return 2 * number; }
};

/// The objection to `prepared` that delays a move instead of aborting it. The node that raises it limits the time.
inline constexpr char move_awaits_warm_replica[] = "waits for a warm successor";

struct move_question {
  enum class kind : std::uint8_t {
    prepared,  ///< the node has both groups, and the new one expects the tenant; or it has nothing of either
    quiet,     ///< it holds the tenant's requests back, and has none inside
    released,  ///< as `prepared`; all that the tenant wrote is on its disk, and it has no actor
  };
  kind what = kind::prepared;
  tenant_id tenant;
  std::uint64_t number = 0;
};

}  // namespace waggle
