// A core's start and end, and the loop that follows every event.
#include "cluster/raft/raft_node.hpp"

#include <algorithm>

#include "cluster/raft/member_codec.hpp"

namespace waggle {
namespace {

result<void> write_first_entry(const raft_options& options, raft_storage& storage, raft_loaded_state& state) {
  auto members = options.bootstrap;
  if (members.empty()) members.push_back({options.self_id, options.address, raft_role::voter});
  auto encoded = encode_members(members);
  if (!encoded) return encoded.error();
  state.hard = {1, 0};
  const auto& first = state.entries.emplace_back(raft_record{1, raft_record_type::change, std::move(*encoded)});
  return storage.bootstrap(state.hard, {first.term, first.type, first.data});
}

bool is_sole_voter_of(const raft_loaded_state& state, std::uint64_t self) {
  const auto newest = std::find_if(state.entries.rbegin(), state.entries.rend(),
                                   [](const raft_record& entry) { return entry.type == raft_record_type::change; });
  auto members = newest != state.entries.rend() ? decode_members(newest->data)
                 : state.snapshot               ? state.snapshot->members
                                                : std::vector<raft_member>();
  std::erase_if(members, [](const raft_member& member) { return member.role != raft_role::voter; });
  return members.size() == 1 && members[0].id == self;
}

failure contradiction_of(const std::string& entry) {
  failure conflict(ec::conflict);
  conflict.log_text = "the leader contradicts " + entry +
                      ", which this node has applied: one of the nodes has lost what it had acknowledged, as after its "
                      "data were restored from a copy. Remove this node, or that one, and let it join anew";
  return conflict;
}

}  // namespace

result<void> raft_core::impl::begin(raft_storage_listener* self) {
  if (opts.self_id == 0 || opts.address.empty() || opts.heartbeat_ms <= 0 ||
      opts.heartbeat_ms >= opts.election_timeout_ms || opts.log_memory_bytes_max == 0)
    return failure::internal("raft: invalid options");
  auto state = storage.load();
  if (!state) return state.error();
  storage.attach(self);
  if (!state->empty()) {
    elections.wait_out_earlier_promise(random());
  } else if (!opts.joins) {
    if (auto written = write_first_entry(opts, storage, *state); !written) return written;
  }
  if (auto sound = check_log(*state); !sound) return sound;
  if (state->snapshot) {
    retention.restore(state->snapshot->state_index);
    delivered = state->snapshot->index;
  }
  if (auto held = retention.check_applied(); !held) return held;
  hard = state->hard;
  // The library elects a sole voter without a new term. One term for each start keeps apart the entries that two
  // starts wrote at one index: one that did not reach the disk, and its successor.
  if (is_sole_voter_of(*state, opts.self_id)) state->hard = {hard.term + 1, opts.self_id};
  engine.start(std::move(*state));
  running = true;
  return {};
}

void raft_core::impl::close(const failure& why) {
  running = false;
  storage.attach(nullptr);
  appends.clear();
  track_leadership(why);
  while (!due.empty()) {
    const auto tell = std::move(due.front());
    due.pop_front();
    tell();
  }
}

// ---- the engine's output

void raft_core::impl::carry_out() {
  const auto output = engine.take_output();
  if (pending_failure) return;
  if (output.contradicted) {
    pending_failure = contradiction_of("an entry");
  } else if (output.error != 0) {
    pending_failure = failure::internal(std::string("raft: ") + raft_strerror(output.error));
  } else if (output.truncated && output.append_from <= retention.applied().value_or(0)) {
    pending_failure = contradiction_of("entry " + std::to_string(output.append_from));
  } else if (const auto next = engine.hard_state(); next != hard) {
    if (auto saved = storage.set_hard_state(next); saved)
      hard = next;
    else
      pending_failure = saved.error();
  }
  if (pending_failure) return;
  track_leadership(failure(ec::no_quorum));
  const bool was_busy = std::exchange(busy, true);
  if (output.append_from != 0) store_entries(output);
  for (const auto& message : output.messages)
    if (!pending_failure) send(message);
  busy = was_busy;
}

void raft_core::impl::store_entries(const raft_output& output) {
  if (output.truncated) {
    for (auto& append : appends) append.index = std::min(append.index, output.append_from - 1);
    storage.truncate(output.append_from);
  }
  std::vector<raft_record_view> views;
  views.reserve(log().last_index() - output.append_from + 1);
  for (auto index = output.append_from; index <= log().last_index(); ++index) {
    const auto& entry = log().at(index);
    views.push_back({entry.term, entry.type, entry.data});
  }
  appends.push_back({next_token, log().last_index()});
  storage.append(next_token++, output.append_from, views);
}

void raft_core::impl::track_leadership(const failure& why_lost) {
  const bool engine_leads = running && engine.leads();
  if (lead && (!engine_leads || lead->term != engine.term())) {
    for (const auto open : std::exchange(proposals, {}))
      due.emplace_back([this, open, why_lost] { lost(open.first, open.last, why_lost); });
    if (lead->change) end_change(failure(ec::no_quorum));
    lead.reset();
  }
  if (engine_leads && !lead) lead.emplace(*this);
}

// ---- what becomes due

void raft_core::impl::settle() {
  if (busy || !running) return;
  carry_out();
  if (settling) return;
  settling = true;
  while (running && take_next_step())
    if (running) carry_out();
  settling = false;
}

bool raft_core::impl::take_next_step() {
  if (pending_failure) {
    failed = std::exchange(pending_failure, std::nullopt);
    failed->log_text.insert(0, "group " + std::to_string(opts.group.value) + ": ");
    close(*failed);
  } else if (!due.empty()) {  // a proposal is lost before another entry is applied at its index
    const auto tell = std::move(due.front());
    due.pop_front();
    tell();
  } else if (lead && !lead->begins) {
    // The library adds a barrier only if it knows of uncommitted entries. A node that is alone needs none.
    if (log().term_of(log().last_index()) != lead->term && log().newest().members.size() > 1) append_barrier();
    lead->begins = log().last_index();
  } else if (delivered < engine.committed()) {
    apply_next();
  } else if (!appends.empty() && appends.front().done) {
    engine.persisted(appends.front().index);
    appends.pop_front();
  } else if (trim && trim->done) {
    engine.trim_to(std::exchange(trim, std::nullopt)->index);
  } else if (early_invitation && appends.empty()) {
    const auto [leader, text] = *std::exchange(early_invitation, std::nullopt);
    static_cast<void>(hear(leader, text));
  } else if (!lead || (!advance_change() && !advance_transfer())) {
    return start_trim();
  }
  return true;
}

/// Applies committed commands, up to the next entry of another type.
void raft_core::impl::apply_next() {
  may_trim = true;
  const auto committed = engine.committed();
  busy = true;
  while (running && !pending_failure && delivered < committed &&
         log().at(delivered + 1).type == raft_record_type::command) {
    const auto index = delivered + 1;
    if (!proposals.empty() && proposals.front().first == index) {
      proposals.front().first = index + 1;
      if (index == proposals.front().last) proposals.pop_front();
    }
    retention.note_delivered(index);
    apply(index, log().at(index).data);
    delivered = index;
  }
  busy = false;
  if (!running || pending_failure || delivered == committed) return;
  if (log().at(++delivered).type != raft_record_type::change) return;
  if (lead && lead->change && lead->change->index == delivered) end_change({});
  engine.commit_configuration(delivered);
}

/// The state is in the store already, so a snapshot is only its descriptor.
bool raft_core::impl::start_trim() {
  if (trim || !std::exchange(may_trim, false)) return false;
  const auto last_dropped = retention.trim_index(delivered);
  if (last_dropped == 0) return false;
  const auto index = retention.held(delivered);
  const auto& configuration = log().configuration_at(index);
  trim = {next_token, last_dropped};
  storage.save_snapshot(next_token++, {index, log().term_of(index), last_dropped + 1,
                                       std::min(retention.last_command(), retention.applied().value_or(0)),
                                       configuration.index, configuration.members});
  return true;
}

void raft_core::impl::append_barrier() { engine.submit(raft_record_type::barrier, {std::string(8, '\0')}); }

void raft_core::impl::run_timers(bool beat) {
  may_trim = true;
  if (!lead) {
    elections.tick();
    settle();
    return;
  }
  // The library stops pipelining to a follower that has not answered since the previous tick, however recent that was.
  for (const auto peer : lead->replicator.heard_within(opts.election_timeout_ms / 2)) engine.note_contact(peer);
  if (beat)
    engine.beat();
  else
    engine.tick();
  settle();
  // The last entry is never trimmed. If it should be, a barrier takes its place.
  if (!leads() || trim || writing() || handing_over() || retention.trim_index(delivered + 1) == 0) return;
  append_barrier();
  settle();
}

}  // namespace waggle
