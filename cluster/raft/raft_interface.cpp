// The members of raft_core, apart from those in raft_membership.cpp.
#include <algorithm>
#include <climits>

#include "cluster/raft/raft_node.hpp"

namespace waggle {

raft_core::raft_core(options opts, raft_storage& storage, raft_transport& transport, const clock& time)
    : impl_(std::make_unique<impl>(std::move(opts), storage, transport, time)) {}

raft_core::~raft_core() { stop(); }

void raft_core::set_apply(apply_fn apply) { impl_->apply = std::move(apply); }
void raft_core::set_lost(lost_fn lost) { impl_->lost = std::move(lost); }
void raft_core::set_behind(behind_fn behind) { impl_->behind = std::move(behind); }

void raft_core::set_applied(std::uint64_t index) {
  auto& self = *impl_;
  self.retention.note_applied(index);
  if (auto held = self.retention.check_applied(); self.running && !held) {
    self.pending_failure = held.error();
    self.settle();
  }
}

result<void> raft_core::start() {
  auto& self = *impl_;
  if (self.running || self.failed || self.hard.term != 0) return failure::internal("raft: a core starts once");
  if (auto begun = self.begin(this); !begun) {
    self.failed = begun.error();
    self.storage.attach(nullptr);
    return begun;
  }
  self.settle();
  if (self.failed) return *self.failed;
  return {};
}

void raft_core::stop() {
  if (impl_->running) impl_->close(failure(ec::shutting_down));
}

result<std::uint64_t> raft_core::propose(std::vector<std::string> entries) {
  auto& self = *impl_;
  if (self.failed) return *self.failed;
  if (!self.running) return failure(ec::shutting_down);
  if (self.busy) return failure::internal("raft: proposed from inside apply");
  if (!self.leads()) return failure(ec::no_quorum);
  if (entries.empty() || entries.size() > limits::proposal_batch_entries_max) return failure(ec::validation_error);
  for (const auto& entry : entries)
    if (entry.size() > limits::log_entry_bytes_max) return failure(ec::payload_too_large);
  if (self.retention.is_full()) return failure(ec::queue_full);
  if (self.handing_over()) return failure(ec::no_quorum);

  const auto first = last_index() + 1;
  if (const int code = self.engine.submit(raft_record_type::command, std::move(entries)); code != 0)
    return failure::internal(std::string("raft: submit: ") + raft_strerror(code));
  self.proposals.push_back({first, last_index()});
  self.settle();
  return first;
}

void raft_core::tick() {
  if (impl_->running) impl_->run_timers(false);
}

void raft_core::beat() {
  if (impl_->running) impl_->run_timers(true);
}

void raft_core::forget(std::uint64_t index) { impl_->retention.forget(index); }

result<void> raft_core::on_message(std::uint64_t peer, std::string_view message) {
  if (!impl_->running) return failure(ec::shutting_down);
  return impl_->hear(peer, message);
}

void raft_core::on_append_done(std::uint64_t token, result<void> done) {
  auto& self = *impl_;
  if (!self.running) return;
  const auto oldest = std::ranges::find(self.appends, false, &impl::write::done);
  if (oldest == self.appends.end() || oldest->token != token)
    self.pending_failure = failure::internal("raft: the storage completed appends out of order");
  else if (!done)
    self.pending_failure = done.error();
  else
    oldest->done = true;
  self.settle();
}

void raft_core::on_snapshot_done(std::uint64_t token, result<void> done) {
  auto& self = *impl_;
  if (!self.running || !self.trim || self.trim->token != token) return;
  if (done)
    self.trim->done = true;
  else
    self.pending_failure = done.error();
  self.settle();
}

// ---- state

bool raft_core::running() const { return impl_->running; }
bool raft_core::failed() const { return impl_->failed.has_value(); }
const failure& raft_core::why_failed() const { return *impl_->failed; }
bool raft_core::is_leader() const { return impl_->leads(); }
bool raft_core::handing_over() const { return impl_->handing_over(); }
bool raft_core::writing() const { return impl_->writing(); }
bool raft_core::settled() const { return impl_->settled(); }
std::uint64_t raft_core::term() const { return impl_->hard.term; }
std::uint64_t raft_core::commit_index() const { return impl_->engine.committed(); }
std::uint64_t raft_core::last_applied() const { return impl_->delivered; }
std::uint64_t raft_core::first_index() const { return impl_->log().first_index(); }
std::uint64_t raft_core::last_index() const { return impl_->log().last_index(); }
std::size_t raft_core::log_bytes() const { return impl_->log().window().bytes(); }

std::uint64_t raft_core::leader_id() const {
  const auto& self = *impl_;
  if (!self.running || (self.engine.follows() && self.elections.leader_is_overdue())) return 0;
  return self.handing_over() ? 0 : self.engine.leader();
}

std::int64_t raft_core::confirmed_us() const { return impl_->leads() ? impl_->lead->lease.confirmed_us() : 0; }
std::int64_t raft_core::lease_until_us() const { return impl_->leads() ? impl_->lead->lease.until_us() : 0; }
int raft_core::heartbeat_ms_max() const { return impl_->leads() ? impl_->lead->lease.heartbeat_ms_max() : INT_MAX; }

std::int64_t raft_core::caught_up_us() const {
  if (!impl_->running) return 0;
  if (impl_->leads()) return settled() ? confirmed_us() : 0;
  return impl_->freshness.caught_up_us(commit_index());
}

std::uint64_t raft_core::matched(std::uint64_t member) const {
  return impl_->leads() ? impl_->engine.matched(member) : 0;
}

std::optional<raft_snapshot_descriptor> raft_core::describe_state() const {
  const auto& self = *impl_;
  const auto index = self.delivered, term = self.log().term_of(index);
  // An uncommitted configuration comes with the log: committing it may need the node that gets this snapshot.
  const auto& configuration = self.log().configuration_at(index);
  if (!self.running || term == 0 || configuration.members.empty()) return std::nullopt;
  return raft_snapshot_descriptor{
      index, term, index + 1, self.retention.last_command(), configuration.index, configuration.members};
}

std::vector<raft_member> raft_core::members() const {
  return impl_->running ? impl_->log().newest().members : std::vector<raft_member>();
}

std::optional<raft_role> raft_core::role_of(std::uint64_t member) const {
  const auto* found = impl_->running ? impl_->log().member(member) : nullptr;
  return found != nullptr ? std::optional(found->role) : std::nullopt;
}

std::uint64_t raft_core::members_index() const { return impl_->running ? impl_->log().newest().index : 0; }

bool raft_core::members_committed() const { return impl_->running && members_index() <= impl_->delivered; }

}  // namespace waggle
