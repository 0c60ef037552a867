// Changes of a group's members, and the transfer of its leadership.
#include <algorithm>

#include "cluster/raft/member_codec.hpp"
#include "cluster/raft/raft_node.hpp"

namespace waggle {
namespace {
failure change_refused(const std::string& cause) {
  return failure(ec::bad_request, "The membership change was refused: " + cause);
}

failure transfer_refused(const std::string& cause) {
  return failure(ec::bad_request, "Leadership cannot be transferred: " + cause);
}
}  // namespace

/// The first change of a term waits until an entry of that term is committed (Ongaro, raft-dev, 2015).
result<void> raft_core::impl::may_change() const {
  if (!settled() || handing_over()) return failure(ec::no_quorum);
  if (lead->change) return failure(ec::conflict, "Another membership change is in progress; retry");
  return {};
}

result<void> raft_core::impl::change(const std::vector<raft_member>& members, changed_fn done,
                                     std::uint64_t catching_up) {
  if (std::ranges::count(members, raft_role::voter, &raft_member::role) == 0)
    return change_refused("no voter would be left");
  auto encoded = encode_members(members);
  if (!encoded) return change_refused("the node's id or address is invalid or in use");
  lead->change = {std::move(*encoded), catching_up, 0, std::move(done)};
  if (catching_up != 0)
    engine.start_catch_up(catching_up);
  else
    advance_change();
  settle();
  return {};
}

bool raft_core::impl::advance_change() {
  auto& change = lead->change;
  if (!change || change->index != 0) return false;
  const int status = change->catching_up == 0 ? RAFT_CATCH_UP_FINISHED : engine.catch_up_status(change->catching_up);
  if (status == RAFT_CATCH_UP_RUNNING) return false;
  if (status != RAFT_CATCH_UP_FINISHED || handing_over())
    end_change(failure(ec::no_quorum));
  else if (const int code = engine.submit(raft_record_type::change, {change->members}); code == 0)
    change->index = log().last_index();
  else  // the library and the log disagree about the members
    pending_failure = failure::internal(std::string("raft: membership change: ") + raft_strerror(code));
  return true;
}

void raft_core::impl::end_change(const result<void>& outcome) {
  due.emplace_back([done = std::move(lead->change->done), outcome] { done(outcome); });
  lead->change.reset();
}

/// A configuration holds before it is committed, so the remaining voters must be able to commit it.
bool raft_core::impl::has_quorum_without(std::uint64_t member) const {
  auto voters = log().voters();
  std::erase(voters, member);
  const auto since_us = time.steady_us() - std::int64_t{1000} * opts.election_timeout_ms;
  const auto reachable = std::ranges::count_if(voters, [&](std::uint64_t voter) {
    const auto answered_us = lead->lease.answered_us(voter);
    return answered_us != 0 && answered_us > since_us;
  });
  return 2 * static_cast<std::size_t>(reachable) > voters.size();
}

result<void> raft_core::add_member(std::uint64_t id, const std::string& address, changed_fn done) {
  if (auto allowed = impl_->may_change(); !allowed) return allowed;
  auto next = members();
  next.push_back({id, address, raft_role::spare});
  return impl_->change(next, std::move(done));
}

result<void> raft_core::assign_role(std::uint64_t id, raft_role role, changed_fn done) {
  if (auto allowed = impl_->may_change(); !allowed) return allowed;
  auto next = members();
  const auto member = std::ranges::find(next, id, &raft_member::id);
  if (member == next.end()) return change_refused("the node is no member");
  if (std::exchange(member->role, role) == role) return change_refused("the node has that role already");
  const bool lags = role == raft_role::voter && matched(id) < last_index();
  return impl_->change(next, std::move(done), lags ? id : 0);
}

result<void> raft_core::remove_member(std::uint64_t id, changed_fn done) {
  if (impl_->leads() && !impl_->has_quorum_without(id))
    return failure(ec::no_quorum,
                   "Removing the node would leave a replication group without a reachable majority; start the nodes "
                   "that are down first");
  if (auto allowed = impl_->may_change(); !allowed) return allowed;
  auto next = members();
  if (std::erase_if(next, [id](const raft_member& member) { return member.id == id; }) == 0)
    return change_refused("the node is no member");
  return impl_->change(next, std::move(done));
}

// ---- leadership transfer

/// The voter with the longest stored log, and among those the last to answer; 0: there is none.
std::uint64_t raft_core::impl::best_successor() const {
  auto voters = log().voters();
  std::erase(voters, opts.self_id);
  const auto best = std::ranges::max_element(voters, {}, [this](std::uint64_t voter) {
    return std::pair(engine.matched(voter), lead->lease.answered_us(voter));
  });
  return best == voters.end() ? 0 : *best;
}

/// The library would send TimeoutNow with the target's next answer, whatever that has stored, and only once.
bool raft_core::impl::advance_transfer() {
  if (!lead->transfer) return false;
  const bool ready = engine.matched(lead->transfer->to) == log().last_index();
  if (!ready && time.steady_us() < lead->transfer->until_us) return false;
  if (ready) engine.transfer(lead->transfer->to);
  lead->transfer.reset();
  return true;
}

result<void> raft_core::transfer(std::uint64_t to) {
  auto& self = *impl_;
  if (!self.leads()) return failure(ec::no_quorum);
  if (self.handing_over()) return transfer_refused("another transfer is in progress");
  if (to == 0) to = self.best_successor();
  if (to == self.opts.self_id || !self.log().is_voter(to)) return transfer_refused("the target is no other voter");
  self.lead->lease.give_up();
  self.lead->transfer = {to, self.time.steady_us() + std::int64_t{1000} * self.opts.election_timeout_ms};
  self.settle();
  return {};
}

}  // namespace waggle
