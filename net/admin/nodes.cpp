// The nodes of the cluster, who leads them and how far each is (contract cluster.md §2). A node that is alone is a cluster of one.
#include <algorithm>
#include <map>

#include "actors/cluster/audit_witness.hpp"
#include "actors/cluster/cluster_roll.hpp"
#include "actors/cluster/group_changes.hpp"
#include "actors/cluster/handover_gate.hpp"
#include "actors/cluster/placer.hpp"
#include "actors/cluster/state_comparison.hpp"
#include "actors/cluster/warm_replicas.hpp"
#include "actors/protocol/groups.hpp"
#include "base/text_out.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/usage_shapes.hpp"
#include "net/rest/node_lines.hpp"

namespace waggle::rest {
namespace {
constexpr std::int64_t handover_us_max = 5'000'000;

std::size_t replicas_on(const node_state& node, std::uint64_t id) {
  if (!node.members) return 1;
  const auto& groups = node.members->groups();
  return static_cast<std::size_t>(std::count_if(groups.begin(), groups.end(), [id](const auto& group) { return find_member(group.status->members(), id); }));
}

void write_node(json_writer& w, const cluster_context& c, const node_line& n) {
  const auto [host, port] = parts_of(n.who.address);
  w.begin_object().member("id", std::to_string(n.who.id)).member("name", n.who.name).member("address", host);
  const bool joined = n.has_joined && !(c.places && c.places->is_joining(n.who.id));
  w.member("grpc_port", port).member("status", !n.alive ? "down" : n.who.draining ? "draining" : joined ? "active" : "joining");
  w.member("role", n.leads ? "leader" : "follower").member("shard_count", replicas_on(c.node, n.who.id)).member("lag_operations", n.lag);
  if (c.members) w.member("voter", n.votes);
  if (!n.who.zone.empty()) w.member("zone", n.who.zone);
  w.key("metadata").begin_object().member("version", n.who.version).key("capabilities").begin_array().end_array().end_object();
  if (c.audit_ends) c.audit_ends->describe(n.who.id, w);
  w.end_object();
}

}  // namespace

answer list_nodes(cluster_context& c) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("nodes").begin_array();
  for (const auto& n : lines_of(c.node)) write_node(w, c, n);
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

answer show_node(cluster_context& c) {
  const auto id = member_named(c.scope.path_value(0));
  if (!id) co_return id.error();
  for (const auto& n : lines_of(c.node)) {
    if (n.who.id != *id) continue;
    std::string out;
    json_writer w(out);
    write_node(w, c, n);
    co_return json_response(std::move(out));
  }
  co_return failure(ec::node_not_found);
}

answer remove_node(cluster_context& c) {
  const auto id = member_named(c.scope.path_value(0));
  if (!id) co_return id.error();
  if (!c.members) co_return alone();
  const bool force = c.http().parameter("force") == "true";
  if (!force && c.places->has_last_replica(*id))
    co_return failure(ec::conflict, "Node " + std::to_string(*id) + " has the last up-to-date replica of a replication group; drain it first, or pass force=true to remove it anyway");
  if (*id == c.members->lines().self()) co_return failure(ec::conflict, "Node " + std::to_string(*id) + " is the leader; transfer leadership with `wagglectl failover` first");
  // Its groups let it go while everybody still listens to it.
  const auto idle = co_await c.members->drain(*id, true);
  if (idle && !*idle) {  // a drain would wait for warm successors longer than this request may take
    constexpr int yield_ms_max = 2000;
    auto yielding = c.members->lines().call(*id, "yield", std::string(), yield_ms_max);
    co_await std::move(yielding);
  }
  if (const auto out = co_await c.places->take_out(*id); !out && !force) co_return out.error();
  if (const auto removed = co_await c.members->remove(*id); !removed) co_return removed.error();
  std::string out;
  json_writer(out).begin_object().member("success", true).member("message", "Node " + std::to_string(*id) + " was removed").end_object();
  co_return json_response(std::move(out));
}

namespace {
/// It can go when it leads nothing, and has nothing that another node could have instead.
answer drain(cluster_context& c, bool on) {
  const auto id = member_named(c.scope.path_value(0));
  if (!id) co_return id.error();
  if (!c.members) co_return alone();
  const auto idle = co_await c.members->drain(*id, on);
  if (!idle) co_return idle.error();
  const auto left = on ? c.places->to_leave(*id) : std::vector<group_id>();
  tenant_roll::sums in_them;
  if (!left.empty())
    if (const auto counted = co_await c.all_tenants->sums_in(left)) in_them = *counted;
  std::string out;
  json_writer(out).begin_object().member("job_id", "drain-" + std::to_string(*id))
      .member("status", !on ? "cancelled" : *idle && left.empty() ? "removable" : "running").member("tenants_to_move", in_them.tenants)
      .member("shards_to_move", left.size()).end_object();
  co_return json_response(std::move(out));
}
}  // namespace

answer drain_node(cluster_context& c) { return drain(c, true); }
answer undrain_node(cluster_context& c) { return drain(c, false); }

/// It does so itself, because its key never leaves it.
answer add_node(cluster_context&) {
  co_return failure(ec::conflict, "Nodes cannot be added through this route; start the new node with cluster.peers and a join token from POST /cluster/tokens");
}

answer create_join_token(cluster_context& c) {
  if (!c.members) co_return alone();
  auto body = co_await read_body(c, true);
  if (!body) co_return body.error();
  constexpr std::uint64_t lifetime_s = 3600, lifetime_s_max = 7 * 86400;
  std::uint64_t seconds = lifetime_s;
  const auto asked = body->root()["ttl_seconds"];
  if (!asked.missing() && (!asked.get_uint64(seconds) || seconds == 0 || seconds > lifetime_s_max))
    co_return failure::validation("ttl_seconds", "must be 1 to " + std::to_string(lifetime_s_max));
  auto token = co_await c.members->make_token(static_cast<std::int64_t>(seconds));
  if (!token) co_return token.error();
  std::string out;
  json_writer(out).begin_object().member("token", *token)
      .member("expires_at", format_rfc3339(system_clock().unix_ms() + 1000 * static_cast<std::int64_t>(seconds))).end_object();
  co_return json_response(std::move(out));
}

answer cluster_leader(cluster_context& c) {
  std::string out;
  json_writer w(out);
  w.begin_object();
  if (c.members) {
    const auto& status = c.members->status();
    const auto known = c.members->book().find(status.leader);
    w.member("leader_id", std::to_string(status.leader)).member("leader_address", known ? known->member.address : "");
    w.member("term", status.term.load()).member("commit_index", status.committed.load());
  } else {
    w.member("leader_id", "1").member("leader_address", "");
  }
  w.end_object();
  co_return json_response(std::move(out));
}

answer cluster_role(cluster_context& c) {
  const auto id = c.members ? c.members->lines().self() : 1;
  std::string out;
  json_writer(out).begin_object().member("node_id", std::to_string(id)).member("name", c.node.node_id).member("role", role_of(c.node)).end_object();
  co_return json_response(std::move(out));
}

namespace {
void write_comparison(json_writer& w, const std::optional<comparison>& last, std::uint64_t node) {
  write_text_or_null(w, "compared_at", last ? format_rfc3339(last->at_ms) : "");
  w.member("differs", last && std::binary_search(last->differ.begin(), last->differ.end(), node));
}
}  // namespace

/// A shard here is a replication group. Without `tenant_id` all of them, else the one that the tenant is at home in.
answer shard_distribution(cluster_context& c) {
  const auto text = c.http().parameter("tenant_id");
  std::optional<tenant_id> tenant;
  if (text) {
    const auto id = read_tenant_id(*text);
    if (!id) co_return id.error();
    tenant = *id;
  }
  static const group_set one(1, true);
  const auto& groups = c.members ? c.members->groups() : one;
  std::map<std::uint64_t, std::size_t> by_node;
  std::string out;
  json_writer w(out);
  w.begin_object().key("shard_to_node").begin_array();
  for (const auto& group : groups) {
    if (tenant && groups.home_of(*tenant).id != group.id) continue;
    auto replicas = group.status->members();
    if (!c.members) replicas = {{1, true, 0}};
    const auto leader = c.members ? group.status->leader.load() : 1;
    const auto compared = c.states ? c.states->book().find(group.id) : std::nullopt;
    for (const auto& replica : replicas) {
      ++by_node[replica.id];
      w.begin_object().member("shard_id", std::to_string(group.id.value)).member("node_id", std::to_string(replica.id));
      write_tenant_id(w, tenant);
      w.key("collection").null().member("role", replica.id == leader ? "leader" : "follower").member("epoch", group.status->term.load());
      write_comparison(w, compared, replica.id);
      w.end_object();
    }
  }
  w.end_array().key("node_shard_counts").begin_array();
  for (const auto& [id, count] : by_node) w.begin_object().member("node_id", std::to_string(id)).member("shard_count", count).end_object();
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

namespace {
/// A failover waits only so long for a warm successor, because its client waits too.
wait_time failover_warming_limit(const cluster_context& c) { return std::chrono::milliseconds(std::clamp(c.scope.deadline_ms() / 8, 1, 2000)); }

boost::asio::awaitable<result<void>> wait_for_leader(const group_status& status, std::uint64_t id, std::int64_t limit_us = handover_us_max) {
  auto waiting = status.role_changed.wait([&status, id] { return status.leader == id; }, wait_time(limit_us));
  const bool leads = co_await std::move(waiting);
  if (!leads) co_return failure(ec::not_ready, "Node " + std::to_string(id) + " did not take over leadership in time; retry");
  co_return result<void>();
}

http_response promoted(std::uint64_t id, std::uint64_t committed, std::uint64_t lag) {
  std::string out;
  json_writer(out).begin_object().member("promoted_replica_id", std::to_string(id)).member("master_offset_at_promotion", committed)
      .member("replica_offset_at_promotion", committed - std::min(committed, lag)).member("residual_lag_operations", 0)
      .end_object();
  return json_response(std::move(out));
}

/// Another replica of the tenant's shard leads it, and goes on doing so.
answer lead_tenant(cluster_context& c, std::string text, std::uint64_t id) {
  const auto tenant = read_tenant_id(text);
  if (!tenant) co_return tenant.error();
  const auto& home = c.members->groups().home_of(*tenant);
  const auto replicas = home.status->members();
  const auto* to = find_member(replicas, id);
  if (!to || !to->votes) co_return failure(ec::conflict, "Node " + std::to_string(id) + " has no voting replica of the tenant's replication group; move the tenant there with `wagglectl move`");
  if (const auto asked = co_await c.places->move(home.id, id, 0); !asked) co_return asked.error();
  const std::uint64_t committed = home.status->committed;
  constexpr int waivers_max = 5;  // one may be lost, or reach a leader that is replaced
  const std::int64_t warming_us = failover_warming_limit(c).count();
  auto leads = co_await wait_for_leader(*home.status, id, warming_us);
  for (int sent = 0; !leads && sent < waivers_max; ++sent) {
    auto waiving = c.members->warm().waive_wait(home.id, id);
    co_await std::move(waiving);
    leads = co_await wait_for_leader(*home.status, id, handover_us_max / waivers_max);
  }
  if (!leads) co_return leads.error();
  co_return promoted(id, committed, 0);
}
}  // namespace

/// Answered when the other node leads.
answer cluster_failover(cluster_context& c) {
  if (!c.members) co_return alone();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto named = body->root()["replica_id"];
  if (!named.is_string()) co_return failure::validation("replica_id", "is required");
  const auto id = member_named(std::string(named.as_string()));
  if (!id) co_return id.error();
  auto& members = *c.members;
  if (const auto text = body->root()["tenant_id"]; text.is_string()) co_return co_await lead_tenant(c, std::string(text.as_string()), *id);
  const auto& status = members.status();
  const auto list = lines_of(c.node);
  const auto to = std::find_if(list.begin(), list.end(), [&](const auto& n) { return n.who.id == *id; });
  if (to == list.end()) co_return failure(ec::node_not_found);
  const auto committed = status.committed.load();
  if (const auto free = co_await c.places->forget_leader_of_control(); !free) co_return free.error();
  if (to->has_joined && !to->votes) {  // the controller makes it a voter, and then the leader
    if (const auto asked = co_await c.places->move(group_id{}, *id, 0); !asked) co_return asked.error();
    if (const auto leads = co_await wait_for_leader(status, *id); !leads) co_return leads.error();
  } else if (!to->leads) {
    auto warming = members.warm().await_warm(group_id{}, *id, failover_warming_limit(c));
    co_await std::move(warming);
    auto finishing = members.handovers().begin_within(group_id{}, failover_warming_limit(c));
    co_await std::move(finishing);
    // A drain may have handed over meanwhile.
    if (const auto asked = co_await members.hand_over(*id, members.groups().control()); !asked && status.leader != *id) co_return asked.error();
    if (const auto leads = co_await wait_for_leader(status, *id); !leads) co_return leads.error();
  }
  co_return promoted(*id, committed, to->lag);
}

}  // namespace waggle::rest
