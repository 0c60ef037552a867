#include "actors/cluster/placer.hpp"

#include <algorithm>

#include "actors/cluster/group_changes.hpp"
#include "actors/protocol/peer_wire.hpp"
#include "cluster/control/added_groups.hpp"
#include "cluster/control/tenant_balance.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds look_every{100};
constexpr std::int64_t say_again_us = 1'000'000;

failure tenant_is_moving() { return failure(ec::conflict, "A tenant is being moved; retry when the move has finished"); }

task_group::task send_news(peer_rpc& peers, std::uint64_t node, std::string body) {
  static_cast<void>(co_await peers.call(node, "news", std::move(body), say_again_us / 1000));
}
}  // namespace

/// The parts are read one after the other. The records come after the groups, so a leader has those of its predecessors.
cluster_view placer::view() const {
  const auto& members = with_.members;
  cluster_view now{self(), with_.time.steady_us(), with_.time.unix_ms(), members.replication_factor(), with_.replace_after_us};
  for (const auto& group : groups()) now.groups.push_back(observe_group(group.id, *group.status));
  now.move = with_.tenants.under_way();
  now.all_moves = [this] { return with_.tenants.all(); };
  for (auto& group : now.groups) group.placement = with_.placements.find(group.id);
  now.balance = with_.placements.balance();
  now.admitting = members.admitting();
  for (const auto& m : members.book().all()) now.nodes[m.id] = {m.removed, m.draining, members.lines().reaches(m.id), members.lines().heard_us(m.id), m.zone};
  now.nodes[self()].reachable = true;  // also before it has a record
  now.hashed = groups().hashed();
  now.tenants_pending = may_move_tenants(now.hashed, now.groups.size()) && now.balance && now.balance->since_ms != tenants_balanced_ms_;
  now.keeps_replicas = keeps_replicas_;
  if (now.groups.size() != groups().size()) return view();  // the records may name a group that was added meanwhile
  return now;
}

bool placer::is_joining(std::uint64_t member) const {
  return std::any_of(groups().begin() + 1, groups().end(), [&](const group_set::group& group) {
    const auto known = with_.placements.find(group.id);
    const auto replicas = group.status->members();
    const auto* own = find_member(replicas, member);
    if (!known || !has_node(known->placed.nodes, member) || (own && own->votes)) return false;
    if (replicas.empty() && member != self()) return false;  // nothing is known of the group
    // The next node's join may have rewritten the placement.
    const auto placed_it = [&](const cluster_member& m) { return m.id >= member && m.joined_ms == known->placed.since_ms; };
    return std::ranges::any_of(with_.members.book().all(), placed_it);
  });
}

// ---- what operators ask for ----------------------------------------------------------------------------------------------

placer::reply<void> placer::add_groups(std::uint32_t count) {
  constexpr std::chrono::seconds election{8};
  auto records = add_group_records(view(), count);
  if (!records) co_return records.error();
  if (records->empty()) co_return result<void>();
  const auto written = co_await with_.records.write(std::move(*records), false);
  if (!written) co_return written.error();
  const auto elects = [](const group_set::group& group) { return group.status->leader == 0; };
  co_await await_groups(groups(), elects, election);
  co_return result<void>();
}

placer::reply<rebalancing> placer::rebalance() {
  rebalancing balance{rebalancing::state::running, static_cast<std::uint32_t>(plan(true).size()), 0, with_.time.unix_ms()};
  if (view().groups.size() < 2) balance.now = rebalancing::state::completed;  // group 0 is on every node
  if (const auto begun = co_await write(put_rebalancing(balance)); !begun) co_return begun.error();
  co_return balance;
}

placer::reply<rebalancing> placer::pause(bool paused) {
  auto balance = with_.placements.balance();
  if (!balance || balance->now == rebalancing::state::completed) co_return failure(ec::conflict, "No rebalance is running");
  balance->now = paused ? rebalancing::state::paused : rebalancing::state::running;
  if (const auto written = co_await write(put_rebalancing(*balance)); !written) co_return written.error();
  co_return *balance;
}

placer::reply<void> placer::move(group_id id, std::uint64_t to, std::uint64_t from) {
  if (view().move_holds_replicas()) co_return tenant_is_moving();
  const auto& group = *groups().find(id);
  const auto known = with_.members.book().find(to);
  if (!known || known->version == 0 || known->member.removed) co_return failure(ec::node_not_found);
  if (known->member.draining) co_return failure(ec::conflict, "Node " + std::to_string(to) + " is draining; choose another node, or undo the drain");
  auto entry = with_.placements.find(id).value_or(placement_book::entry{});
  auto& placed = entry.placed;
  if (entry.version == 0 || id == group_id{}) placed.nodes = numbers_of(group.status->members());
  if (!has_node(placed.nodes, to) && id == group_id{}) co_return failure(ec::not_ready, "Node " + std::to_string(to) + " has not caught up yet; retry");
  if (from == 0) from = has_node(placed.nodes, group.status->leader) ? group.status->leader.load() : placed.nodes.empty() ? 0 : placed.nodes.front();
  placed.before = placed.nodes;
  placed.leader = to;
  placed.since_ms = with_.time.unix_ms();
  if (!has_node(placed.nodes, to)) {
    if (!has_node(placed.nodes, from)) co_return failure(ec::conflict, "Node " + std::to_string(from) + " has no replica of replication group " + std::to_string(id.value));
    move_replica(placed.nodes, {id, from, to});
  }
  co_return co_await write(put_placement(id, placed, entry.version));
}

placer::reply<void> placer::forget_leader_of_control() {
  auto entry = with_.placements.find(group_id{});
  if (!entry || entry->placed.leader == 0) co_return result<void>();
  entry->placed.leader = 0;
  co_return co_await write(put_placement(groups().control().id, entry->placed, entry->version));
}

placer::reply<void> placer::take_out(std::uint64_t member) {
  constexpr std::chrono::seconds patience{10};
  std::vector<replica_move> moves;
  for (const auto& group : groups())
    if (const auto known = with_.placements.find(group.id); known && group.id != group_id{} && has_node(known->placed.nodes, member))
      moves.push_back({group.id, member, 0});
  if (auto records = placement_records(view(), moves); !records.empty())
    if (const auto written = co_await with_.records.write(std::move(records), false); !written) co_return written.error();
  const auto still_there = [&](const group_set::group& group) {
    return group.id != group_id{} && with_.placements.find(group.id) && find_member(group.status->members(), member);
  };
  const bool gone = co_await await_groups(groups(), still_there, patience);
  if (!gone) co_return failure(ec::not_ready, "The node's replicas have not all moved to other nodes yet; retry, or drain the node first");
  co_return result<void>();
}

placer::reply<void> placer::cancel(group_id id) {
  if (view().move_holds_replicas()) co_return tenant_is_moving();
  auto entry = with_.placements.find(id);
  if (!entry || entry->placed.before.empty() || view().settled(id)) co_return failure(ec::conflict, "The move has finished and cannot be cancelled; move the replication group back instead");
  entry->placed.nodes = entry->placed.before;
  entry->placed.leader = 0;
  co_return co_await write(put_placement(id, entry->placed, entry->version));
}

std::vector<shard_move> placer::moves() const {
  std::vector<shard_move> list;
  const auto now = view();
  for (const auto& group : now.groups) {
    const auto& known = group.placement;
    if (!known || known->placed.before.empty()) continue;
    shard_move move{group.id, known->placed, false, group.committed, group.committed};
    move.running = !now.settled(group.id) || (known->placed.leader != 0 && group.leader != known->placed.leader);
    for (const auto& m : group.members)
      if (!has_node(known->placed.before, m.id) && m.id != group.leader) move.entries_done = std::min(move.entries_done, m.matched);
    list.push_back(std::move(move));
  }
  return list;
}

bool placer::may_have(const group_set::group& group, std::uint64_t member) const {
  if (const auto all = group.status->members(); !all.empty()) return find_member(all, member);
  const auto known = with_.placements.find(group.id);
  return !known || has_node(known->placed.nodes, member) || has_node(known->placed.before, member);
}

std::vector<group_id> placer::to_leave(std::uint64_t member) const {
  std::set<group_id> leaves;
  const auto now = view();
  for (const auto& move : plan_placement(now, false, led_since_us_))
    if (move.from == member) leaves.insert(move.group);
  for (const auto& group : groups())
    if (group.id != group_id{} && may_have(group, member) && !has_node(now.wanted(group.id), member)) leaves.insert(group.id);
  return {leaves.begin(), leaves.end()};
}

bool placer::has_last_replica(std::uint64_t member) const {
  return std::any_of(groups().begin(), groups().end(), [&](const auto& group) {
    const auto all = group.status->members();
    if (all.empty()) return may_have(group, member);  // nobody has told: nobody may be left who could
    return find_member(all, member) && std::none_of(all.begin(), all.end(), [&](const auto& m) {
      return m.id != member && m.votes && with_.members.lines().reaches(m.id);
    });
  });
}

// ---- telling ------------------------------------------------------------------------------------------------------------

task_group::task placer::tell_others(task_group tasks) {
  struct said {
    std::uint64_t what = 0;
    std::int64_t at_us = 0;
  };
  std::map<std::uint64_t, said> last;
  while (!tasks.cancelled()) {
    std::vector<peer_wire::news_of_group> led;
    for (const auto& group : groups())
      if (auto news = group.id != group_id{} ? group.status->news() : std::nullopt) led.push_back({group.id, std::move(*news)});
    const auto belong = with_.members.status().members();
    for (const auto& node : with_.members.book().all()) {
      // To nodes of group 0 only: others may be a majority that went on without this one.
      if (led.empty() || node.removed || node.id == self() || !find_member(belong, node.id)) continue;
      std::vector<peer_wire::news_of_group> list;
      std::uint64_t what = 0;
      for (const auto& one : led) {
        if (find_member(one.news.members, node.id)) continue;
        list.push_back(one);
        what = what * 1'000'003 + one.group.value + 31 * one.news.term + 101 * one.news.members_index;
      }
      auto& before = last[node.id];
      const auto now_us = with_.time.steady_us();
      if (list.empty() || (before.what == what && now_us - before.at_us < say_again_us)) continue;
      before = {what, now_us};
      tasks.spawn(send_news(with_.members.lines(), node.id, peer_wire::write_news(list)));
    }
    co_await tasks.sleep(look_every);
  }
}

}  // namespace waggle
