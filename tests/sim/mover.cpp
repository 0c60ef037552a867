#include "mover.hpp"

#include "storage/apply/home_group.hpp"
#include "storage/log/entry_codec.hpp"

namespace waggle::sim {
namespace {
using stage = residence::stage;
constexpr std::int64_t step_patience_us = 2'000'000, witness_patience_us = 1'000'000, move_poll_us = 20'000;

/// The first of several calls counts.
std::function<void(bool)> only_once(std::function<void(bool)> done) {
  return [left = std::make_shared<std::function<void(bool)>>(std::move(done))](bool yes) {
    if (const auto first = std::exchange(*left, nullptr)) first(yes);
  };
}

void witness(network& net, member& one, const crossing& move, bool released, int looks, const std::function<void()>& yes) {
  if (one.agrees_to(move, released)) return net.answer(yes);
  if (looks > 0) one.later(move_poll_us, [=, &net, &one] { witness(net, one, move, released, looks - 1, yes); });
}
}  // namespace

std::optional<group_id> mover::home_of(const tenant_id& who) const {
  if (door_closed_ && now_->tenant == who) return std::nullopt;
  const auto moved = homes_.find(who);
  return moved != homes_.end() ? moved->second : home_group(who, layout_.count);
}

void mover::begin(const tenant_id& who) {
  const auto from = *home_of(who);
  now_ = {who, ++moves_, from, layout_.used[layout_.used[0] == from]};
  insist(now_->to, stage::expected, [this] { ask_all(false, [this](bool prepared) { prepared ? cross() : end(); }); });
}

/// Unlike the node it does not wait for requests that are inside: they meet the groups' own refusals.
void mover::cross() {
  door_closed_ = true;
  say(now_->from, stage::released, [this](bool released) {
    if (!released || with_ == mutant::no_witness) return decide(released);
    ask_all(true, [this](bool all) { decide(all); });
  });
}

void mover::decide(bool moves) {
  const auto home = homes_[now_->tenant] = moves ? now_->to : now_->from;
  completed_ += moves;
  insist(home, stage::here, [this] {
    door_closed_ = false;
    end();
  });
}

void mover::end() {
  insist(home_of(now_->tenant) == now_->to ? now_->from : now_->to, stage::gone, [this] { now_.reset(); });
}

void mover::say(group_id group, stage step, verdict done) {
  log_entry entry;
  entry.parts.push_back({shard_id{}, {put_record_op{std::string(residence_space), to_string(now_->tenant), encode_residence({now_->number, step}), std::nullopt}}});
  const auto once = only_once(std::move(done));
  net_.send(0, net_.any(), [this, group, once, bytes = encode_entry(entry)](member& by) {
    by.part(group).take({tenant_id{}, std::make_shared<std::string>(bytes), false}, [this, once](const result<write_outcome>& outcome) {
      net_.answer([once, taken = outcome && outcome->code == ec::ok] { once(taken); });
    });
  });
  time_.after(step_patience_us, [once] { once(false); });
}

void mover::insist(group_id group, stage step, call done) {
  say(group, step, [=, this](bool taken) {
    if (taken) return done();
    time_.after(move_poll_us, [=, this] { insist(group, step, done); });
  });
}

void mover::ask_all(bool released, verdict done) {
  const auto once = only_once(std::move(done));
  const auto all = net_.numbers();
  const auto yes = [once, missing = std::make_shared<std::size_t>(all.size())] {
    if (--*missing == 0) once(true);
  };
  for (const auto number : all)
    net_.send(0, number, [this, move = *now_, released, yes](member& one) { witness(net_, one, move, released, witness_patience_us / move_poll_us, yes); });
  time_.after(witness_patience_us, [once] { once(false); });
}

}  // namespace waggle::sim
