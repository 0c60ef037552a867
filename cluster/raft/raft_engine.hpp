#pragma once
// C-raft's step function and the log that it works on: an event goes in, and what must be stored and sent comes out.
// This is the only code that calls the library's instance, and it uses the public interface alone. ADR 0126 lists the
// library's faults that are covered here. No I/O; owned by one core.
#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "cluster/raft/craft.hpp"
#include "cluster/raft/raft_core.hpp"
#include "cluster/raft/raft_log.hpp"

namespace waggle {

/// What the events since the last `take_output` ask of the owner. A changed hard state is stored before any of it.
struct raft_output {
  std::uint64_t append_from = 0;  ///< the log is new from this entry on; 0: unchanged
  bool truncated = false;         ///< other entries stood there before
  bool contradicted = false;      ///< another leader contradicts a committed entry, or this node's leadership
  int error = 0;                  ///< C-raft's code of another fault that ends the core
  /// An AppendEntries message has no entries yet: `n_entries` says how many of the log's belong in it.
  std::vector<raft_message> messages;
};

class raft_engine {
 public:
  /// Both outlive the engine.
  raft_engine(const raft_options& options, const clock& time);
  ~raft_engine();
  raft_engine(const raft_engine&) = delete;
  raft_engine& operator=(const raft_engine&) = delete;

  /// `state` has passed `check_log`.
  void start(raft_loaded_state state);
  /// Starts anew as a follower, from the log in memory, all of which counts as stored.
  void restart(const raft_hard_state& hard);

  void receive(const raft_message& message);
  /// Answers a vote request with yes, without asking the library. The whole log must be stored.
  void grant_vote(const raft_message& request);
  /// The peer is reachable. Says nothing about its log.
  void note_contact(std::uint64_t peer);
  /// Runs the timers that are due.
  void tick();
  /// A leader's tick at which all heartbeats are due.
  void beat();
  /// A voter starts a pre-vote now, unless it is still storing entries.
  void campaign();
  /// The same without asking for votes: a follower withholds its own until it has done this.
  void forget_leader();
  /// 0, or C-raft's reason for refusing.
  int submit(raft_record_type type, std::vector<std::string> entries);
  int transfer(std::uint64_t to);
  void start_catch_up(std::uint64_t member);
  /// The log is on disk up to `index`.
  void persisted(std::uint64_t index);
  /// The configuration that holds at `index` is committed.
  void commit_configuration(std::uint64_t index);
  /// Drops the entries up to and including `index`.
  void trim_to(std::uint64_t index);
  raft_output take_output();

  const raft_log& log() const { return log_; }
  raft_hard_state hard_state() const { return {term(), raft_voted_for(&raft_)}; }
  std::uint64_t term() const { return raft_current_term(&raft_); }
  /// Of the last entry, or of the snapshot that stands for it.
  std::uint64_t last_term() const { return term_at(log_.last_index()); }
  bool leads() const { return ::raft_state(&raft_) == RAFT_LEADER; }
  bool follows() const { return ::raft_state(&raft_) == RAFT_FOLLOWER; }
  std::uint64_t leader() const;
  std::uint64_t stored() const { return stored_; }
  /// Never beyond this node's disk, although a quorum of other nodes may be ahead of it.
  std::uint64_t committed() const;
  std::uint64_t matched(std::uint64_t member) const;
  bool transferring() const { return raft_transferee(&raft_) != 0; }
  /// One of RAFT_CATCH_UP_*.
  int catch_up_status(std::uint64_t member) const;

 private:
  struct position {
    std::uint64_t index = 0, term = 0;
  };

  int step(raft_event event, std::vector<std::string>* submitted = nullptr);
  void require(int code);
  void take_entries(const raft_update& update, std::vector<std::string>* submitted);
  void receive_entries(raft_message message);
  bool receive_piece(raft_message message);
  void skip_compacted(raft_append_entries& append) const;
  raft_snapshot_metadata metadata_at(position end) const;
  std::uint64_t term_at(std::uint64_t index) const;

  const raft_options& options_;
  const clock& time_;
  mutable struct raft raft_{};  // some of its getters are not const
  bool open_ = false;
  unsigned random_;
  raft_log log_;
  position snapshot_;  ///< as the library knows it
  std::uint64_t stored_ = 0;
  std::uint64_t committed_ = 0;
  raft_output output_;
};

}  // namespace waggle
