#include "consensus_checks.hpp"

#include "cluster/raft/message_codec.hpp"
#include "timeline.hpp"

namespace waggle::sim {

void consensus_checks::check_message(group_id group, std::uint64_t from, std::uint64_t to,
                                     std::string_view raft_message) {
  decoded_raft_message decoded;
  if (!decoded.decode(from, raft_message))
    throw violation("node " + std::to_string(from) + " sent a malformed message");
  const auto& message = decoded.message();
  if (message.type == RAFT_REQUEST_VOTE) {
    if (!message.request_vote.pre_vote) check_vote(group, message.request_vote.term, from, from);
  } else if (message.type == RAFT_REQUEST_VOTE_RESULT) {
    const auto& vote = message.request_vote_result;
    if (vote.vote_granted && !vote.pre_vote) check_vote(group, vote.term, from, to);
  } else if (message.type == RAFT_APPEND_ENTRIES_RESULT) {
    if (message.append_entries_result.rejected == keepalive_index) ++keepalives_;
  } else if (message.type == RAFT_APPEND_ENTRIES) {
    const auto term = message.append_entries.term;
    if (leaders_.try_emplace({group, term}, from).first->second != from)
      throw violation("term " + std::to_string(term) + " has two leaders");
  }
}

void consensus_checks::check_vote(group_id group, std::uint64_t term, std::uint64_t voter, std::uint64_t candidate) {
  if (votes_.try_emplace({group, term, voter}, candidate).first->second != candidate)
    throw violation("node " + std::to_string(voter) + " voted twice in term " + std::to_string(term));
}

void consensus_checks::check_members(group_id group, const group_news& news) {
  std::string listed;
  for (const auto& one : news.members) listed += " " + std::to_string(one.id) + (one.votes ? "" : "?");
  const auto& agreed = members_.try_emplace({group, news.members_index}, listed).first->second;
  if (agreed != listed)
    throw violation("entry " + std::to_string(news.members_index) + " made the members" + agreed +
                    ", but the leader of term " + std::to_string(news.term) + " has" + listed);
}

}  // namespace waggle::sim
