#include "actors/cluster/tenant_mover.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/runtime/lanes.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
using phase = tenant_move::phase;
using stage = residence::stage;
using kind = move_question::kind;

constexpr std::uint32_t known_since = 8;  // peer_wire::speaks
constexpr std::chrono::milliseconds look_every{200};
constexpr int step_ms_max = 2000;

counter_cell& moves_that(metric_registry& metrics, std::string_view ended) {
  return metrics.family(metric_kind::counter, "waggle_moves_total", "Moves of single tenants that this node has ended", {"result"}).counter({ended});
}
std::string node_name(std::uint64_t id) { return "Node " + std::to_string(id); }
}  // namespace

tenant_mover::tenant_mover(parts with)
    : with_(with), completed_(moves_that(with.metrics, "completed")), failed_(moves_that(with.metrics, "failed")),
      cutover_(with.metrics.histogram("waggle_move_cutover_seconds", "For how long the requests of a tenant that moved have waited",
                                      {.01, .025, .05, .1, .25, .5, 1, 2.5, 10})) {}

void tenant_mover::start() { boost::asio::co_spawn(with_.rt.context(0), run(), boost::asio::detached); }

// ---- what operators ask for ----------------------------------------------------------------------------------------------

std::optional<group_id> tenant_mover::group_for(const tenant_id& tenant, std::uint64_t node) const {
  const auto& home = groups().home_of(tenant);
  if (node == 0 || home.status->leader == node || with_.members.who_lacks(known_since) != 0) return std::nullopt;
  const auto cost = [&, has = with_.places.wanted(home)](const group_set::group& group) {
    const auto lacks = [&](std::uint64_t id) { return !std::ranges::binary_search(has, id); };
    return std::pair(std::ranges::count_if(with_.places.wanted(group), lacks), group.status->points.load());
  };
  const group_set::group* best = nullptr;
  for (const auto& group : groups())
    if (group.id != group_id{} && group.status->leader == node && (!best || cost(group) < cost(*best))) best = &group;
  return best ? std::optional(best->id) : std::nullopt;
}

std::string tenant_mover::missing_node() const {
  for (const auto& m : with_.members.status().members()) {
    if (!m.votes) return node_name(m.id) + " is joining";
    if (!with_.members.lines().reaches(m.id)) return node_name(m.id) + " does not answer";
    if (with_.members.draining(m.id)) return node_name(m.id) + " drains";
  }
  return "";
}

tenant_mover::reply<void> tenant_mover::begin(tenant_id tenant, group_id to) {
  std::vector<operation> changes{with_.book.take_turn()};
  if (with_.book.under_way()) co_return failure(ec::conflict, "A tenant is being moved; one moves at a time");
  if (const auto missing = missing_node(); !missing.empty())
    co_return failure(ec::conflict, missing + ", and a tenant moves by itself only with all nodes. Its whole shard can be moved");
  const auto &old_home = groups().home_of(tenant), &new_home = *groups().find(to);
  if (!with_.places.settled(old_home) || !with_.places.settled(new_home)) co_return failure(ec::conflict, "Replicas of its shard, or of the new one, are moving");
  const auto last = with_.book.find(tenant).value_or(tenant_move{});
  tenant_move move;
  move.tenant = tenant;
  move.number = last.number + 1;
  move.version = last.version;
  move.from = move.home = old_home.id;
  move.to = to;
  move.from_node = old_home.status->leader;
  move.to_node = new_home.status->leader;
  move.from_nodes = with_.places.wanted(old_home);
  move.to_nodes = with_.places.wanted(new_home);
  move.since_ms = with_.time.unix_ms();
  place(move.from, move.nodes(), changes);
  place(move.to, move.nodes(), changes);
  const auto begun = co_await write(move, std::move(changes));
  if (begun) log_event(log_level::info, "cluster", "a tenant moves", {{"tenant", to_string(tenant)}, {"from_shard", move.from.value}, {"to_shard", to.value}});
  co_return begun;
}

tenant_mover::reply<void> tenant_mover::cancel(tenant_id tenant) {
  auto move = with_.book.find(tenant);
  if (!move || move->now != phase::gathering) co_return failure(ec::conflict, "It is done, or about to be: move it back instead");
  move->why_not = "It was cancelled";
  co_return co_await settle(std::move(*move));
}

// ---- the phases ----------------------------------------------------------------------------------------------------------

boost::asio::awaitable<void> tenant_mover::run() {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  for (bool said_again = false; !stopping_;) {
    const bool leads = with_.members.status().leads;
    auto move = leads ? with_.book.under_way() : std::nullopt;
    if (leads && !move && !said_again) boost::asio::co_spawn(timer.get_executor(), say_all_again(), boost::asio::detached);
    said_again = leads && (said_again || !move);
    if (move)
      if (const auto advanced = co_await advance(std::move(*move))) continue;
    timer.expires_after(look_every);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

tenant_mover::reply<void> tenant_mover::advance(tenant_move move) {
  if (move.now == phase::gathering) co_return co_await gather(std::move(move));
  if (move.now == phase::crossing) co_return co_await cross(std::move(move));
  if (move.now == phase::settling) co_return co_await end(std::move(move));
  if (const auto taken = co_await say(move.home, move, stage::here); !taken) co_return taken;
  move.cutover_ms = std::max<std::int64_t>(0, with_.time.unix_ms() - move.crossed_ms);
  co_return co_await settle(std::move(move));
}

tenant_mover::reply<void> tenant_mover::gather(tenant_move move) {
  constexpr int rounds_max = 5;
  const bool gathered = with_.places.settled(*groups().find(move.from)) && with_.places.settled(*groups().find(move.to));
  move.why_not = missing_node();
  if (move.why_not.empty() && !gathered) co_return failure(ec::not_ready);
  if (move.why_not.empty()) {
    if (const auto expects = co_await say(move.to, move, stage::expected); !expects) co_return expects;
    // Nobody waits yet: a node may take its time to apply what it has copied.
    for (int round = 0; round == 0 || (round < rounds_max && !move.why_not.empty()); ++round) move.why_not = co_await ask_all(move, kind::prepared);
  }
  if (!move.why_not.empty()) co_return co_await settle(std::move(move));
  move.now = phase::crossing;
  move.crossed_ms = with_.time.unix_ms();
  co_return co_await write(move);
}

tenant_mover::reply<void> tenant_mover::cross(tenant_move move) {
  move.why_not = co_await ask_all(move, kind::quiet);
  if (move.why_not.empty())
    if (const auto released = co_await say(move.from, move, stage::released); !released) move.why_not = "Its shard takes no writes";
  if (move.why_not.empty()) move.why_not = co_await ask_all(move, kind::released);
  move.home = move.why_not.empty() ? move.to : move.from;
  move.now = phase::decided;
  co_return co_await write(move);
}

tenant_mover::reply<void> tenant_mover::settle(tenant_move move) {
  move.now = phase::settling;
  std::vector<operation> changes;
  place(move.from, move.from_nodes, changes);
  place(move.to, move.to_nodes, changes);
  co_return co_await write(move, std::move(changes));
}

tenant_mover::reply<void> tenant_mover::end(tenant_move move) {
  const bool moved = move.home == move.to;
  if (const auto told = co_await say(moved ? move.from : move.to, move, stage::gone); !told) co_return told;
  move.now = phase::over;
  if (const auto written = co_await write(move); !written) co_return written;
  (moved ? completed_ : failed_).add();
  if (moved) cutover_.observe(static_cast<double>(move.cutover_ms) / 1000);
  log_event(moved ? log_level::info : log_level::warn, "cluster", moved ? "a tenant has moved" : "a tenant stays where it was",
            {{"tenant", to_string(move.tenant)}, {"shard", move.home.value}, {"cutover_ms", move.cutover_ms}, {"why", move.why_not}});
  co_return result<void>();
}

/// After `wagglectl recover` a group may have begun anew, or stand before or behind what group 0 has on record. Elsewhere this changes nothing.
boost::asio::awaitable<void> tenant_mover::say_all_again() {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  for (const auto& move : with_.book.all()) {
    std::vector concerned{move.from, move.to, home_group(move.tenant, groups().size())};
    std::erase(concerned, move.home);
    concerned.push_back(move.home);  // last: never are there two
    for (const auto group : concerned)
      while (move.now == phase::over && with_.members.status().leads && !stopping_) {
        if (const auto said = co_await say(group, move, group == move.home ? stage::here : stage::gone)) break;
        timer.expires_after(look_every);
        co_await timer.async_wait(boost::asio::use_awaitable);
      }
  }
}

// ---- records, steps, questions -------------------------------------------------------------------------------------------

tenant_mover::reply<void> tenant_mover::write(const tenant_move& move, std::vector<operation> with) {
  with.push_back(put_move(move));
  co_return co_await with_.records.write(std::move(with), false);
}

void tenant_mover::place(group_id group, const node_numbers& nodes, std::vector<operation>& changes) const {
  auto before = with_.places.wanted(*groups().find(group));
  if (group == group_id{} || before == nodes) return;
  const auto known = with_.placements.find(group).value_or(placement_book::entry{});
  changes.push_back(put_placement(group, {nodes, std::move(before), known.placed.leader, with_.time.unix_ms()}, known.version));
}

tenant_mover::reply<void> tenant_mover::say(group_id group, const tenant_move& move, residence::stage step) {
  log_entry entry;
  entry.parts.push_back({shard_id{}, {put_record_op{std::string(residence_space), to_string(move.tenant), encode_residence({move.of_steps() + (move.now == phase::over), step}), std::nullopt}}});
  const auto done = co_await with_.entries.enter_in(*groups().find(group), std::move(entry), false, step_ms_max);
  co_return done ? result<void>() : done.error();
}

boost::asio::awaitable<std::string> tenant_mover::ask_all(const tenant_move& move, move_question::kind what) {
  const auto question = move_question{what, move.tenant, move.number}.write();
  auto& lines = with_.members.lines();
  auto members = with_.members.book().all();
  std::erase_if(members, [](const auto& m) { return m.removed; });
  std::map<std::uint64_t, std::string> objections;
  for (const auto& m : members) objections[m.id] = "does not answer";
  const auto ask_one = [&](const cluster_member& m) -> boost::asio::awaitable<void> {
    if (m.id == lines.self()) {
      if (auto said = co_await with_.witness.answer(question)) objections[m.id] = std::move(*said);
      co_return;
    }
    http_client_request request;
    request.body = question;
    request.timeout_ms = step_ms_max;
    if (auto answer = co_await lines.call(m.id, "move", std::move(request)); answer && answer->status == 200) objections[m.id] = std::move(answer->body);
  };
  co_await for_each_at_once(members, ask_one);
  for (const auto& [id, why_not] : objections)
    if (!why_not.empty()) co_return node_name(id) + " " + why_not;
  co_return "";
}

}  // namespace waggle
