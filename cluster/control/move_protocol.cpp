#include "cluster/control/move_protocol.hpp"

#include <utility>

#include "storage/apply/home_group.hpp"

namespace waggle {
namespace {
/// Empty if every node is available.
std::string unavailable_node(const cluster_view& now) {
  for (const auto& m : now.control().members) {
    const auto name = "Node " + std::to_string(m.id);
    if (!m.has_joined()) return name + " is joining";
    if (!now.node(m.id).reachable) return name + " does not answer";
    if (now.node(m.id).draining) return name + " is draining";
  }
  return "";
}

void place_group(const cluster_view& now, group_id group, const node_numbers& nodes, effect::write_records& into) {
  auto before = now.wanted(group);
  if (group == group_id{} || before == nodes) return;
  const auto [placed, version] = now.group(group).placement.value_or(placement_book::entry{});
  into.records.emplace_back(put_placement(group, {nodes, std::move(before), placed.leader, now.unix_ms}, version));
}

effect::log_residence residence_step(group_id group, const tenant_move& move, residence::stage stage) {
  const residence step{move.of_steps() + (move.now == tenant_move::phase::over), stage};
  const put_record_op put{std::string(residence_space), to_string(move.tenant), encode_residence(step), std::nullopt};
  log_entry entry;
  entry.parts.push_back({shard_id{}, {put}});
  return {group, std::move(entry)};
}
}  // namespace

result<effect::write_records> begin_move(const cluster_view& now, const tenant_move& last, group_id to) {
  if (now.move)
    return failure(ec::conflict,
                   "Another tenant is being moved, and tenants move one at a time; retry when it has finished");
  if (const auto why = unavailable_node(now); !why.empty())
    return failure(ec::conflict, why + ". A tenant can change its replication group only while all nodes are up");
  if (!now.settled(last.home) || !now.settled(to))
    return failure(
        ec::conflict,
        "Replicas of the tenant's current or new replication group are moving; retry when they have finished");
  tenant_move move{.tenant = last.tenant, .number = last.number + 1, .since_ms = now.unix_ms, .version = last.version};
  move.from = move.home = last.home;
  move.to = to;
  move.from_node = now.group(move.from).leader;
  move.to_node = now.group(to).leader;
  move.from_nodes = now.wanted(move.from);
  move.to_nodes = now.wanted(to);
  effect::write_records write{.move = move};
  for (const auto group : {move.from, to}) place_group(now, group, move.nodes(), write);
  return write;
}

effect::write_records settle_move(const cluster_view& now, tenant_move move) {
  move.now = tenant_move::phase::settling;
  effect::write_records write{.move = move};
  place_group(now, move.from, move.from_nodes, write);
  place_group(now, move.to, move.to_nodes, write);
  return write;
}

control_effects move_protocol::start_phase(const cluster_view& now) {
  using enum tenant_move::phase;
  if (!now.control().leads || !now.move) return {};
  move_ = *now.move;
  if (move_.now == crossing) return ask_all(awaiting::all_quiet, move_question::kind::quiet);
  if (move_.now == decided) return log_step(awaiting::admit, move_.home, residence::stage::here);
  if (move_.now == settling)
    return log_step(awaiting::forget, move_.home == move_.to ? move_.from : move_.to, residence::stage::gone);
  move_.why_not = unavailable_node(now);
  if (!move_.why_not.empty()) return {settle_move(now, move_)};
  if (!now.settled(move_.from) || !now.settled(move_.to)) return {};
  prepare_rounds_ = 0;
  return log_step(awaiting::expect, move_.to, residence::stage::expected);
}

control_effects move_protocol::step(const std::string& error, const cluster_view& now) {
  using enum awaiting;
  using kind = move_question::kind;
  constexpr int prepare_rounds_max = 5;
  const bool ok = error.empty();
  control_effects retry;
  switch (std::exchange(awaiting_, record)) {
    case record: return ok ? start_phase(now) : retry;
    case expect: return ok ? ask_all(all_prepared, kind::prepared) : retry;
    case all_prepared:
      // From the record again, which shows whether the move was cancelled or a node has gone.
      if (error.ends_with(move_awaits_warm_replica)) return retry;
      // No request waits yet, so a node may take its time to apply what it has copied.
      if (!ok && ++prepare_rounds_ < prepare_rounds_max) return ask_all(all_prepared, kind::prepared);
      move_.why_not = error;
      if (!ok) return {settle_move(now, move_)};
      move_.crossed_ms = now.unix_ms;
      return enter(tenant_move::phase::crossing);
    case all_quiet: return ok ? log_step(release, move_.from, residence::stage::released) : decide(error);
    case release:
      return ok ? ask_all(all_released, kind::released)
                : decide("The tenant's replication group does not accept writes");
    case all_released: return decide(error);
    case admit:
      move_.cutover_ms = std::max<std::int64_t>(0, now.unix_ms - move_.crossed_ms);
      return ok ? control_effects{settle_move(now, move_)} : retry;
    case forget: return ok ? enter(tenant_move::phase::over) : retry;
  }
  return {};
}

control_effects move_protocol::log_step(awaiting next, group_id group, residence::stage stage) {
  awaiting_ = next;
  return {residence_step(group, move_, stage)};
}

control_effects move_protocol::ask_all(awaiting next, move_question::kind what) {
  awaiting_ = next;
  return {move_question{what, move_.tenant, move_.number}};
}

control_effects move_protocol::decide(std::string objection) {
  move_.home = objection.empty() ? move_.to : move_.from;
  move_.why_not = std::move(objection);
  return enter(tenant_move::phase::decided);
}

control_effects move_protocol::enter(tenant_move::phase next) {
  move_.now = next;
  return {effect::write_records{.move = move_}};
}

control_effects residence_repair::step(const std::string& error, const cluster_view& now) {
  if (in_flight_ && error.empty()) steps_.pop_front();
  if (!now.control().leads) {
    planned_ = false;
    steps_.clear();
  } else if (!now.move && !std::exchange(planned_, true)) {
    for (const auto& move : now.all_moves()) {
      if (move.now != tenant_move::phase::over) continue;
      for (const auto group : {move.from, move.to, home_group(move.tenant, now.hashed)})
        if (group != move.home) steps_.push_back(residence_step(group, move, residence::stage::gone));
      steps_.push_back(residence_step(move.home, move, residence::stage::here));  // last, so it never has two homes
    }
  }
  in_flight_ = error.empty() && !steps_.empty();
  return in_flight_ ? control_effects{steps_.front()} : control_effects{};
}

}  // namespace waggle
