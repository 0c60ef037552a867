// Messages between the transport and the engine.
#include <algorithm>

#include "cluster/raft/message_codec.hpp"
#include "cluster/raft/raft_node.hpp"

namespace waggle {

result<void> raft_core::impl::hear(std::uint64_t peer, std::string_view text) {
  decoded_raft_message decoded;
  if (peer == 0 || peer == opts.self_id || !decoded.decode(peer, text)) return failure(ec::bad_request);
  const auto& message = decoded.message();
  switch (message.type) {
    case RAFT_APPEND_ENTRIES: hear_entries(decoded); break;
    case RAFT_APPEND_ENTRIES_RESULT: hear_result(decoded); break;
    case RAFT_REQUEST_VOTE: elections.receive_vote_request(message); break;
    case RAFT_TIMEOUT_NOW:
      // A leader of release 0.1.0 sends it before the entries are stored, and only once.
      if (appends.empty())
        elections.receive_invitation(message);
      else
        early_invitation.emplace(peer, text);
      break;
    default: engine.receive(message);
  }
  settle();
  return {};
}

void raft_core::impl::hear_entries(const decoded_raft_message& append) {
  const auto& message = append.message();
  // A node that applies more slowly than it receives must not hold it all. The leader sends it again.
  if (message.append_entries.n_entries > 0 && retention.is_full() && retention.held(delivered) < delivered) return;
  const bool from_leader = message.append_entries.term >= engine.term();
  if (from_leader) freshness.note_entries(append, log());
  engine.receive(message);
  if (from_leader) elections.note_leader(message.server_id);
}

void raft_core::impl::hear_result(decoded_raft_message& result) {
  if (!lead) return;
  const auto peer = result.message().server_id;
  auto& answer = result.message().append_entries_result;
  if (answer.term == lead->term) {
    lead->lease.note_answer(peer, result);
    lead->replicator.note_result(peer, answer);
  }
  // From a keepalive, the library learns only the follower's term and that it is reachable.
  if (answer.rejected == keepalive_index) answer.rejected = answer.last_log_index = 0;
  engine.receive(result.message());
  carry_out();
  if (lead && !pending_failure) lead->replicator.send_next_chunk(peer);
}

void raft_core::impl::send(raft_message message) {
  const auto peer = message.server_id;
  if (message.type == RAFT_APPEND_ENTRIES || message.type == RAFT_INSTALL_SNAPSHOT) {
    if (!lead) return;
    if (message.type == RAFT_APPEND_ENTRIES)
      lead->replicator.send_entries(peer, message.append_entries);
    else
      lead->replicator.offer_snapshot(peer);
    for (const auto lagging : lead->replicator.take_behind()) due.emplace_back([this, lagging] { behind(lagging); });
    return;
  }
  std::string bytes;
  if (message.type == RAFT_APPEND_ENTRIES_RESULT) {
    const bool to_leader = engine.follows() && engine.leader() == peer;
    encode_raft_message(message, opts.address, to_leader ? freshness.stamp_to_echo(peer, engine.term()) : 0, bytes,
                        freshness.clock_to_tell(), static_cast<std::uint16_t>(promise_ms_of(opts)));
  } else {
    if (message.type == RAFT_REQUEST_VOTE && !elections.may_disturb_leader(message.request_vote.term))
      message.request_vote.disrupt_leader = false;
    encode_raft_message(message, opts.address, 0, bytes);
  }
  transport.send_ahead(peer, std::move(bytes));
}

}  // namespace waggle
