// What a leader may rely on, and how the members of the group change. The rules kept here are those that C-raft 0.15 lacks:
//  - an entry of an earlier term is committed only by one of this term (Ongaro, §3.6.2): each term begins with a barrier,
//    and answers of followers wait until that is on disk;
//  - a follower that heard its leader votes for nobody else until its election timeout has passed, also after a restart
//    and also when somebody campaigns again with a leave that he had once: that makes leases (§6.4.1);
//  - those who have lost their leader campaign one after the other, and vote as soon as they may;
//  - a change of the members is undone when its entry is, also after a restart and when the entry before it was trimmed;
//  - the first one of a term waits for an entry of that term to be committed (Ongaro, raft-dev, 2015);
//  - what a follower has beyond the leader's log is no copy of it, and counts for nothing;
//  - a follower that lags gets what it lacks in parts;
//  - a follower that got the state from elsewhere goes on behind it.
#include <cstdlib>

#include "cluster/raft/message_codec.hpp"
#include "cluster/raft/raft_driver.hpp"

namespace waggle {
namespace {
constexpr int probe_state = 0;     ///< PROGRESS__PROBE
constexpr int pipeline_state = 1;  ///< PROGRESS__PIPELINE
constexpr int snapshot_state = 2;  ///< PROGRESS__SNAPSHOT
}  // namespace

result<void> raft_core::impl::hear(std::uint64_t peer, std::string_view text) {
  decoded_raft_message decoded;
  if (peer == 0 || peer == opts.self_id || !decoded.decode(peer, text)) return failure(ec::bad_request);
  if (may_hear(peer, decoded)) {
    // From the result of a keepalive, C-raft learns only the follower's term and that it is there.
    if (auto& m = decoded.message(); m.type == RAFT_IO_APPEND_ENTRIES_RESULT && m.append_entries_result.rejected == keepalive_index) {
      m.append_entries_result.rejected = 0;
      m.append_entries_result.last_log_index = 0;
    }
    enter([&] {
      if (!skip_to_snapshot(decoded.message())) decoded.release_entries();
      receive(decoded.message());
    });
  } else if (decoded.message().type == RAFT_IO_APPEND_ENTRIES_RESULT) {
    // Lost, it would hold up everything until the next heartbeat: C-raft says nothing more to a peer of which it knows nothing.
    lead.early.insert_or_assign(peer, text);
  } else if (decoded.message().type == RAFT_IO_TIMEOUT_NOW) {
    early_invitation.emplace(peer, text);  // the leader sends it only once
  }
  return {};
}

/// A leader does not know that this follower has replaced its log by a later snapshot. It would probe backwards to entry 1, which C-raft
/// appends to any log. The snapshot ends in an entry of that leader, so the message becomes a heartbeat behind it.
bool raft_core::impl::skip_to_snapshot(raft_message& message) const {
  if (message.type != RAFT_IO_APPEND_ENTRIES) return false;
  auto& m = message.append_entries;
  if (m.term != installed.term || m.prev_log_index >= installed.index || window.first_index() != installed.index + 1) return false;
  m.prev_log_index = installed.index;
  m.prev_log_term = installed.term;
  m.leader_commit = std::min<raft_index>(m.leader_commit, installed.index);
  m.entries = nullptr;
  m.n_entries = 0;
  return true;
}

bool raft_core::impl::may_hear(std::uint64_t peer, const decoded_raft_message& received) {
  const auto& message = received.message();
  if (message.type == RAFT_IO_APPEND_ENTRIES) {
    const auto& m = message.append_entries;
    // A stamp that is echoed is a promise, and only a message that reaches C-raft restarts the election timer.
    if (!can_store(m)) return false;
    const auto stamp_us = std::abs(received.stamp_us());
    const bool newer = heard_leader.leader != peer || heard_leader.term != m.term || heard_leader.stamp_us < stamp_us;
    if (m.term >= raft.current_term) {
      if (newer) heard_leader = {peer, m.term, stamp_us};
      // A date by this node's own clock stays true when keepalives have overtaken its message.
      if (newer || received.follower_us()) date_commit(received);
    }
  } else if (message.type == RAFT_IO_APPEND_ENTRIES_RESULT && leads()) {
    const auto& m = message.append_entries_result;
    if (auto& last = lead.heard[peer]; m.term == lead.term && last.stamp_us < received.stamp_us())
      last = {received.stamp_us(), time.steady_us(), received.follower_us().value_or(0), received.promise_ms().value_or(promise_ms_min)};
    if (m.rejected > 0 && m.rejected != keepalive_index) continue_behind_copy(peer, m.last_log_index);
    return m.rejected > 0 || has_stored_own_entry();
  } else if (message.type == RAFT_IO_REQUEST_VOTE) {
    give_up_silent_leader();
    return may_vote(message.request_vote);
  } else if (message.type == RAFT_IO_TIMEOUT_NOW) {
    if (must_store_first()) return false;
    invited_to = message.timeout_now.term + 1;
  }
  return true;
}

/// What is refused here is sent again.
bool raft_core::impl::can_store(const raft_append_entries& sent_entries) const {
  const auto& m = sent_entries;
  // Who applies more slowly than he is sent to must not hold it all in memory.
  if (m.n_entries > 0 && window.bytes() > 2 * opts.log_memory_bytes_max && held_by_state_machine(raft.last_applied) < raft.last_applied)
    return false;
  // No truncation under an append. If a later leader brought the same entry back, C-raft would count it as stored twice, and free
  // the wrong copy.
  if (appends.empty() || m.term < raft.current_term) return true;
  for (unsigned i = 0; i < m.n_entries; ++i)
    if (const auto own = window.term_of(m.prev_log_index + 1 + i); own != 0 && own != m.entries[i].term) return false;
  return true;
}

/// C-raft refuses its vote until it campaigns itself, so the slower half of the followers would decide when there is a new leader.
void raft_core::impl::give_up_silent_leader() {
  if (raft.state == RAFT_FOLLOWER && io.time(&io) - raft.election_timer_start > raft.election_timeout) raft.follower_state.current_leader.id = 0;
}

/// Two who campaign in the same moment split the votes, and wait for another timeout. So the followers of a leader have an order, which differs
/// from group to group. Where that fails, or nobody led, C-raft's random timeouts decide.
void raft_core::impl::take_turn_to_campaign() {
  constexpr unsigned turns_max = 4;  // within one timeout
  if (raft.state != RAFT_FOLLOWER || raft.follower_state.current_leader.id == 0) return;
  unsigned followers = 0, before = 0;
  for (unsigned i = 0; i < raft.configuration.n; ++i) {
    const auto& server = raft.configuration.servers[i];
    if (server.role != RAFT_VOTER || server.id == raft.follower_state.current_leader.id) continue;
    ++followers;
    before += server.id < opts.self_id;
  }
  if (followers == 0) return;
  const auto turn = static_cast<unsigned>((before + opts.group.value + raft.current_term) % followers);
  raft.follower_state.randomized_election_timeout = raft.election_timeout + 1 + turn * raft.election_timeout / std::max(turns_max, followers);
}

/// C-raft's heartbeat names the last entry sent, so one that overtakes it has that entry sent again. A keepalive names an entry that no log has.
/// A follower of any release restarts its election timer and rejects it, and `hear` knows that rejection by its index.
void raft_core::impl::send_keepalive(raft_message heartbeat) {
  auto& m = heartbeat.append_entries;
  m.prev_log_index = keepalive_index;
  m.prev_log_term = m.term;
  m.leader_commit = 0;
  m.n_entries = 0;
  const std::uint64_t undated = 0;
  if (std::string bytes; encode_raft_message(heartbeat, opts.address, stamp_for(heartbeat), bytes, undated))
    transport.send_ahead(heartbeat.server_id, std::move(bytes));
}

bool raft_core::impl::pipelines_to(std::uint64_t peer) const {
  for (unsigned i = 0; leads() && i < raft.configuration.n; ++i)
    if (raft.configuration.servers[i].id == peer) return raft.leader_state.progress[i].state == pipeline_state;
  return false;
}

/// C-raft sends all that a follower lacks in one message, and again with each heartbeat until that is answered. Here it gets a part, and the next
/// when it has answered. A part ends in a committed entry: a follower counts no other of an earlier term, and would never ask for more.
bool raft_core::impl::cut_to_part(raft_message& entries) {
  constexpr std::size_t parts_of_log = 32;
  auto& m = entries.append_entries;
  unsigned taken = 0;
  for (std::size_t bytes = 0; taken < m.n_entries && bytes <= opts.log_memory_bytes_max / parts_of_log; ++taken) bytes += m.entries[taken].buf.len;
  if (taken == m.n_entries || m.prev_log_index + taken > m.leader_commit) return false;
  m.n_entries = taken;
  // The follower would take what it has behind the part for committed, whoever has written it.
  m.leader_commit = m.prev_log_index + taken;
  due.emplace_back([this, peer = entries.server_id, term = m.term, first = m.prev_log_index + 1] {
    for (unsigned i = 0; leads() && raft.current_term == term && i < raft.configuration.n; ++i) {
      auto& follower = raft.leader_state.progress[i];
      if (raft.configuration.servers[i].id != peer || follower.state != pipeline_state) continue;
      follower.state = probe_state;
      follower.next_index = first;
    }
  });
  return true;
}

/// A follower that got the state itself has a log that begins where the copy ends. C-raft, which has sent no snapshot, would go
/// on from where it stood before, find that trimmed, and ask for a snapshot for ever.
void raft_core::impl::continue_behind_copy(std::uint64_t peer, std::uint64_t last) {
  for (unsigned i = 0; i < raft.configuration.n; ++i) {
    auto& next = raft.leader_state.progress[i].next_index;
    if (raft.configuration.servers[i].id == peer && next <= window.first_index() && last >= window.first_index())
      next = std::min(last, window.last_index()) + 1;
  }
}

std::int64_t raft_core::impl::stamp_for(const raft_message& message) const {
  if (message.type == RAFT_IO_APPEND_ENTRIES) {
    const auto now = time.steady_us();
    return now - confirmed_us() <= opts.election_timeout_ms * 1000 ? now : -now;
  }
  if (message.type != RAFT_IO_APPEND_ENTRIES_RESULT || raft.state != RAFT_FOLLOWER) return 0;
  const bool follows = raft.follower_state.current_leader.id == message.server_id;
  return follows && heard_leader.leader == message.server_id && heard_leader.term == raft.current_term ? heard_leader.stamp_us : 0;
}

/// How old a message is, two clocks can't tell: it may have taken any time. So a follower's answers carry its own clock, and the leader
/// says by that clock since when it knows what is committed.
std::optional<std::uint64_t> raft_core::impl::follower_clock_for(const raft_message& message) const {
  if (message.type == RAFT_IO_APPEND_ENTRIES_RESULT) return clock_begins + static_cast<std::uint64_t>(time.steady_us());
  if (message.type != RAFT_IO_APPEND_ENTRIES) return std::nullopt;
  const auto heard = lead.heard.find(message.server_id);
  const auto moment = confirmed_us(message.server_id);
  // Until an entry of its own term is committed, a leader does not know what leaders before it have committed.
  if (moment == 0 || heard == lead.heard.end() || heard->second.clock_us == 0 || raft.commit_index < lead.begins) return 0;
  // Since the answer came the follower's clock has gone on by so much at least; before that, by so much at most.
  const auto passed = moment - heard->second.came_us;
  const auto by_its_clock = passed > 0 ? passed * clock_percent_min / 100 : passed * 100 / clock_percent_min;
  return heard->second.clock_us + static_cast<std::uint64_t>(by_its_clock);
}

void raft_core::impl::date_commit(const decoded_raft_message& received) {
  const auto& m = received.message().append_entries;
  const auto now = time.steady_us();
  std::int64_t at_us = 0;
  if (const auto moment = received.follower_us(); moment && *moment != 0)
    at_us = static_cast<std::int64_t>(*moment - clock_begins);
  else if (!moment && received.stamp_us() > 0 && window.term_of(m.leader_commit) == m.term)
    at_us = now - 1000 * std::int64_t{opts.election_timeout_ms};  // an older leader doesn't say
  // What was meant for a life before this one, whose clock began elsewhere, lies outside of this one's time.
  if (at_us > known.at_us && at_us <= now) known = {at_us, m.leader_commit};
}

void raft_core::impl::begin_term() {
  end_earlier_transfer();
  lead = {};
  lead.term = raft.current_term;
  // A lone voter has nobody else's entries, and needs no answers.
  if (raft.configuration.n > 1) append_barrier();
  lead.begins = window.last_index();
}

void raft_core::impl::append_barrier() {
  auto* request = new ::raft_barrier_request{};
  int code = 0;
  enter([&] { code = raft_barrier(&raft, request, [](struct raft_barrier* done, int) { delete done; }); });
  if (code != 0) delete request;
}

/// C-raft asks for a snapshot without saying for whom: for whom it has just given up the log.
void raft_core::impl::tell_behind() {
  for (unsigned i = 0; i < raft.configuration.n; ++i)
    if (raft.leader_state.progress[i].state == snapshot_state)
      due.emplace_back([this, peer = raft.configuration.servers[i].id] { behind(peer); });
}

// ---- members ------------------------------------------------------------------------------------------------------------

result<void> raft_core::impl::change(const std::function<int(raft_change*, raft_change_cb)>& begin, changed_fn done) {
  if (!leads() || lead.term != raft.current_term || raft.last_applied < lead.begins) return failure(ec::no_quorum);
  auto* request = new change_request{{}, this, std::move(done)};
  request->raw.data = request;
  int code = 0;
  enter([&] {
    code = begin(&request->raw, [](raft_change* raw, int status) {
      const std::unique_ptr<change_request> over(static_cast<change_request*>(raw->data));
      over->core->due.emplace_back([done = std::move(over->done), status] {
        done(status == 0 ? result<void>() : failure(ec::no_quorum));
      });
    });
    // Refused, it may still be remembered.
    if (code != 0 && raft.state == RAFT_LEADER && raft.leader_state.change == &request->raw) raft.leader_state.change = nullptr;
  });
  if (code == 0) return {};
  delete request;
  if (code == RAFT_CANTCHANGE) return failure(ec::conflict, "Another membership change is in progress; retry");
  if (code == RAFT_NOTLEADER) return failure(ec::no_quorum);
  return failure(ec::bad_request, std::string("The membership change was refused: ") + raft_strerror(code));
}

/// The entries from here on are no longer in the log.
void raft_core::impl::undo_members(std::uint64_t from) {
  const auto undone = made_members.lower_bound(from);
  if (undone == made_members.end()) return;
  made_members.erase(undone, made_members.end());
  raft_configuration_close(&raft.configuration);
  to_craft(made_members.empty() ? std::vector<raft_member>() : made_members.rbegin()->second, raft.configuration);
  raft.configuration_index = made_members.empty() ? 0 : made_members.rbegin()->first;
  find_uncommitted_members();
}

/// C-raft takes what it finds in its log for committed.
void raft_core::impl::find_uncommitted_members() {
  if (made_members.size() < 2 || made_members.rbegin()->first <= raft.commit_index) return;
  raft.configuration_uncommitted_index = made_members.rbegin()->first;
  raft.configuration_index = std::next(made_members.rbegin())->first;
}

/// C-raft undoes a change of the members by the entry before it, and crashes when that was trimmed. So it does not know that there is
/// something to undo, which `undo_members` does.
void raft_core::impl::receive(raft_message& message) {
  if (message.type != RAFT_IO_APPEND_ENTRIES) return on_recv(&io, &message);
  const auto changing = std::exchange(raft.configuration_uncommitted_index, 0);
  on_recv(&io, &message);
  if (raft.configuration_uncommitted_index == 0 && changing > raft.last_applied && made_members.contains(changing))
    raft.configuration_uncommitted_index = changing;
}

result<void> raft_core::add_member(std::uint64_t id, const std::string& address, changed_fn done) {
  auto& self = *impl_;
  return self.change([&](raft_change* r, raft_change_cb cb) { return raft_add(&self.raft, r, id, address.c_str(), cb); },
                     std::move(done));
}

result<void> raft_core::assign_role(std::uint64_t id, raft_role role, changed_fn done) {
  auto& self = *impl_;
  return self.change([&](raft_change* r, raft_change_cb cb) { return raft_assign(&self.raft, r, id, static_cast<int>(role), cb); },
                     std::move(done));
}

/// New members hold before they are committed: by those that are left it must be possible.
bool raft_core::impl::could_decide_without(std::uint64_t member) const {
  std::size_t voters = 0, heard = 0;
  for (unsigned i = 0; i < raft.configuration.n; ++i) {
    const auto& server = raft.configuration.servers[i];
    if (server.role != RAFT_VOTER || server.id == member) continue;
    const auto answer = lead.heard.find(server.id);
    const bool answers = answer != lead.heard.end() && time.steady_us() - answer->second.stamp_us < 1000 * std::int64_t{opts.election_timeout_ms};
    ++voters;
    heard += server.id == opts.self_id || answers;
  }
  return 2 * heard > voters;
}

result<void> raft_core::remove_member(std::uint64_t id, changed_fn done) {
  auto& self = *impl_;
  if (self.leads() && !self.could_decide_without(id)) return failure(ec::no_quorum, "Removing the node would leave a replication group without a reachable majority; start the nodes that are down first");
  return self.change([&](raft_change* r, raft_change_cb cb) { return raft_remove(&self.raft, r, id, cb); }, std::move(done));
}

result<void> raft_core::transfer(std::uint64_t to) {
  auto& self = *impl_;
  if (!self.leads()) return failure(ec::no_quorum);
  auto* request = new ::raft_transfer_request{};
  int code = 0;
  self.enter([&] {
    code = raft_transfer(&self.raft, request, to != 0 ? to : self.best_successor(), [](struct raft_transfer* over) { delete over; });
    if (code == 0) self.lead.given_away = true;
  });
  if (code == 0) return {};
  delete request;
  return failure(ec::bad_request, std::string("Leadership cannot be transferred: ") + raft_strerror(code));
}

bool raft_core::handing_over() const { return impl_->leads() && impl_->raft.transfer; }

std::optional<raft_snapshot_descriptor> raft_core::describe_state() const {
  const auto& self = *impl_;
  const std::uint64_t index = self.raft.last_applied, term = self.window.term_of(index);
  const auto later = self.made_members.upper_bound(index);
  if (!self.running || term == 0 || later == self.made_members.begin()) return std::nullopt;
  // Those who are not agreed on come with the log: it may take who gets this copy to agree on them.
  const auto& [members_index, members] = *std::prev(later);
  return raft_snapshot_descriptor{index, term, index + 1, self.last_command, members_index, members};
}

std::vector<raft_member> raft_core::members() const {
  return impl_->running ? from_craft(impl_->raft.configuration) : std::vector<raft_member>();
}

std::optional<raft_role> raft_core::role_of(std::uint64_t member) const {
  const auto& all = impl_->raft.configuration;
  for (unsigned i = 0; impl_->running && i < all.n; ++i)
    if (all.servers[i].id == member) return static_cast<raft_role>(all.servers[i].role);
  return std::nullopt;
}

std::uint64_t raft_core::members_index() const {
  return impl_->running ? std::max(impl_->raft.configuration_index, impl_->raft.configuration_uncommitted_index) : 0;
}

bool raft_core::members_committed() const { return impl_->running && impl_->raft.configuration_uncommitted_index == 0; }

// ---- what a leader knows ------------------------------------------------------------------------------------------------

void raft_core::beat() {
  auto& raft = impl_->raft;
  for (unsigned i = 0; impl_->leads() && i < raft.configuration.n; ++i)
    if (auto& follower = raft.leader_state.progress[i]; follower.state == pipeline_state) follower.last_send -= raft.heartbeat_timeout;
  tick();
}

bool raft_core::writing() const {
  return !impl_->appends.empty() || (impl_->leads() && impl_->raft.commit_index < impl_->window.last_index());
}

bool raft_core::settled() const {
  const auto& self = *impl_;
  return self.leads() && self.lead.term == self.raft.current_term && self.raft.last_applied >= self.lead.begins;
}

std::int64_t raft_core::confirmed_us() const { return impl_->confirmed_us(); }

std::int64_t raft_core::impl::confirmed_us(std::uint64_t hears) const {
  return reached_by_quorum([&](std::uint64_t voter) { return voter == hears ? time.steady_us() : answer_of(voter).stamp_us; });
}

std::int64_t raft_core::impl::reached_by_quorum(function_ref<std::int64_t(std::uint64_t)> moment_of) const {
  if (!leads() || lead.term != raft.current_term) return 0;
  std::vector<std::int64_t> voters;
  for (unsigned i = 0; i < raft.configuration.n; ++i) {
    const auto& server = raft.configuration.servers[i];
    if (server.role == RAFT_VOTER) voters.push_back(moment_of(server.id));
  }
  if (voters.empty()) return 0;
  const auto quorum = voters.begin() + static_cast<std::ptrdiff_t>(voters.size() / 2);
  std::nth_element(voters.begin(), quorum, voters.end(), std::greater<>());
  return *quorum;
}

std::int64_t raft_core::caught_up_us() const {
  const auto& self = *impl_;
  if (!self.running) return 0;
  if (self.leads()) return settled() ? confirmed_us() : 0;
  return self.raft.commit_index >= self.known.index ? self.known.at_us : 0;
}

std::uint64_t raft_core::matched(std::uint64_t member) const { return impl_->matched(member); }

std::uint64_t raft_core::impl::matched(std::uint64_t member) const {
  if (!leads()) return 0;
  for (unsigned i = 0; i < raft.configuration.n; ++i)
    if (raft.configuration.servers[i].id == member) return raft.leader_state.progress[i].match_index;
  return 0;
}

}  // namespace waggle
