#include "node.hpp"

#include <algorithm>

namespace waggle::sim::manifests {
namespace {

/// In one order, so that rows can be compared with points.
std::multiset<std::pair<std::string, std::string>> contents_of(const points& all) {
  std::multiset<std::pair<std::string, std::string>> contents;
  for (const auto& [id, one] : all) contents.emplace(one.vector, one.payload);
  return contents;
}

}  // namespace

void cluster::send(std::uint64_t from, std::uint64_t to, std::function<void(node&)> what) {
  if (cuts.contains({from, to}) || time.chance(loss_percent)) return;
  time.after(time.chance(3) ? time.between(1'000, 80'000) : time.between(50, 600), [this, to, what = std::move(what)] {
    if (const auto found = nodes.find(to); found != nodes.end() && found->second->alive()) what(*found->second);
  });
}

node& cluster::any() { return *std::next(nodes.begin(), time.between(0, std::ssize(nodes) - 1))->second; }

node::node(cluster& in, std::uint64_t id, std::vector<raft_member> first_voters)
    : in_(in), id_(id), first_voters_(std::move(first_voters)) {}

void node::start() {
  core_ = std::make_unique<raft_core>(raft_options{.self_id = id_,
                                                   .address = std::to_string(id_),
                                                   .group = {},
                                                   .bootstrap = first_voters_,
                                                   .joins = first_voters_.empty(),
                                                   .election_timeout_ms = 300,
                                                   .heartbeat_ms = 50,
                                                   .seed = in_.time.number()},
                                      log_, static_cast<raft_transport&>(*this), static_cast<const clock&>(*this));
  core_->set_apply([this](std::uint64_t index, std::string_view bytes) { apply_entry(index, bytes); });
  core_->set_lost([](std::uint64_t, std::uint64_t, const failure&) {});
  core_->set_behind([this](std::uint64_t peer) { later(1, [this, peer] { offer_snapshot(peer); }); });
  core_->set_applied(state_.applied);
  if (const auto started = core_->start(); !started) throw violation("no start: " + started.error().log_text);
  // As a node does that cleans up before it hears from a leader.
  collect_garbage();
  every(50'000, 50'000, &node::tick);
  every(500, 8'000, &node::write_log);
  every(2'000, 40'000, &node::keep_up);
}

void node::die(bool without_power) {
  ++life_;
  log_.crash(0);
  core_.reset();
  incoming_.reset();
  pinned_until_us_.clear();
  // A file gets its name when it is synced.
  std::erase_if(parts_.files, [](const auto& one) { return !one.second.synced; });
  if (!without_power) return;
  state_ = synced_state_;
  parts_.pending = synced_recipes_;
  degraded_ = degraded_ || synced_degraded_;
}

void node::send(std::uint64_t peer, std::string message) {
  in_.send(id_, peer, [from = id_, message = std::move(message)](node& to) {
    if (!to.core_->on_message(from, message)) throw violation("a Raft message is refused");
  });
}

void node::later(std::int64_t us, std::function<void()> what) {
  in_.time.after(us, [&all = in_.nodes, id = id_, life = life_, what = std::move(what)] {
    if (const auto found = all.find(id); found != all.end() && found->second->life_ == life) what();
  });
}

void node::every(std::int64_t low_us, std::int64_t high_us, void (node::*step)()) {
  later(in_.time.between(low_us, high_us), [=, this] {
    every(low_us, high_us, step);
    (this->*step)();
  });
}

/// The log is kept short, so that a replica that lags soon needs a snapshot transfer.
void node::tick() {
  if (in_.time.chance(3)) core_->forget(state_.applied);
  core_->tick();
  if (core_->failed()) throw violation("a Raft core failed: " + core_->why_failed().log_text);
}

/// Log and state share a WAL.
void node::write_log() {
  if (log_.waiting() == 0) return;
  sync_store();
  for (auto writes = log_.waiting(); writes > 0; --writes) log_.complete();
}

void node::apply_entry(std::uint64_t index, std::string_view bytes) {
  if (index <= state_.applied) return;
  recipes made;
  const bool accepted = apply(state_, in_.truth.decode(bytes), made);
  if (in_.with != mutant::trusts_leader || core_->is_leader()) parts_.pending.merge(made);
  state_.applied = index;
  store_is_synced_ = false;
  core_->set_applied(index);
  in_.truth.applied(index, bytes, accepted);
}

void node::sync_store() {
  synced_degraded_ = degraded_;
  if (std::exchange(store_is_synced_, true)) return;
  synced_state_ = state_;
  synced_recipes_ = parts_.pending;
}

void node::check() {
  const auto fail = [this](const std::string& what) {
    throw violation("node " + std::to_string(id_) + " at entry " + std::to_string(state_.applied) + ": " + what);
  };
  const auto is_whole = [this](const part& one) { return parts_.whole(one).has_value(); };
  const auto named = state_.parts();
  const bool has_all = std::ranges::all_of(named, is_whole);
  if (!has_all && !degraded_) fail("it lacks a part, although its disk has lost none");
  const auto is_intact = [](const auto& one) { return checksum_of(one.second.rows) == one.first.checksum; };
  const auto is_synced = [this](const part& one) { return parts_.has_synced(one); };
  if (std::ranges::all_of(named, is_synced) && std::ranges::all_of(parts_.files, is_intact)) degraded_ = false;
  const auto& expected = in_.truth.at(state_.applied);
  if (expected.size() != state_.shards.size()) fail("it has other shards");
  for (const auto& [number, wanted] : expected) {
    const auto& held = state_.shards.at(number);
    if (held.ids.size() != wanted->size()) fail("a count is wrong");
    const auto found = parts_.read_by_id(held);
    for (const auto& [id, one] : found)
      if (!wanted->contains(id) || wanted->at(id) != one) fail("point " + id + " is wrong");
    if (!has_all) continue;
    if (found.size() != wanted->size()) fail("a point cannot be read");
    const auto [vectors, payloads] = parts_.scan(held);
    std::multiset<std::pair<std::string, std::string>> scanned;
    for (const auto& [row, vector] : vectors) scanned.emplace(vector, payloads.at(row));
    if (scanned != contents_of(*wanted)) fail("a scan is wrong");
  }
}

}  // namespace waggle::sim::manifests
