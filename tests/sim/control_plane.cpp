#include "control_plane.hpp"

#include "actors/cluster/group_changes.hpp"
#include "cluster/control/control_voters.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/log/entry_codec.hpp"

namespace waggle::sim {
namespace {
using phase = tenant_move::phase;
constexpr std::int64_t control_tick_us = 20'000, witness_patience_us = 1'000'000, change_patience_us = 30'000'000;
}  // namespace

std::optional<group_id> control_plane::home_of(const tenant_id& who) const {
  if (!moves_.contains(who)) return home_group(who, layout_.count);
  const auto& last = moves_.at(who);
  return last.now == phase::crossing || last.now == phase::decided ? std::nullopt : std::optional(last.home);
}

std::optional<tenant_move> control_plane::running_move() const {
  for (const auto& [who, last] : moves_)
    if (last.now != phase::over) return last;
  return std::nullopt;
}

void control_plane::move(const tenant_id& who) {
  const auto last = moves_.contains(who) ? moves_.at(who) : tenant_move{.tenant = who, .home = *home_of(who)};
  if (const auto first = begin_move(view_of(*leader_), last, layout_.used[layout_.used[0] == last.home]))
    commit(*first->move);
}

bool control_plane::commit(tenant_move move) {
  auto& stored = moves_[move.tenant];
  if (stored.version != move.version) return false;
  ++move.version;
  completed_ += move.now == phase::over && move.home == move.to;
  stored = std::move(move);
  return true;
}

/// Every node counts as reachable, so moves run into the failures that a node has not detected yet.
cluster_view control_plane::view_of(const controller& one) const {
  cluster_view now{.self = one.node ? one.node->id() : 0, .steady_us = time_.now_us(), .move = running_move()};
  now.hashed = layout_.count;
  now.all_moves = [this] {
    std::vector<tenant_move> all;
    all.reserve(moves_.size());
    for (const auto& [who, last] : moves_) all.push_back(last);
    return all;
  };
  now.groups.push_back({.leads = &one == leader_.get()});
  for (const auto& m : wanted_) {
    now.nodes[m->id()].reachable = true;
    // Group 0 is not simulated here, so it must need no change.
    auto& control = now.groups.front().members;
    const bool votes = control.size() < control_voters_max;
    control.push_back({m->id(), votes});
    control.back().stands_by = !votes;
  }
  for (const auto group : layout_.used) {
    const member* source = one.node ? one.node : wanted_.front().get();
    for (const auto& m : wanted_)
      if (!one.node && m->status(group).applied > source->status(group).applied) source = m.get();
    auto seen = observe_group(group_id(now.groups.size()), source->status(group));
    seen.leads = seen.leads && one.node;
    seen.placement = placement_book::entry{{.nodes = numbers_of(now.control().members)}, 1};
    now.groups.push_back(std::move(seen));
  }
  return now;
}

void control_plane::tick() {
  time_.after(control_tick_us, [this] { tick(); });
  deliver(leader_, {});
  auto* node = net_.find(net_.any());
  if (!node->alive()) return;
  auto& its = on_members_[node->id()];
  if (!its || !its->runs()) its = std::make_shared<controller>(controller{node, node->life()});
  node->later(0, [this, its] { deliver(its, {}); });
}

void control_plane::deliver(const handle& to, const control_event& event) {
  for (auto& batch : to->core.step(event, view_of(*to))) run(to, std::move(batch));
}

void control_plane::run(const handle& by, effect_batch batch) {
  const auto next = std::move(batch.effects.front());
  batch.effects.erase(batch.effects.begin());
  const completion done = [this, by, batch = std::move(batch)](bool ok) {
    const auto proceed = [=, this] {
      if (by->runs()) batch.effects.empty() ? deliver(by, {batch.lane, ok ? "" : "failed"}) : run(by, batch);
    };
    by->node ? by->node->later(0, proceed) : net_.answer(proceed);
  };
  // At any step of a move its controller may be killed, or be deposed and race with its successor.
  if (by == leader_ && running_move() && time_.chance(5))
    time_.after(0, [this] { std::exchange(leader_, std::make_shared<controller>())->killed = time_.chance(50); });

  if (const auto* change = std::get_if<effect::change_replica>(&next))
    return change_replica(*by->node, *change, within(change_patience_us, done));
  if (const auto* step = std::get_if<effect::log_residence>(&next))
    return log_residence(*step, within(1000 * move_step_ms_max, done));
  if (const auto* question = std::get_if<move_question>(&next))
    return ask_all(*question, within(witness_patience_us, done));
  // A write may be lost, or only its reply.
  if (const auto* write = std::get_if<effect::write_records>(&next); write && write->move)
    return net_.answer([this, done, move = *write->move] {
      const bool committed = time_.chance(97) && commit(move);
      done(committed && time_.chance(97));
    });
  done(true);
}

control_plane::completion control_plane::within(std::int64_t us, completion done) {
  completion once = [left = std::make_shared<completion>(std::move(done))](bool ok) {
    if (const auto first = std::exchange(*left, nullptr)) first(ok);
  };
  time_.after(us, [once] { once(false); });
  return once;
}

void control_plane::change_replica(member& leader, const effect::change_replica& change, const completion& done) {
  const auto group = simulated(change.group);
  const change_member wanted{change.what, change.node, "member-" + std::to_string(change.node)};
  leader.part(group).change(wanted, [this, group, done](const result<bool>& outcome) {
    time_.after(0, [this, group, done, ok = outcome.has_value()] {
      if (ok) changed_(group);
      done(ok);
    });
  });
}

void control_plane::log_residence(const effect::log_residence& step, const completion& done) {
  net_.send(0, net_.any(), [group = simulated(step.group), done, bytes = encode_entry(step.entry)](member& by) {
    by.part(group).take({tenant_id{}, std::make_shared<std::string>(bytes), false},
                        [done](const result<write_outcome>& outcome) { done(outcome && outcome->code == ec::ok); });
  });
}

void control_plane::ask_all(const move_question& question, const completion& done) {
  // Unlike a node, a member does not wait for running requests: they meet the groups' own refusals.
  if (question.what == move_question::kind::quiet) return done(true);
  if (question.what == move_question::kind::released && with_ == mutant::no_witness) return done(true);
  const auto all = net_.numbers();
  const auto yes = [done, missing = std::make_shared<std::size_t>(all.size())] {
    if (--*missing == 0) done(true);
  };
  const auto until_us = time_.now_us() + witness_patience_us;
  for (const auto number : all) net_.send(0, number, [=, this](member& one) { ask(one, question, until_us, yes); });
}

void control_plane::ask(member& one, const move_question& question, std::int64_t until_us,
                        const std::function<void()>& yes) {
  const auto& move = moves_.at(question.tenant);
  if (move.number != question.number || time_.now_us() >= until_us) return;
  if (one.agrees_to(move, question.what == move_question::kind::released)) return net_.answer(yes);
  one.later(control_tick_us, [=, this, &one] { ask(one, question, until_us, yes); });
}

}  // namespace waggle::sim
