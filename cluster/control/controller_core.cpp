#include "cluster/control/controller_core.hpp"

#include <utility>

#include "cluster/control/control_voters.hpp"

namespace waggle {
namespace {
using act = change_member::act;
using effect::change_replica;

control_effects update_members(const cluster_view& now, const group_view& group) {
  control_effects out;
  for (const auto& m : group.members)
    if (m.id != now.self && now.node(m.id).removed) out.emplace_back(change_replica{group.id, act::remove, m.id});
  // A node outside group 0 is about to be removed, or was left behind by a recovery.
  for (const auto id : now.wanted(group.id))
    if (!find_member(group.members, id) && find_member(now.control().members, id))
      out.emplace_back(change_replica{group.id, act::add, id});
  return out;
}

control_effects promote_learners(const cluster_view& now, const group_view& group) {
  control_effects out;
  for (const auto& m : group.members)
    if (!m.has_joined() && now.nodes.contains(m.id) && !now.node(m.id).removed)
      out.emplace_back(change_replica{group.id, act::vote, m.id});
  return out;
}

/// A replica is retired only when all the wanted ones have caught up.
control_effects retire_replicas(const cluster_view& now, const group_view& group) {
  const auto wanted = now.wanted(group.id);
  if (wanted.empty()) return {};
  for (const auto id : wanted)
    if (const auto* m = find_member(group.members, id); !m || !m->votes) return {};
  control_effects out;
  for (const auto& m : group.members)
    if (m.id != now.self && !has_node(wanted, m.id)) out.emplace_back(change_replica{group.id, act::remove, m.id});
  return out;
}

/// To the preferred leader, or to the most advanced replica if this node has to leave the group.
control_effects transfer_leadership(const cluster_view& now, const group_view& group) {
  if (!group.placement || group.placement->placed.leader == now.self) return {};
  const auto& placed = group.placement->placed;
  const auto stays = [&](std::uint64_t id) { return group.is_control() || has_node(placed.nodes, id); };
  group_member to;
  for (const auto& m : group.members) {
    if (!m.votes || m.id == now.self || !stays(m.id) || now.node(m.id).draining) continue;
    if (m.id == placed.leader) return {change_replica{group.id, act::lead, m.id}};
    if (!stays(now.self) && m.matched > to.matched) to = m;
  }
  return to.id == 0 ? control_effects{} : control_effects{change_replica{group.id, act::lead, to.id}};
}
}  // namespace

std::vector<effect_batch> controller_core::step(const control_event& event, const cluster_view& now) {
  constexpr std::int64_t round_us = 500'000;
  const bool new_round = !event.lane && now.steady_us >= next_round_us_;
  if (new_round) next_round_us_ = now.steady_us + round_us;
  lanes_.resize(first_group_lane + now.groups.size());
  std::vector<effect_batch> batches;
  for (std::size_t lane = 0; lane < lanes_.size(); ++lane) {
    // Moves are retried at every tick, because requests may be waiting for them.
    const bool starts = !event.lane && !lanes_[lane].busy && (new_round || lane <= repair_lane);
    if (!starts && event.lane != lane) continue;
    if (starts) lanes_[lane].next_rule = 0;
    auto effects = advance(lane, event.error, now);
    lanes_[lane].busy = !effects.empty();
    if (!effects.empty()) batches.push_back({lane, std::move(effects)});
  }
  return batches;
}

/// In a round, a lane applies its rules in order. Each rule sees the results of the effects before it.
control_effects controller_core::advance(std::size_t lane, const std::string& error, const cluster_view& now) {
  if (lane == move_lane) return move_.step(error, now);
  if (lane == repair_lane) return repair_.step(error, now);
  control_effects out;
  auto due = [&, rule = 0]() mutable {
    const bool is_next = out.empty() && rule++ == lanes_[lane].next_rule;
    if (is_next) ++lanes_[lane].next_rule;
    return is_next;
  };
  if (lane == node_lane) {
    if (!error.empty()) uneven_rounds_ = 0;
    if (due()) out.emplace_back(effect::register_node{});
    if (due()) out = balance_leadership(now);
  } else if (lane == members_lane) {
    if (due() && now.control().leads) out = promote_learners(now, now.control());
    if (due() && now.control().leads) out = choose_control_voters(now, led_since_us_);
    if (due() && now.control().leads) out = remove_orphans(now);
  } else if (lane == placement_lane) {
    if (due()) out = place_replicas(now);
  } else {
    const auto& group = now.groups[lane - first_group_lane];
    if (due() && !group.leads && group.dismissed && !has_node(now.wanted(group.id), now.self))
      out.emplace_back(effect::drop_replica{group.id});
    for (const auto rule : {update_members, promote_learners, retire_replicas})
      if (due() && group.leads && !group.is_control()) out = rule(now, group);
    if (due() && group.leads) out = transfer_leadership(now, group);
  }
  return out;
}

/// One group at a time, to the eligible node that leads the fewest.
control_effects controller_core::balance_leadership(const cluster_view& now) {
  constexpr int uneven_rounds_min = 10;    // a node that is stopping leads nothing for a moment, and must get nothing
  constexpr std::uint64_t lag_max = 1000;  // entries
  if (now.node(now.self).draining || std::ranges::any_of(now.groups, &group_view::disk_full))
    return {effect::yield_leadership{}};
  std::map<std::uint64_t, std::ptrdiff_t> led;  // by the eligible nodes
  for (const auto& m : now.control().members)
    if (m.has_joined() && !now.node(m.id).draining && now.node(m.id).reachable)
      led[m.id] = std::ranges::count(now.groups, m.id, &group_view::leader);
  change_replica best{.what = act::lead};
  for (const auto& group : now.groups) {
    const bool pinned = group.placement && group.placement->placed.leader == now.self;
    if (!led.contains(now.self) || group.is_control() || !group.leads || pinned) continue;
    for (const auto& m : group.members) {
      if (!m.votes || !led.contains(m.id) || m.matched + lag_max < group.committed) continue;
      if (led[m.id] + 2 <= led[now.self] && (best.node == 0 || led[m.id] < led[best.node]))
        best = {group.id, act::lead, m.id};
    }
  }
  uneven_rounds_ = best.node != 0 ? uneven_rounds_ + 1 : 0;
  return uneven_rounds_ < uneven_rounds_min ? control_effects{} : control_effects{best};
}

/// Nodes that have a certificate and are not in group 0: lost in a recovery, or their admission broke off.
control_effects controller_core::remove_orphans(const cluster_view& now) {
  if (now.admitting || !find_member(now.control().members, now.self)) return {};
  // It takes two rounds, because a group's published members may be older than its last change.
  const auto before = std::exchange(orphans_, {});
  control_effects out;
  for (const auto& [id, node] : now.nodes) {
    if (node.removed || find_member(now.control().members, id)) continue;
    if (before.contains(id))
      out.emplace_back(effect::remove_node{id});
    else
      orphans_.insert(id);
  }
  return out;
}

control_effects controller_core::place_replicas(const cluster_view& now) {
  if (!now.control().leads || led_since_us_ == 0) {
    led_since_us_ = now.control().leads ? now.steady_us : 0;
    return {};
  }
  if (now.groups.size() < 2 || now.move_holds_replicas()) return {};
  auto records = next_placement(now, led_since_us_);
  return records.empty() ? control_effects{} : control_effects{effect::write_records{std::move(records)}};
}

}  // namespace waggle
