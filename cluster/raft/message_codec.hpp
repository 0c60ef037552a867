#pragma once
// Raft messages as bytes, version 1; every read is bounded. Private to the core.
//
//   version(1) type(1) sender's address(text), then by type (integers little endian):
//   append entries   term prev_index prev_term commit stamp (8 each), count(varint), {term(8) type(1) data(text)}*
//   its result       term rejected last_index stamp (8 each)
//   request vote     term candidate last_index last_term (8 each), disrupt(1) pre_vote(1)
//   its result       term(8) granted(1) kind(1: pre-vote, 2: vote, 0: unknown)
//   timeout now      term last_index last_term (8 each)
//
// A stamp is the leader's steady clock in microseconds, negative when no quorum has confirmed it for an election timeout; the result
// brings back the newest one that its sender has seen, without the sign.
// Append entries and its result also carry a moment by the follower's clock (8 bytes), behind the address and a zero byte: older nodes
// read an address up to there. In a result, the milliseconds for which the follower withholds its vote follow (2 bytes); release 0.1.0
// neither writes nor reads them.
// There is no install snapshot: a peer that needs one is brought up to date outside of raft.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/craft.hpp"

namespace waggle {

/// The previous index of a keepalive, and so the rejected index of its result (ADR 0071). No log reaches it.
inline constexpr raft_index keepalive_index = raft_index{1} << 62;

/// False for a message that has no form here.
bool encode_raft_message(const raft_message& message, std::string_view sender_address, std::int64_t stamp_us,
                         std::string& out, std::optional<std::uint64_t> follower_us = {}, std::uint16_t promise_ms = 0);

/// A decoded message; its entries point into the bytes that it was decoded from.
class decoded_raft_message {
 public:
  decoded_raft_message() = default;
  decoded_raft_message(const decoded_raft_message&) = delete;
  decoded_raft_message& operator=(const decoded_raft_message&) = delete;

  /// False: malformed.
  bool decode(std::uint64_t sender, std::string_view bytes);
  raft_message& message() { return message_; }
  const raft_message& message() const { return message_; }
  std::int64_t stamp_us() const { return stamp_us_; }  ///< 0: it carries none
  std::optional<std::uint64_t> follower_us() const { return follower_us_; }  ///< none: from an older node
  std::optional<std::uint16_t> promise_ms() const { return promise_ms_; }    ///< likewise

 private:
  bool decode_entries(class byte_reader& in);
  raft_message message_{};
  std::string address_;
  std::int64_t stamp_us_ = 0;
  std::optional<std::uint64_t> follower_us_;
  std::optional<std::uint16_t> promise_ms_;
  std::vector<raft_entry> entries_;
};

}  // namespace waggle
