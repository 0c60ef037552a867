#pragma once
// What one node knows of the cluster at one moment: the input of every decision in this folder. A value.
#include <functional>

#include "cluster/control/group_member.hpp"
#include "cluster/control/tenant_move.hpp"
#include "storage/apply/annex.hpp"

namespace waggle {

struct node_view {
  bool removed = false, draining = false, reachable = false;
  std::int64_t heard_us = 0;  ///< steady time of its last reply
  std::string zone = {};      ///< "": it shares none
};

/// See `group_status`.
struct group_view {
  group_id id;
  bool leads = false, dismissed = false, disk_full = false;
  std::uint64_t leader = 0, committed = 0;
  std::vector<group_member> members;
  std::optional<placement_book::entry> placement;

  bool is_control() const { return id == group_id{}; }
};

struct cluster_view {
  std::uint64_t self = 0;
  std::int64_t steady_us = 0, unix_ms = 0;
  std::size_t replication_factor = 0;
  std::int64_t replace_after_us = 0;  ///< a node that is silent for so long has its replicas rebuilt elsewhere
  bool admitting = false;             ///< a joining node may be registered and not yet in group 0
  std::map<std::uint64_t, node_view> nodes;
  std::vector<group_view> groups;  ///< by id
  std::optional<rebalancing> balance;
  std::optional<tenant_move> move;                      ///< the running one
  std::function<std::vector<tenant_move>()> all_moves;  ///< on demand, because there may be many

  group_hash hashed = {};
  bool tenants_pending = false;  ///< the rebalance has yet to move its tenants
  bool keeps_replicas = false;   ///< its next move needs the extra replicas of the last one

  const group_view& control() const { return groups.front(); }
  const group_view& group(group_id id) const { return groups[id.value]; }
  node_view node(std::uint64_t id) const { return nodes.contains(id) ? nodes.at(id) : node_view{}; }
  /// The nodes that should have a replica; and whether exactly these have one and vote.
  node_numbers wanted(group_id id) const;
  bool settled(group_id id) const;
  /// A tenant's move has placed replicas, and has not undone that yet.
  bool move_holds_replicas() const { return move && move->now < tenant_move::phase::settling; }
};

node_numbers numbers_of(const std::vector<group_member>& members);
inline bool has_node(const node_numbers& nodes, std::uint64_t id) { return std::ranges::binary_search(nodes, id); }

/// The zones of the nodes that have one.
node_zones zones_of(const cluster_view& now);
/// `led_since_us`: since when this node leads group 0, or 0. Silence from before that does not count.
std::vector<replica_move> plan_placement(const cluster_view& now, bool evenly, std::int64_t led_since_us);
/// The placement records that start these moves.
std::vector<operation> placement_records(const cluster_view& now, const std::vector<replica_move>& moves);
/// The records that repair the placement, or else take the next step of a rebalance.
std::vector<operation> next_placement(const cluster_view& now, std::int64_t led_since_us);

}  // namespace waggle
