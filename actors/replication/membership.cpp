#include "actors/replication/membership.hpp"

#include <algorithm>

#include "cluster/raft/log_codec.hpp"

namespace waggle {
namespace {
constexpr std::int64_t silent_us_max = 3'000'000;

/// A node that joins gets its role when it has the log.
bool takes_part(const raft_core& core, std::uint64_t self) {
  const auto role = core.role_of(self);
  return role && *role != raft_role::spare;
}
}  // namespace

void told_elsewhere::hear(const group_news& news, const raft_core& core, std::int64_t now_us) {
  if (core.is_leader() || news.members_index < core.members_index()) return;
  news_ = news;
  heard_us_ = now_us;
}

bool told_elsewhere::is_so(const raft_core& core, std::uint64_t self) const {
  return !core.is_leader() && (!takes_part(core, self) || is_news(core));
}

void told_elsewhere::show(group_status& status, const raft_core& core, std::int64_t now_us) const {
  const bool told = is_news(core);
  status.elsewhere = true;
  // Who leads says it each second until it takes the node in again.
  status.dismissed = told && now_us - heard_us_ < silent_us_max / 2 && core.last_index() > 0;
  status.leads = status.ready = false;
  status.lease_until_us = status.confirmed_us = 0;
  status.leader = told && now_us - heard_us_ < silent_us_max ? news_->leader : core.leader_id();
  status.term = told ? std::max(news_->term, core.term()) : core.term();
  if (!told) return;
  status.committed = news_->committed;
  status.collections = news_->collections;
  status.points = news_->points;
  status.set_members(news_->members, 0);
}

raft_options options_of(const group_services& node, group_id group) {
  raft_options options;
  options.group = group;
  options.self_id = node.place.member;
  const auto voters = node.place.first_voters ? node.place.first_voters(group) : std::vector<std::uint64_t>();
  for (const auto id : voters) options.bootstrap.push_back({id, "member-" + std::to_string(id), raft_role::voter});
  options.joins = voters.empty() ? node.place.joins : std::ranges::count(voters, node.place.member) == 0;
  options.election_timeout_ms = node.place.election_timeout_ms;
  options.heartbeat_ms = node.place.heartbeat_ms;
  options.seed = static_cast<std::uint64_t>(node.time.unix_ms()) ^ node.place.member << 48;
  options.log_memory_bytes_max = limits::raft_log_memory_bytes_max;
  options.memory = node.memory.get();
  return options;
}

void show_leadership(group_status& status, const raft_core& core, std::uint64_t self, bool all_shown, bool had_state) {
  status.elsewhere = status.dismissed = false;
  status.log_bytes = core.log_bytes();
  status.term = core.term();
  status.committed = core.commit_index();
  status.leader = core.leader_id();
  status.confirmed_us = core.confirmed_us();
  status.lease_until_us = core.lease_until_us();
  // From then on whatever is committed is answered when it is applied, and not before.
  status.leads = core.settled() && (status.leads || all_shown);
  if (!all_shown) return;
  status.fresh_us = std::max(status.fresh_us.load(), core.caught_up_us());
  if (status.ready) return;
  show_members(status, core);  // who is ready can say who belongs to it
  status.ready = status.leads || ((had_state || status.fresh_us > 0) && takes_part(core, self));
}

void show_applied(group_status& status, const state_machine& machine) {
  status.applied = machine.applied().value;
  status.collections = machine.totals().collections;
  status.points = machine.totals().points;
}

void show_members(group_status& status, const raft_core& core) {
  if (!core.running() || status.elsewhere) return;
  std::vector<group_member> now;
  for (const auto& m : core.members()) now.push_back({m.id, m.role == raft_role::voter, core.matched(m.id), m.role == raft_role::standby});
  status.set_members(std::move(now), core.members_committed() ? core.members_index() : 0);
}

void give_state(peer_network& peers, kv_store& kv, group_id group, const raft_core& core) {
  const auto descriptor = core.describe_state();
  if (!descriptor) return;
  state_snapshot now{&kv, kv.snapshot(), raft_log_codec::key(group, raft_log_codec::kind::snapshot), {}};
  now.log_value = raft_log_codec::encode(now.log_key, *descriptor);
  if (now.at) peers.take_state(group, std::move(now));
}

result<void> change_members(raft_core& core, const change_member& wanted, raft_core::changed_fn done) {
  switch (wanted.what) {
    case change_member::act::add: return core.add_member(wanted.member, wanted.address, std::move(done));
    case change_member::act::vote: return core.assign_role(wanted.member, raft_role::voter, std::move(done));
    case change_member::act::stand_by: return core.assign_role(wanted.member, raft_role::standby, std::move(done));
    case change_member::act::remove: return core.remove_member(wanted.member, std::move(done));
    case change_member::act::lead: break;
  }
  auto begun = core.transfer(wanted.member);
  if (begun) done(begun);
  return begun;
}

}  // namespace waggle
