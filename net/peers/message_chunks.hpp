#pragma once
// A large Raft message as the bodies of several `raft-chunk` calls (docs/internals/formats/raft-chunk.md). The peer
// listener owns the assembler. Any thread.
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/protocol/peer_wire.hpp"

namespace waggle {

inline constexpr std::size_t raft_chunk_bytes = 1U << 20;

/// The chunk that begins at `offset`. `transfer` differs between all messages of a sender, also across its restarts.
std::string encode_raft_chunk(const peer_wire::raft_message& message, std::uint64_t transfer, std::size_t offset);

/// Holds at most one incomplete message per peer and group.
class chunk_assembler {
 public:
  /// Returns the message that this chunk completes, if any. CORRUPT_DATA; CONFLICT if it is not the next chunk.
  result<std::vector<peer_wire::raft_message>> add(std::uint64_t peer, std::string_view body, std::int64_t now_us);
  /// Frees the messages whose senders have given up.
  void expire(std::int64_t now_us);

 private:
  struct partial {
    std::uint64_t transfer = 0;
    std::uint64_t size = 0;
    std::int64_t updated_us = 0;
    std::string bytes;
  };
  std::mutex mutex_;
  std::map<std::pair<std::uint64_t, std::uint32_t>, partial> partials_;
};

}  // namespace waggle
