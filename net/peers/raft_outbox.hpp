#pragma once
// The Raft messages that wait for one peer (ADR 0071). Small ones share a lane, so that the heartbeats of all groups
// travel in one request. A group whose entries would delay them gets its own lane until that has drained. Each lane has
// one sender. Owned by `peer_lines`, under its lock.
#include <deque>
#include <map>
#include <vector>

#include "net/peers/message_chunks.hpp"

namespace waggle {

class raft_outbox {
 public:
  using message = peer_wire::raft_message;
  /// A group's number, or `shared`.
  using lane_id = std::uint32_t;
  static constexpr lane_id shared = ~lane_id{0};
  static constexpr std::size_t bytes_max = 64U << 20;

  struct placement {
    lane_id lane = shared;
    bool opened = false;  ///< the lane needs a sender
    bool dropped = false;
  };
  /// `ahead`: it may overtake the group's entries.
  placement push(message next, bool ahead);
  /// Up to `raft_chunk_bytes` of messages, or a single larger one. Taking none closes the lane.
  std::vector<message> take(lane_id from);
  /// Returns how many messages were discarded.
  std::size_t clear(lane_id from);
  bool backlogged(group_id group) const { return lanes_.contains(group.value); }

 private:
  struct lane {
    std::deque<message> waiting;
    std::size_t bytes = 0;
    void add(message next) {
      bytes += next.text.size();
      waiting.push_back(std::move(next));
    }
  };
  std::map<lane_id, lane> lanes_;  ///< those that have a sender
};

}  // namespace waggle
