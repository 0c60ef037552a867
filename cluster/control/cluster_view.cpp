#include "cluster/control/cluster_view.hpp"

#include "base/log.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
placement_book::entry current_placement(const group_view& group) {
  return group.placement.value_or(placement_book::entry{.placed = {.nodes = numbers_of(group.members)}});
}
}  // namespace

node_numbers numbers_of(const std::vector<group_member>& members) {
  node_numbers ids(members.size());
  std::ranges::transform(members, ids.begin(), &group_member::id);
  std::ranges::sort(ids);
  return ids;
}

node_numbers cluster_view::wanted(group_id id) const {
  const auto& known = group(id).placement;
  auto ids = known && id != group_id{} ? known->placed.nodes : numbers_of(control().members);
  std::erase_if(ids, [this](std::uint64_t member) { return node(member).removed; });
  return ids;
}

bool cluster_view::settled(group_id id) const {
  return numbers_of(group(id).members) == wanted(id) &&
         std::ranges::all_of(group(id).members, &group_member::has_joined);
}

node_zones zones_of(const cluster_view& now) {
  node_zones zones;
  for (const auto& [id, node] : now.nodes)
    if (!node.zone.empty()) zones.emplace(id, node.zone);
  return zones;
}

std::vector<replica_move> plan_placement(const cluster_view& now, bool evenly, std::int64_t led_since_us) {
  placement_rules rules{.factor = now.replication_factor, .evenly = evenly, .zones = zones_of(now)};
  for (const auto& m : now.control().members) {
    const auto node = now.node(m.id);
    const bool silent = now.steady_us - std::max(node.heard_us, led_since_us) > now.replace_after_us;
    if (m.has_joined() && !node.draining && node.reachable) rules.able.insert(m.id);
    // A silent node is leaving, not gone: one replica less would only make its return harder.
    if (node.draining || (silent && m.id != now.self && led_since_us > 0)) rules.leaving.insert(m.id);
  }
  for (const auto& [id, node] : now.nodes)
    if (node.removed) rules.gone.insert(id);
  std::map<group_id, node_numbers> current;
  for (const auto& group : now.groups)
    if (auto nodes = current_placement(group).placed.nodes; !group.is_control() && !nodes.empty())
      current.emplace(group.id, std::move(nodes));
  return plan_replicas(std::move(current), rules);
}

std::vector<operation> placement_records(const cluster_view& now, const std::vector<replica_move>& moves) {
  std::map<group_id, placement_book::entry> changed;
  for (const auto& move : moves) {
    const auto [it, fresh] = changed.try_emplace(move.group, current_placement(now.group(move.group)));
    auto& placed = it->second.placed;
    if (fresh) placed.before = placed.nodes;
    placed.since_ms = now.unix_ms;
    move_replica(placed.nodes, move);
    if (!has_node(placed.nodes, placed.leader)) placed.leader = 0;
    log_event(log_level::info, "cluster", "a replica moves",
              {{"shard", move.group.value}, {"from", move.from}, {"to", move.to}});
  }
  std::vector<operation> records;
  records.reserve(changed.size());
  for (const auto& [group, entry] : changed) records.emplace_back(put_placement(group, entry.placed, entry.version));
  return records;
}

std::vector<operation> next_placement(const cluster_view& now, std::int64_t led_since_us) {
  constexpr int optional_moves_max = 2;  // at once: they take bandwidth from clients
  const auto unsettled = [&](const group_view& group) { return !group.is_control() && !now.settled(group.id); };
  // A group without a leader makes no progress, and must not hold up the others.
  auto running = std::ranges::count_if(now.groups, [&](const auto& one) { return one.leader != 0 && unsettled(one); });
  if (auto needed = plan_placement(now, false, led_since_us); !needed.empty()) {
    // A missing replica is rebuilt at once; one that only moves waits for its turn.
    std::erase_if(needed, [&](const replica_move& move) {
      return move.from != 0 && move.to != 0 && now.node(move.from).reachable && ++running > optional_moves_max;
    });
    return placement_records(now, needed);
  }
  auto balance = now.balance.value_or(rebalancing{});
  if (balance.now != rebalancing::state::running || running >= optional_moves_max || now.keeps_replicas) return {};
  auto chosen = plan_placement(now, true, led_since_us);
  balance.to_move = static_cast<std::uint32_t>(chosen.size());
  // Here a group without a leader counts: that is the last step of a move away from its leader.
  if (chosen.empty() && (now.tenants_pending || std::ranges::any_of(now.groups, unsettled))) return {};
  if (chosen.empty()) balance.now = rebalancing::state::completed;
  if (chosen.size() > 1) chosen.resize(1);
  balance.moved += static_cast<std::uint32_t>(chosen.size());
  auto records = placement_records(now, chosen);
  records.emplace_back(put_rebalancing(balance));
  return records;
}

}  // namespace waggle
