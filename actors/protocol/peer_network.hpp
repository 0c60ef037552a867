#pragma once
// The other nodes, as a replication group needs them. net/peers is one; a group that is alone has none. Any thread; outlives the
// actors.
#include <cstdint>
#include <functional>
#include <string>

#include "actors/protocol/messages.hpp"
#include "actors/protocol/services.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle {

/// The state at one moment, and what a log that begins there has to know.
struct state_snapshot {
  kv_store* kv = nullptr;
  std::shared_ptr<kv_snapshot> at;
  std::string log_key, log_value;  ///< a record of `kv_family::raft_log`
};

class peer_network {
 public:
  using proposed = std::function<void(result<write_outcome>)>;

  virtual ~peer_network() = default;
  /// Best effort and bounded: what can't be sent is dropped, raft says it again. In order as long as nothing is dropped.
  virtual void send(std::uint64_t peer, group_id group, std::string raft_message) = 0;
  /// As in `raft_transport`.
  virtual void send_ahead(std::uint64_t peer, group_id group, std::string raft_message) { send(peer, group, std::move(raft_message)); }
  virtual bool backlogged(std::uint64_t, group_id) const { return false; }
  /// Has the leader propose an entry. `done` comes once, on any thread; a failure says nothing about whether it happened.
  virtual void propose_at(std::uint64_t leader, group_id group, const propose& what, proposed done) = 0;
  /// The log no longer holds what this peer needs: it has to get the state itself, unless it has applied the entry at which the
  /// log begins by now. Said again until it has.
  virtual void offer_state(std::uint64_t peer, group_id group, std::uint64_t log_begins) = 0;
  /// Somebody waits for a snapshot; the group gives one when all that is committed is applied.
  virtual bool wants_state(group_id group) const = 0;
  virtual void take_state(group_id group, state_snapshot now) = 0;
};

}  // namespace waggle
