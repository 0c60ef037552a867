#include "actors/cluster/tenant_mover.hpp"

#include <algorithm>

#include "actors/runtime/lanes.hpp"
#include "base/log.hpp"
#include "cluster/control/move_protocol.hpp"

namespace waggle {
namespace {
counter_cell& moves_that(metric_registry& metrics, std::string_view ended) {
  return metrics.family(metric_kind::counter, "waggle_moves_total", "Tenant moves that this node finished", {"result"}).counter({ended});
}
}  // namespace

tenant_mover::tenant_mover(parts with)
    : with_(with), completed_(moves_that(with.metrics, "completed")), failed_(moves_that(with.metrics, "failed")),
      cutover_(with.metrics.histogram("waggle_move_cutover_seconds", "Time for which a tenant move paused the tenant's requests",
                                      {.01, .025, .05, .1, .25, .5, 1, 2.5, 10})) {}

// ---- what operators ask for ----------------------------------------------------------------------------------------------

std::optional<group_id> tenant_mover::group_for(const tenant_id& tenant, std::uint64_t node) const {
  const auto& home = groups().home_of(tenant);
  if (node == 0 || home.status->leader == node) return std::nullopt;
  const auto now = with_.places.view();
  const auto cost = [&, has = now.wanted(home.id)](const group_set::group& group) {
    const auto lacks = [&](std::uint64_t id) { return !std::ranges::binary_search(has, id); };
    return std::pair(std::ranges::count_if(now.wanted(group.id), lacks), group.status->points.load());
  };
  const group_set::group* best = nullptr;
  for (const auto& group : groups())
    if (group.id != group_id{} && group.status->leader == node && (!best || cost(group) < cost(*best))) best = &group;
  return best ? std::optional(best->id) : std::nullopt;
}

tenant_mover::reply<void> tenant_mover::begin(tenant_id tenant, group_id to, bool keep_replicas) {
  auto turn = with_.book.take_turn();  // first: the write fails if another move begins after this
  const auto now = with_.places.view();
  const auto last = with_.book.find(tenant).value_or(tenant_move{.tenant = tenant, .home = groups().home_of(tenant).id});
  if (last.home == to) co_return failure(ec::conflict, "Tenant " + to_string(tenant) + " is already in replication group " + std::to_string(to.value));
  auto first = begin_move(now, last, to);
  if (!first) co_return first.error();
  if (keep_replicas) first->move->from_nodes = first->move->to_nodes = first->move->nodes();
  first->records.emplace(first->records.begin(), std::move(turn));
  const auto begun = co_await write(*first);
  if (begun) log_event(log_level::info, "cluster", "a tenant moves", {{"tenant", to_string(tenant)}, {"from_shard", last.home.value}, {"to_shard", to.value}});
  co_return begun;
}

tenant_mover::reply<void> tenant_mover::cancel(tenant_id tenant) {
  auto move = with_.book.find(tenant);
  if (!move || move->now != tenant_move::phase::gathering) co_return failure(ec::conflict, "The move has finished, or is about to, and cannot be cancelled; move the tenant back instead");
  move->why_not = "The move was cancelled";
  const auto aborted = settle_move(with_.places.view(), std::move(*move));
  co_return co_await write(aborted);
}

// ---- records, steps, questions -------------------------------------------------------------------------------------------

tenant_mover::reply<void> tenant_mover::write(const effect::write_records& what) {
  auto records = what.records;
  if (what.move) records.emplace_back(put_move(*what.move));
  const auto written = co_await with_.records.write(std::move(records), false);
  if (!written || !what.move || what.move->now != tenant_move::phase::over) co_return written;
  const auto& move = *what.move;
  const bool moved = move.home == move.to;
  (moved ? completed_ : failed_).add();
  if (moved) cutover_.observe(static_cast<double>(move.cutover_ms) / 1000);
  log_event(moved ? log_level::info : log_level::warn, "cluster", moved ? "a tenant has moved" : "a tenant stays where it was",
            {{"tenant", to_string(move.tenant)}, {"shard", move.home.value}, {"cutover_ms", move.cutover_ms}, {"why", move.why_not}});
  co_return result<void>();
}

tenant_mover::reply<void> tenant_mover::say(const effect::log_residence& step) {
  auto entering = with_.entries.enter_in(*groups().find(step.group), step.entry, false, move_step_ms_max);
  const auto done = co_await std::move(entering);
  co_return done ? result<void>() : done.error();
}

boost::asio::awaitable<std::string> tenant_mover::ask_all(const move_question& asked) {
  const auto question = write_move_question(asked);
  auto& lines = with_.members.lines();
  auto members = with_.members.book().all();
  std::erase_if(members, [](const auto& m) { return m.removed; });
  std::map<std::uint64_t, std::string> objections;
  for (const auto& m : members) objections[m.id] = "does not answer";
  const auto ask_one = [&](const cluster_member& m) -> boost::asio::awaitable<void> {
    auto asking = m.id == lines.self() ? with_.witness.answer(question) : lines.call(m.id, "move", question, move_step_ms_max);
    if (auto said = co_await std::move(asking)) objections[m.id] = std::move(*said);
  };
  co_await for_each_at_once(members, ask_one);
  for (const auto& [id, why_not] : objections)
    if (!why_not.empty()) co_return "Node " + std::to_string(id) + " " + why_not;
  co_return "";
}

}  // namespace waggle
