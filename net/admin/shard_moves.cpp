// Where replicas shall be, and how far they are on their way (contract cluster.md §2). Answered where group 0 is led. A tenant moves by
// itself where it can, or else with the shard that it is at home in.
#include <algorithm>

#include "actors/client/tenant_roll.hpp"
#include "actors/cluster/placer.hpp"
#include "actors/cluster/state_comparison.hpp"
#include "actors/cluster/tenant_balancer.hpp"
#include "base/text_out.hpp"
#include "config/settings.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/usage_shapes.hpp"
#include "net/rest/node_lines.hpp"

namespace waggle::rest {
namespace {
constexpr std::string_view job_prefix = "shard-", copies_prefix = "resync-", tenant_prefix = "tenant-";

std::string job_of(group_id group) { return std::string(job_prefix) + std::to_string(group.value); }

std::string job_of(const tenant_id& tenant) { return std::string(tenant_prefix) + to_string(tenant); }

/// None: the path names no tenant that has moved.
std::optional<tenant_move> tenant_move_of_job(cluster_context& c) {
  const std::string job = c.scope.path_value(0);
  tenant_id tenant;
  const bool named = c.mover && job.starts_with(tenant_prefix) && parse_uuid(job.substr(tenant_prefix.size()), tenant.bytes);
  return named ? c.mover->book().find(tenant) : std::nullopt;
}

result<const group_set::group*> group_of_job(cluster_context& c) {
  const auto& text = c.scope.path_value(0);
  if (!c.places) return alone();
  for (const auto& group : c.members->groups())
    if (text == job_of(group.id)) return &group;
  return failure(ec::job_not_found);
}

std::string_view name_of(rebalancing::state state) {
  constexpr std::string_view names[] = {"running", "paused", "completed"};
  return names[static_cast<std::size_t>(state)];
}

/// Null: nobody.
void write_node_id(json_writer& w, std::string_view name, std::uint64_t id) {
  write_text_or_null(w, name, id == 0 ? "" : std::to_string(id));
}

/// The first of `some` that `others` lack.
std::uint64_t only_in(const node_numbers& some, const node_numbers& others) {
  const auto it = std::find_if(some.begin(), some.end(), [&](auto id) { return !std::binary_search(others.begin(), others.end(), id); });
  return it == some.end() ? 0 : *it;
}

void write_move(json_writer& w, const shard_move& move) {
  const auto& placed = move.placed;
  const auto to = only_in(placed.nodes, placed.before);
  w.begin_object().member("id", job_of(move.group)).member("shard_id", std::to_string(move.group.value)).key("tenant_id").null();
  write_node_id(w, "from", only_in(placed.before, placed.nodes));
  write_node_id(w, "to", to != 0 ? to : placed.leader);
  write_node_id(w, "leader", placed.leader);
  w.member("state", move.running ? "running" : "completed");
  w.member("operations_done", move.entries_done).member("operations_total", move.entries_total);
  w.member("started_at", format_rfc3339(placed.since_ms)).end_object();
}

void write_move(json_writer& w, const tenant_move& move) {
  const bool over = move.now == tenant_move::phase::over;
  w.begin_object().member("id", job_of(move.tenant)).member("shard_id", std::to_string(move.to.value)).member("tenant_id", to_string(move.tenant));
  write_node_id(w, "from", move.from_node);
  write_node_id(w, "to", move.to_node);
  write_node_id(w, "leader", move.to_node);
  w.member("state", !over ? "running" : move.home == move.to ? "completed" : "failed").member("started_at", format_rfc3339(move.since_ms));
  if (over && move.crossed_ms > 0) w.member("cutover_ms", move.cutover_ms);
  if (!move.why_not.empty()) w.member("reason", move.why_not);
  w.end_object();
}

template <class Move>
http_response move_answer(const Move& move) {
  std::string out;
  json_writer w(out);
  write_move(w, move);
  return json_response(std::move(out));
}

http_response begun_answer(const std::string& job, group_id shard) {
  std::string out;
  json_writer(out).begin_object().member("job_id", job).member("state", "running").member("shard_id", std::to_string(shard.value)).end_object();
  return json_response(std::move(out), 202);
}

http_response balance_answer(const rebalancing& balance, const tenant_balancer::progress& tenants, std::string_view message, const std::vector<replica_move>* plan) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("job_id", "rebalance").member("status", name_of(balance.now)).member("shards_to_move", balance.to_move);
  w.member("shards_moved", balance.moved).key("last_checkpoint_node").null().member("success", true).member("message", message);
  w.member("tenants_to_move", tenants.to_move).member("tenants_moved", tenants.moved).member("tenants_failed", tenants.failed);
  if (!tenants.reason.empty()) w.member("reason", tenants.reason);
  if (plan) {
    w.key("moves").begin_array();
    for (const auto& move : *plan) {
      w.begin_object().member("shard_id", std::to_string(move.group.value));
      write_node_id(w, "from", move.from);
      write_node_id(w, "to", move.to);
      w.end_object();
    }
    w.end_array();
  }
  w.end_object();
  return json_response(std::move(out));
}
}  // namespace

answer add_groups(cluster_context& c) {
  if (!c.places) co_return alone();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  std::uint64_t total = 0;
  if (!body->root()["total"].get_uint64(total) || total == 0 || total > replication_groups_max)
    co_return failure::validation("total", "must be a JSON integer from 1 to " + std::to_string(replication_groups_max));
  if (c.node_config.tenancy.isolation == "storage") co_return failure(ec::conflict, "hub.tenant_isolation: storage allows only one replication group");
  const auto added = co_await c.places->add_groups(static_cast<std::uint32_t>(total));
  if (!added) co_return added.error();
  std::string out;
  json_writer(out).begin_object().member("total", total).end_object();
  co_return json_response(std::move(out));
}

answer rebalance(cluster_context& c) {
  if (!c.places) co_return alone();
  auto body = co_await read_body(c, true);
  if (!body) co_return body.error();
  decoder d(body->root());
  const bool dry_run = d.boolean({"dry_run"}, false), pause = d.boolean({"pause"}, false), resume = d.boolean({"resume"}, false);
  d.boolean({"force"}, false);
  if (pause + resume + dry_run > 1) d.refuse("pause", "send only one of pause, resume and dry_run");
  if (d.failed()) co_return d.fault();
  auto& places = *c.places;
  if (dry_run) {
    const auto plan = places.plan(true);
    const auto now = places.balance().value_or(rebalancing{});
    const auto moves = co_await c.balancer->plan();
    if (!moves) co_return moves.error();
    auto tenants = c.balancer->progress_of(now);
    tenants.to_move = moves->size();
    co_return balance_answer({now.now, static_cast<std::uint32_t>(plan.size()), now.moved, now.since_ms}, tenants, "Nothing was changed", &plan);
  }
  result<rebalancing> done = failure(ec::conflict);
  if (pause || resume)
    done = co_await places.pause(pause);
  else
    done = co_await places.rebalance();
  if (!done) co_return done.error();
  co_return balance_answer(*done, c.balancer->progress_of(*done), pause ? "The rebalance is paused: running moves finish, and no new ones start" : "Replicas are being distributed evenly", nullptr);
}

answer rebalance_status(cluster_context& c) {
  const auto balance = c.places ? c.places->balance() : std::nullopt;
  if (balance) co_return balance_answer(*balance, c.balancer->progress_of(*balance), "", nullptr);
  std::string out;
  json_writer(out).begin_object().member("status", "idle").end_object();
  co_return json_response(std::move(out));
}

answer list_migrations(cluster_context& c) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("migrations").begin_array();
  if (c.places)
    for (const auto& move : c.places->moves()) write_move(w, move);
  if (c.mover)
    for (const auto& move : c.mover->book().all()) write_move(w, move);
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

namespace {
/// How many copies a node has under way which an operator has ordered.
answer show_copies(cluster_context& c, std::string node) {
  const auto id = member_named(node);
  if (!id || !c.states) co_return failure(ec::job_not_found);
  auto left = co_await c.states->copying(*id);
  if (!left && left.error().code == ec::node_not_found) co_return failure(ec::job_not_found);
  // Shard 0 is exchanged while the node starts again.
  if (!left && left.error().code == ec::not_ready) left = 1;
  if (!left) co_return left.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("id", std::string(copies_prefix) + node).key("shard_id").null().key("tenant_id").null().key("from").null();
  w.member("to", node).key("leader").null().member("state", *left > 0 ? "running" : "completed");
  w.member("shards_left", *left).end_object();
  co_return json_response(std::move(out));
}
}  // namespace

answer resync_replica(cluster_context& c) {
  const auto name = c.scope.path_value(0);
  const auto id = member_named(name);
  if (!id) co_return id.error();
  if (!c.states) co_return alone();
  auto body = co_await read_body(c, true);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto shard = d.optional_text({"shard_id"});
  if (d.failed()) co_return d.fault();
  std::optional<group_id> group;
  for (const auto& one : c.members->groups())
    if (shard && *shard == std::to_string(one.id.value)) group = one.id;
  if (shard && !group) co_return failure::validation("shard_id", "is not a replication group of this cluster");
  const std::uint64_t offset = c.members->status().committed;
  const auto begun = co_await c.states->copy_anew(*id, group);
  if (!begun) co_return begun.error();
  if (*begun == 0) co_return failure(ec::conflict, "Node " + std::to_string(*id) + " has no such replica, or no other node can send it a snapshot");
  std::string out;
  json_writer(out).begin_object().member("replica_id", std::to_string(*id)).member("snapshot_offset", offset).member("full_snapshot", true)
      .member("job_id", std::string(copies_prefix) + std::to_string(*id)).member("shards", *begun).end_object();
  co_return json_response(std::move(out), 202);
}

answer show_migration(cluster_context& c) {
  if (const auto& job = c.scope.path_value(0); job.starts_with(copies_prefix)) co_return co_await show_copies(c, job.substr(copies_prefix.size()));
  if (const auto move = tenant_move_of_job(c)) co_return move_answer(*move);
  const auto group = group_of_job(c);
  if (!group) co_return group.error();
  for (const auto& move : c.places->moves())
    if (move.group == (*group)->id) co_return move_answer(move);
  co_return failure(ec::job_not_found);
}

answer cancel_migration(cluster_context& c) {
  const auto alone = tenant_move_of_job(c);
  const auto group = group_of_job(c);
  if (!alone && !group) co_return group.error();
  result<void> done;
  if (alone)
    done = co_await c.mover->cancel(alone->tenant);
  else
    done = co_await c.places->cancel((*group)->id);
  if (!done) co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("success", true).member("message", alone ? "The tenant's move was cancelled" : "The replication group's move was cancelled").end_object();
  co_return json_response(std::move(out));
}

answer move_tenant(cluster_context& c) {
  const auto tenant = read_tenant_id(c.scope.path_value(0));
  if (!tenant) co_return tenant.error();
  if (!c.places) co_return alone();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto to = member_named(d.text({"to"}));
  const auto replica = d.optional_text({"replica"});
  const bool with_shard = d.boolean({"with_shard"}, false) || replica;
  if (d.failed()) co_return d.fault();
  if (!to) co_return to.error();
  const auto from = replica ? member_named(*replica) : result<std::uint64_t>(0);
  if (!from) co_return from.error();
  if (!with_shard) {
    const auto account = co_await c.roll.account(*tenant);
    if (!account || !*account) co_return account ? failure(ec::tenant_not_found) : account.error();
  }
  if (const auto group = with_shard ? std::nullopt : c.mover->group_for(*tenant, *to)) {
    if (const auto begun = co_await c.mover->begin(*tenant, *group); !begun) co_return begun.error();
    co_return begun_answer(job_of(*tenant), *group);
  }
  const auto home = c.members->groups().home_of(*tenant).id;
  if (const auto begun = co_await c.places->move(home, *to, *from); !begun) co_return begun.error();
  co_return begun_answer(job_of(home), home);
}

}  // namespace waggle::rest
