#include "actors/cluster/placer.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/cluster/group_changes.hpp"
#include "base/log.hpp"
#include "actors/protocol/peer_wire.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds beat_every{500}, look_every{100};
constexpr std::int64_t say_again_us = 1'000'000;
constexpr std::size_t moves_at_once = 2;  ///< that nobody needs: they take bandwidth from those who work

node_numbers numbers_of(const std::vector<group_member>& members) {
  node_numbers ids;
  for (const auto& m : members) ids.push_back(m.id);
  std::sort(ids.begin(), ids.end());
  return ids;
}
failure tenant_is_moving() { return failure(ec::conflict, "A tenant is being moved; ask again when that is over"); }
bool has(const node_numbers& nodes, std::uint64_t id) { return std::binary_search(nodes.begin(), nodes.end(), id); }
}  // namespace

void placer::start() {
  auto& context = with_.rt.context(0);
  boost::asio::co_spawn(context, decide(), boost::asio::detached);
  boost::asio::co_spawn(context, tell_others(), boost::asio::detached);
  for (const auto& group : groups()) boost::asio::co_spawn(context, tend(group), boost::asio::detached);
}

// ---- deciding -----------------------------------------------------------------------------------------------------------

node_numbers placer::wanted(const group_set::group& group) const {
  const auto known = with_.placements.find(group.id);
  auto nodes = known && group.id != group_id{} ? known->placed.nodes : numbers_of(with_.members.status().members());
  std::erase_if(nodes, [this](std::uint64_t id) { return was_removed(with_.members.book(), id); });
  return nodes;
}

bool placer::settled(const group_set::group& group) const {
  const auto there = group.status->members();
  return numbers_of(there) == wanted(group) && std::all_of(there.begin(), there.end(), [](const auto& m) { return m.votes; });
}

std::vector<replica_move> placer::plan(bool evenly) const {
  const auto& members = with_.members;
  placement_rules rules{.factor = members.replication_factor(), .able = {}, .leaving = {}, .gone = {}, .evenly = evenly};
  const auto now_us = with_.time.steady_us();
  const std::int64_t led_since_us = led_since_us_;
  for (const auto& m : members.status().members()) {
    const bool drains = members.draining(m.id);
    const auto heard_us = std::max(members.lines().heard_us(m.id), led_since_us);
    if (drains) rules.leaving.insert(m.id);
    if (m.votes && !drains && members.lines().reaches(m.id)) rules.able.insert(m.id);
    // Nothing is gained by one replica less: it only makes the way back harder.
    if (m.id != self() && led_since_us > 0 && now_us - heard_us > with_.replace_after_us) rules.leaving.insert(m.id);
  }
  std::map<group_id, node_numbers> now;
  for (const auto& group : groups()) {
    if (group.id == group_id{}) continue;
    const auto known = with_.placements.find(group.id);
    auto nodes = known ? known->placed.nodes : numbers_of(group.status->members());
    for (const auto id : nodes)
      if (was_removed(members.book(), id)) rules.gone.insert(id);
    if (!nodes.empty()) now.emplace(group.id, std::move(nodes));
  }
  return plan_replicas(std::move(now), rules);
}

placer::reply<void> placer::write(const std::vector<replica_move>& moves, const rebalancing* balance) {
  std::map<group_id, placement_book::entry> changed;
  for (const auto& move : moves) {
    const auto& group = *groups().find(move.group);
    auto [it, fresh] = changed.try_emplace(move.group);
    auto& [placed, version] = it->second;
    if (fresh) {
      it->second = with_.placements.find(move.group).value_or(placement_book::entry{});
      if (version == 0) placed.nodes = numbers_of(group.status->members());
      placed.before = placed.nodes;
      placed.since_ms = with_.time.unix_ms();
    }
    move_replica(placed.nodes, move);
    if (!has(placed.nodes, placed.leader)) placed.leader = 0;
    log_event(log_level::info, "cluster", "a replica moves", {{"shard", move.group.value}, {"from", move.from}, {"to", move.to}});
  }
  std::vector<operation> changes;
  for (const auto& [group, entry] : changed) changes.push_back(put_placement(group, entry.placed, entry.version));
  if (balance) changes.push_back(put_rebalancing(*balance));
  if (changes.empty()) co_return result<void>();
  co_return co_await with_.records.write(std::move(changes), false);
}

boost::asio::awaitable<void> placer::decide() {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (!stopping_) {
    if (!with_.members.status().leads)
      led_since_us_ = 0;
    else if (led_since_us_ == 0)
      led_since_us_ = with_.time.steady_us();
    else if (groups().size() > 1 && with_.members.who_lacks(3) == 0 && !with_.tenants.holds_replicas())
      co_await decide_once();
    timer.expires_after(beat_every);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

boost::asio::awaitable<void> placer::decide_once() {
  auto balance = with_.placements.balance();
  const bool evenly = balance && balance->now == rebalancing::state::running;
  std::size_t under_way = 0;
  // One that nobody leads can't go on, and holds up nobody.
  for (const auto& group : groups()) under_way += group.id != group_id{} && group.status->leader != 0 && !settled(group);
  const auto needed = plan(false);
  auto chosen = needed;
  // What is missing is made at once; what only moves waits for its turn.
  std::erase_if(chosen, [&](const replica_move& move) {
    const bool waits = move.from != 0 && move.to != 0 && with_.members.lines().reaches(move.from);
    return waits && ++under_way > moves_at_once;
  });
  if (!evenly || !needed.empty()) {
    if (!chosen.empty()) static_cast<void>(co_await write(chosen, nullptr));  // else the next time
    co_return;
  }
  if (under_way >= moves_at_once) co_return;
  chosen = plan(true);
  balance->to_move = static_cast<std::uint32_t>(chosen.size());
  // Also one that has no leader just now: that is the last step of a move away from its leader.
  const auto is_settled = [this](const auto& group) { return group.id == group_id{} || settled(group); };
  if (chosen.empty() && !std::all_of(groups().begin(), groups().end(), is_settled)) co_return;
  if (chosen.empty()) balance->now = rebalancing::state::completed;
  if (chosen.size() > 1) chosen.resize(1);
  balance->moved += static_cast<std::uint32_t>(chosen.size());
  static_cast<void>(co_await write(chosen, &*balance));
}

// ---- what operators ask for ----------------------------------------------------------------------------------------------

result<void> placer::may_place() const {
  const auto old = with_.members.who_lacks(3);
  if (old == 0) return {};
  return failure(ec::conflict, "Node " + std::to_string(old) + " has an older version, with which every node has every shard: upgrade it first");
}

placer::reply<rebalancing> placer::rebalance() {
  if (const auto may = may_place(); !may) co_return may.error();
  rebalancing balance{rebalancing::state::running, static_cast<std::uint32_t>(plan(true).size()), 0, with_.time.unix_ms()};
  const std::vector<replica_move> none;
  if (const auto begun = co_await write(none, &balance); !begun) co_return begun.error();
  co_return balance;
}

placer::reply<rebalancing> placer::pause(bool paused) {
  auto balance = with_.placements.balance();
  if (!balance || balance->now == rebalancing::state::completed) co_return failure(ec::conflict, "Nothing is being rebalanced");
  balance->now = paused ? rebalancing::state::paused : rebalancing::state::running;
  const std::vector<replica_move> none;
  if (const auto written = co_await write(none, &*balance); !written) co_return written.error();
  co_return *balance;
}

placer::reply<void> placer::move(group_id id, std::uint64_t to, std::uint64_t from) {
  if (const auto may = may_place(); !may) co_return may.error();
  if (with_.tenants.holds_replicas()) co_return tenant_is_moving();
  const auto& group = *groups().find(id);
  const auto known = with_.members.book().find(to);
  if (!known || known->version == 0 || known->member.removed) co_return failure(ec::node_not_found);
  if (known->member.draining) co_return failure(ec::conflict, "The node drains");
  auto entry = with_.placements.find(id).value_or(placement_book::entry{});
  auto& placed = entry.placed;
  if (entry.version == 0 || id == group_id{}) placed.nodes = numbers_of(group.status->members());
  if (!has(placed.nodes, to) && id == group_id{}) co_return failure(ec::not_ready, "The node has not caught up yet");
  if (from == 0) from = has(placed.nodes, group.status->leader) ? group.status->leader.load() : placed.nodes.empty() ? 0 : placed.nodes.front();
  placed.before = placed.nodes;
  placed.leader = to;
  placed.since_ms = with_.time.unix_ms();
  if (!has(placed.nodes, to)) {
    if (!has(placed.nodes, from)) co_return failure(ec::conflict, "Node " + std::to_string(from) + " has no replica of it");
    move_replica(placed.nodes, {id, from, to});
  }
  std::vector<operation> changes{put_placement(id, placed, entry.version)};
  co_return co_await with_.records.write(std::move(changes), false);
}

placer::reply<void> placer::forget_leader_of_control() {
  auto entry = with_.placements.find(group_id{});
  if (!entry || entry->placed.leader == 0) co_return result<void>();
  entry->placed.leader = 0;
  std::vector<operation> changes{put_placement(group_id{}, entry->placed, entry->version)};
  co_return co_await with_.records.write(std::move(changes), false);
}

placer::reply<void> placer::take_out(std::uint64_t member) {
  constexpr std::chrono::milliseconds look_again{20};
  constexpr int looks_max = 500;
  std::vector<replica_move> moves;
  for (const auto& group : groups())
    if (const auto known = with_.placements.find(group.id); known && group.id != group_id{} && has(known->placed.nodes, member))
      moves.push_back({group.id, member, 0});
  if (const auto written = co_await write(moves, nullptr); !written) co_return written.error();
  const auto still_there = [&] {
    return std::any_of(groups().begin(), groups().end(), [&](const auto& group) {
      return group.id != group_id{} && with_.placements.find(group.id) && find_member(group.status->members(), member);
    });
  };
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  for (int i = 0; i < looks_max && still_there(); ++i) {
    timer.expires_after(look_again);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
  if (still_there()) co_return failure(ec::not_ready, "The other nodes do not have all of its shards yet; ask again, or drain it first");
  co_return result<void>();
}

placer::reply<void> placer::cancel(group_id id) {
  if (with_.tenants.holds_replicas()) co_return tenant_is_moving();
  const auto& group = *groups().find(id);
  auto entry = with_.placements.find(id);
  if (!entry || entry->placed.before.empty() || settled(group)) co_return failure(ec::conflict, "It is done: move it back instead");
  entry->placed.nodes = entry->placed.before;
  entry->placed.leader = 0;
  std::vector<operation> changes{put_placement(id, entry->placed, entry->version)};
  co_return co_await with_.records.write(std::move(changes), false);
}

std::vector<shard_move> placer::moves() const {
  std::vector<shard_move> list;
  for (const auto& group : groups()) {
    const auto known = with_.placements.find(group.id);
    if (!known || known->placed.before.empty()) continue;
    shard_move move{group.id, known->placed, false, 0, 0};
    const std::uint64_t leader = group.status->leader;
    move.running = !settled(group) || (known->placed.leader != 0 && leader != known->placed.leader);
    move.entries_done = move.entries_total = group.status->committed;
    for (const auto& m : group.status->members())
      if (!has(known->placed.before, m.id) && m.id != leader) move.entries_done = std::min(move.entries_done, m.matched);
    list.push_back(std::move(move));
  }
  return list;
}

bool placer::may_have(const group_set::group& group, std::uint64_t member) const {
  if (const auto all = group.status->members(); !all.empty()) return find_member(all, member);
  const auto known = with_.placements.find(group.id);
  return !known || has(known->placed.nodes, member) || has(known->placed.before, member);
}

std::vector<group_id> placer::to_leave(std::uint64_t member) const {
  std::set<group_id> leaves;
  if (!may_place()) return {};
  for (const auto& move : plan(false))
    if (move.from == member) leaves.insert(move.group);
  for (const auto& group : groups())
    if (group.id != group_id{} && may_have(group, member) && !has(wanted(group), member)) leaves.insert(group.id);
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

// ---- following ----------------------------------------------------------------------------------------------------------

boost::asio::awaitable<void> placer::tend(const group_set::group& group) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (!stopping_) {
    if (group.status->leads) {
      if (group.id != group_id{}) co_await follow(group);
      co_await let_lead(group);
    } else if (group.status->dismissed && !has(wanted(group), self())) {
      co_await with_.drop(group.id);
    }
    // All groups in the same moment: a thread that wakes costs more than what they do.
    timer.expires_after(beat_every - std::chrono::microseconds(with_.time.steady_us()) % beat_every);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

/// Whoever goes, goes when the others have it all.
boost::asio::awaitable<void> placer::follow(const group_set::group& group) {
  using act = change_member::act;
  const auto& book = with_.members.book();
  const auto nodes = wanted(group);
  const auto before = group.status->members();
  for (const auto& m : before)
    if (m.id != self() && was_removed(book, m.id)) static_cast<void>(co_await change_group(with_.rt, group, act::remove, m.id));
  // Whoever is no member of group 0 is about to be struck off, or was left behind by one that went on alone.
  const auto belong = with_.members.status().members();
  for (const auto id : nodes)
    if (!find_member(before, id) && find_member(belong, id)) static_cast<void>(co_await change_group(with_.rt, group, act::add, id));
  co_await give_votes(with_.rt, group, book);
  const auto now = group.status->members();
  const auto votes = [&](std::uint64_t id) {
    const auto* m = find_member(now, id);
    return m && m->votes;
  };
  if (nodes.empty() || !std::all_of(nodes.begin(), nodes.end(), votes)) co_return;
  for (const auto& m : now)
    if (m.id != self() && !has(nodes, m.id)) static_cast<void>(co_await change_group(with_.rt, group, act::remove, m.id));
}

/// Who shall lead it, or somebody else when this node has to go.
boost::asio::awaitable<void> placer::let_lead(const group_set::group& group) {
  const auto known = with_.placements.find(group.id);
  if (!known || !group.status->leads || known->placed.leader == self()) co_return;
  const bool goes = group.id != group_id{} && !has(known->placed.nodes, self());
  if (known->placed.leader == 0 && !goes) co_return;
  group_member to;
  for (const auto& m : group.status->members()) {
    if (!m.votes || m.id == self() || (group.id != group_id{} && !has(known->placed.nodes, m.id)) || with_.members.draining(m.id)) continue;
    if (m.id == known->placed.leader) {
      to = m;
      break;
    }
    if (goes && m.matched > to.matched) to = m;
  }
  if (to.id != 0 && co_await with_.members.can_serve(to.id)) static_cast<void>(co_await with_.members.hand_over(to.id, group));
}

// ---- telling ------------------------------------------------------------------------------------------------------------

boost::asio::awaitable<void> placer::tell_others() {
  struct said {
    std::uint64_t what = 0;
    std::int64_t at_us = 0;
  };
  std::map<std::uint64_t, said> last;
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (!stopping_) {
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
      http_client_request request;
      request.body = peer_wire::write_news(list);
      request.timeout_ms = static_cast<int>(say_again_us / 1000);
      auto say = [&lines = with_.members.lines(), id = node.id, request = std::move(request)]() mutable -> boost::asio::awaitable<void> {
        static_cast<void>(co_await lines.call(id, "news", std::move(request)));
      };
      boost::asio::co_spawn(with_.rt.context(0), std::move(say), boost::asio::detached);
    }
    timer.expires_after(look_every);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

}  // namespace waggle
