#pragma once
// The inside of raft_core: it feeds the engine, carries out its output on storage and transport, and tells the owner.
// Private to this folder; the core's thread.
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "cluster/raft/raft_core.hpp"
#include "cluster/raft/raft_elections.hpp"
#include "cluster/raft/raft_engine.hpp"
#include "cluster/raft/raft_lease.hpp"
#include "cluster/raft/raft_replicator.hpp"
#include "cluster/raft/raft_retention.hpp"

namespace waggle {

struct raft_core::impl {
  /// A write that the storage has not yet reported, or whose report the engine has not yet seen.
  struct write {
    std::uint64_t token = 0;
    std::uint64_t index = 0;  ///< an append's last entry that is still in the log; the last entry that a trim drops
    bool done = false;
  };
  struct range {
    std::uint64_t first = 0, last = 0;
  };
  struct membership_change {
    std::string members;            ///< encoded
    std::uint64_t catching_up = 0;  ///< the member that must catch up before the change is proposed
    std::uint64_t index = 0;        ///< of its entry, once it is proposed
    changed_fn done;
  };
  struct waiting_transfer {
    std::uint64_t to = 0;
    std::int64_t until_us = 0;
  };
  /// One term in which this node leads.
  struct leadership {
    explicit leadership(impl& node)
        : term(node.engine.term()),
          lease(node.opts, node.time, node.engine.log()),
          replicator(node.opts, node.time, node.engine, lease, node.transport) {}
    std::uint64_t term;
    std::optional<std::uint64_t> begins;  ///< once this entry is applied, so is all that earlier leaders committed
    leader_lease lease;
    raft_replicator replicator;
    std::optional<membership_change> change;
    std::optional<waiting_transfer> transfer;  ///< until its target has stored the whole log
  };

  impl(options given, raft_storage& its_storage, raft_transport& its_transport, const clock& its_time)
      : opts(std::move(given)), storage(its_storage), transport(its_transport), time(its_time) {}

  // raft_node.cpp
  result<void> begin(raft_storage_listener* self);
  void close(const failure& why);
  /// Carries out the engine's output, and then everything that has become due.
  void settle();
  void carry_out();
  void store_entries(const raft_output& output);
  void track_leadership(const failure& why_lost);
  bool take_next_step();
  void apply_next();
  bool start_trim();
  void append_barrier();
  void run_timers(bool beat);
  // raft_messages.cpp
  result<void> hear(std::uint64_t peer, std::string_view text);
  void hear_entries(const decoded_raft_message& append);
  void hear_result(decoded_raft_message& result);
  void send(raft_message message);
  // raft_membership.cpp
  result<void> may_change() const;
  result<void> change(const std::vector<raft_member>& members, changed_fn done, std::uint64_t catching_up = 0);
  bool advance_change();
  void end_change(const result<void>& outcome);
  bool has_quorum_without(std::uint64_t member) const;
  std::uint64_t best_successor() const;
  bool advance_transfer();

  const raft_log& log() const { return engine.log(); }
  bool leads() const { return running && lead; }
  bool settled() const { return leads() && lead->begins && delivered >= *lead->begins; }
  bool handing_over() const { return leads() && (lead->transfer || engine.transferring()); }
  bool writing() const { return !appends.empty() || (leads() && engine.committed() < log().last_index()); }

  options opts;
  raft_storage& storage;
  raft_transport& transport;
  const clock& time;
  apply_fn apply = [](std::uint64_t, std::string_view) {};
  lost_fn lost = [](std::uint64_t, std::uint64_t, const failure&) {};
  behind_fn behind = [](std::uint64_t) {};

  std::mt19937_64 random{opts.seed};
  raft_engine engine{opts, time};
  raft_elections elections{opts, time, engine};
  raft_retention retention{opts, engine.log()};
  follower_freshness freshness{opts, time, random()};
  std::optional<leadership> lead;
  raft_hard_state hard;  ///< as stored

  bool running = false;
  bool settling = false;                   ///< settle() is on the stack
  bool busy = false;                       ///< the storage, the transport or `apply` is on the stack
  bool may_trim = false;                   ///< something has happened since a trim was last considered
  std::optional<failure> pending_failure;  ///< ends the core at the next settle()
  std::optional<failure> failed;

  std::uint64_t delivered = 0;  ///< the last entry that was applied, or passed over
  std::uint64_t next_token = 1;
  std::deque<write> appends;  ///< oldest first
  std::optional<write> trim;
  std::deque<range> proposals;                                            ///< without an outcome, ascending
  std::optional<std::pair<std::uint64_t, std::string>> early_invitation;  ///< a TimeoutNow that waits for the appends
  std::deque<std::function<void()>> due;                                  ///< calls of the owner's callbacks
};

}  // namespace waggle
