// Snapshot transfers: the state with the sender's recipes, and then the files, before anything is replaced.
#include <algorithm>

#include "node.hpp"

namespace waggle::sim::manifests {
namespace {
constexpr std::int64_t offer_interval_us = 500'000, transfer_us_max = 2'000'000;
}

void node::offer_snapshot(std::uint64_t peer) {
  const auto now_us = in_.time.now_us();
  const auto descriptor = core_->describe_state();
  if (!descriptor || now_us < offered_us_[peer] + offer_interval_us) return;
  offered_us_[peer] = now_us;
  auto offered = std::make_shared<snapshot>(snapshot{id_, *descriptor, state_, {}});
  for (const auto& one : parts_.needed_for(state_.parts())) {
    pinned_until_us_[one] = now_us + transfer_us_max;
    const auto how = parts_.pending.find(one);
    if (how != parts_.pending.end() && !parts_.has_synced(one) && in_.with != mutant::recipes_stay_home)
      offered->pending.insert(*how);
  }
  in_.send(id_, peer, [offered](node& to) { to.receive_snapshot(offered); });
}

void node::receive_snapshot(std::shared_ptr<const snapshot> offered) {
  if (!incoming_) incoming_ = incoming{std::move(offered), in_.time.now_us() + transfer_us_max, {}};
}

std::set<part> node::incoming_parts() const {
  if (!incoming_) return {};
  return part_store{{}, incoming_->what->pending}.needed_for(incoming_->what->copy.parts());
}

void node::continue_transfer() {
  if (incoming_ && incoming_->until_us < in_.time.now_us()) incoming_.reset();
  if (!incoming_) return;
  bool complete = true;
  for (const auto& one : incoming_parts()) {
    if (incoming_->what->pending.contains(one) || parts_.has_synced(one)) continue;
    if (!parts_.files.contains(one) && incoming_->lost.contains(one)) continue;
    complete = false;
    if (!parts_.files.contains(one)) fetch(one, incoming_->what->sender);
  }
  if (complete || in_.with == mutant::early_install) install_snapshot();
}

void node::install_snapshot() {
  const auto [what, until_us, lost] = *std::exchange(incoming_, std::nullopt);
  const auto& at = what->descriptor;
  auto& disk = log_.disk;
  // The log may have caught up meanwhile, and acknowledged later entries.
  const auto place = at.index - disk.first_index;
  if (at.index < disk.first_index || (place < disk.entries.size() && disk.entries[place].term == at.term)) return;
  die(false);
  disk = {disk.hard.term < at.term ? raft_hard_state{at.term, 0} : disk.hard, at, at.first_index, {}};
  state_ = what->copy;
  parts_.pending.insert(what->pending.begin(), what->pending.end());
  if (!lost.empty()) {
    ++in_.events["snapshot transfers with lost files"];
    degraded_ = true;
  }
  store_is_synced_ = false;
  sync_store();
  ++in_.events["snapshot transfers"];
  start();
  check();
}

}  // namespace waggle::sim::manifests
