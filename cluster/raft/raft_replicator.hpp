#pragma once
// Turns the library's AppendEntries and InstallSnapshot into what a leader sends: entries in chunks of bounded size,
// keepalives past a backlog (ADR 0071), and a call for a snapshot transfer. The library counts entries and knows
// nothing of bytes or the transport. Lives for one term in which this node leads; the core's thread.
#include <cstdint>
#include <map>
#include <vector>

#include "cluster/raft/raft_engine.hpp"
#include "cluster/raft/raft_lease.hpp"
#include "cluster/raft/raft_transport.hpp"

namespace waggle {

class raft_replicator {
 public:
  /// All of them outlive it.
  raft_replicator(const raft_options& options, const clock& time, const raft_engine& engine, const leader_lease& lease,
                  raft_transport& transport)
      : options_(options), time_(time), engine_(engine), lease_(lease), transport_(transport) {}

  /// Before the engine receives it.
  void note_result(std::uint64_t peer, const raft_append_entries_result& result);
  /// After the engine has received a result: the library takes a chunk for the whole rest of the log.
  void send_next_chunk(std::uint64_t peer);
  void send_entries(std::uint64_t peer, raft_append_entries append);
  /// The library lacks the entries that it wants to send.
  void offer_snapshot(std::uint64_t peer);

  /// Those that have answered within `ms`.
  std::vector<std::uint64_t> heard_within(int ms) const;
  /// Those found to need a snapshot transfer since the last call.
  std::vector<std::uint64_t> take_behind();

 private:
  struct follower {
    std::int64_t heard_us = 0;
    std::uint64_t log_end = 0;      ///< as its last rejection said
    std::uint64_t tried_end = 0;    ///< the last probe at that end
    bool end_conflicts = false;     ///< that probe was rejected
    std::uint64_t sent_to = 0;      ///< the last entry that the transport got
    std::uint64_t sent_after = 0;   ///< the previous index of the last message
    std::int64_t entries_us = 0;    ///< when that was sent, if it had entries
    std::uint64_t chunk_after = 0;  ///< the last message was cut; it held the entries after this one
    std::uint64_t chunk_end = 0;    ///< and up to this one; 0: it was not cut
  };

  bool repeats_too_soon(std::uint64_t peer, const raft_append_entries& append) const;
  std::uint64_t chunk_end_after(std::uint64_t previous, std::uint64_t last) const;
  raft_append_entries entries_after(std::uint64_t previous) const;
  void send_keepalive(std::uint64_t peer);
  void transmit(std::uint64_t peer, raft_append_entries append);

  const raft_options& options_;
  const clock& time_;
  const raft_engine& engine_;
  const leader_lease& lease_;
  raft_transport& transport_;
  std::map<std::uint64_t, follower> followers_;
  std::vector<std::uint64_t> behind_;
};

}  // namespace waggle
