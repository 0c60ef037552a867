#include "cluster/raft/raft_replicator.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "cluster/raft/message_codec.hpp"

namespace waggle {
namespace {
constexpr std::size_t chunks_per_log = 32;

raft_message message_of(const raft_append_entries& append) {
  return {.type = RAFT_APPEND_ENTRIES, .append_entries = append};
}
}  // namespace

void raft_replicator::note_result(std::uint64_t peer, const raft_append_entries_result& result) {
  auto& state = followers_[peer];
  state.heard_us = time_.steady_us();
  if (result.rejected == 0) return;
  if (state.log_end != result.last_log_index) state.end_conflicts = false;
  state.log_end = result.last_log_index;
  if (result.rejected == keepalive_index) return;
  state.end_conflicts |= result.rejected == state.tried_end;
  state.chunk_end = 0;
}

void raft_replicator::send_next_chunk(std::uint64_t peer) {
  auto& state = followers_[peer];
  const auto matched = engine_.matched(peer);
  if (state.chunk_end == 0 || matched < state.chunk_end) return;
  state.chunk_end = 0;
  if (engine_.log().term_of(matched) != 0) send_entries(peer, entries_after(matched));
}

void raft_replicator::send_entries(std::uint64_t peer, raft_append_entries append) {
  const auto& log = engine_.log();
  auto& state = followers_[peer];
  if (const auto reached = std::max(state.chunk_after, engine_.matched(peer));
      state.chunk_end != 0 && append.prev_log_index > reached && log.term_of(reached) != 0)
    append = entries_after(reached);
  if (append.n_entries > 0 && append.prev_log_index + 1 < log.first_index()) {
    send_keepalive(peer);
    if (state.heard_us != 0) behind_.push_back(peer);
    return;
  }
  const bool repeats = repeats_too_soon(peer, append);
  if (repeats || transport_.backlogged(peer)) send_keepalive(peer);
  if (repeats) return;

  const auto wanted = append.prev_log_index + append.n_entries;
  const auto last = chunk_end_after(append.prev_log_index, wanted);
  append.n_entries = static_cast<unsigned>(last - append.prev_log_index);
  state.chunk_after = state.sent_after = append.prev_log_index;
  state.chunk_end = last < wanted ? last : 0;
  state.entries_us = append.n_entries > 0 ? time_.steady_us() : 0;
  if (append.n_entries > 0) state.sent_to = last;
  transmit(peer, append);
}

/// Until a follower answers, the library sends its entries again with every heartbeat.
bool raft_replicator::repeats_too_soon(std::uint64_t peer, const raft_append_entries& append) const {
  const auto& state = followers_.at(peer);
  if (append.n_entries == 0) return false;
  if (transport_.backlogged(peer) && append.prev_log_index < state.sent_to) return true;
  return append.prev_log_index == state.sent_after && state.entries_us != 0 &&
         time_.steady_us() - state.entries_us < std::int64_t{1000} * options_.heartbeat_ms;
}

/// A chunk ends in a committed entry: a follower of release 0.2.0 acknowledges no other entry of an earlier term.
std::uint64_t raft_replicator::chunk_end_after(std::uint64_t previous, std::uint64_t last) const {
  auto end = previous;
  for (std::size_t bytes = 0; end < last && bytes <= options_.log_memory_bytes_max / chunks_per_log;)
    bytes += engine_.log().at(++end).data.size();
  return end <= engine_.committed() ? end : last;
}

/// A follower that has installed a snapshot rejects what lies before its log, and the library would ask for another
/// one. So the end of its log is tried first.
void raft_replicator::offer_snapshot(std::uint64_t peer) {
  const auto& log = engine_.log();
  auto& state = followers_[peer];
  if (state.log_end >= log.first_index() && !state.end_conflicts) {
    state.tried_end = std::min(state.log_end, log.last_index());
    if (log.term_of(state.tried_end) != 0) {
      auto probe = entries_after(state.tried_end);
      probe.n_entries = 0;
      transmit(peer, probe);
      return;
    }
  }
  const auto silent_us = time_.steady_us() - state.heard_us;
  if (state.heard_us != 0 && silent_us < std::int64_t{1000} * options_.election_timeout_ms) behind_.push_back(peer);
}

raft_append_entries raft_replicator::entries_after(std::uint64_t previous) const {
  const auto& log = engine_.log();
  return {.term = engine_.term(),
          .prev_log_index = previous,
          .prev_log_term = log.term_of(previous),
          .n_entries = static_cast<unsigned>(log.last_index() - previous)};
}

/// A heartbeat names the last entry sent, so one that overtook that entry would have it sent again. A keepalive names
/// an entry that no log has. A follower of any release restarts its election timer and rejects it.
void raft_replicator::send_keepalive(std::uint64_t peer) {
  const auto term = engine_.term();
  const std::uint64_t undated = 0;
  std::string bytes;
  encode_raft_message(message_of({.term = term, .prev_log_index = keepalive_index, .prev_log_term = term}),
                      options_.address, lease_.stamp_us(), bytes, undated);
  transport_.send_ahead(peer, std::move(bytes));
}

void raft_replicator::transmit(std::uint64_t peer, raft_append_entries append) {
  const auto& log = engine_.log();
  std::vector<raft_entry> entries(append.n_entries);
  auto index = append.prev_log_index;
  for (auto& entry : entries) {
    const auto& record = log.at(++index);
    entry = {record.term,
             static_cast<raft_entry_type>(record.type),
             {const_cast<char*>(record.data.data()), record.data.size()},
             nullptr};
  }
  append.entries = entries.data();
  // A follower of release 0.2.0 would take whatever it holds after the message for committed.
  const auto committed = engine_.committed();
  append.leader_commit = std::min<raft_index>(committed, index);
  // Until an entry of its own term is committed, a leader does not know what earlier leaders have committed.
  const bool datable = append.leader_commit == committed && log.term_of(committed) == append.term;
  std::string bytes;
  encode_raft_message(message_of(append), options_.address, lease_.stamp_us(), bytes,
                      datable ? lease_.confirmed_by_clock_of(peer) : 0);
  transport_.send(peer, std::move(bytes));
}

std::vector<std::uint64_t> raft_replicator::heard_within(int ms) const {
  std::vector<std::uint64_t> peers;
  const auto since_us = time_.steady_us() - std::int64_t{1000} * ms;
  for (const auto& [peer, state] : followers_)
    if (state.heard_us != 0 && state.heard_us >= since_us) peers.push_back(peer);
  return peers;
}

std::vector<std::uint64_t> raft_replicator::take_behind() { return std::exchange(behind_, {}); }

}  // namespace waggle
