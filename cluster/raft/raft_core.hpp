#pragma once
// One group's consensus: C-raft driven as a deterministic core. No threads, no clock of its own, no I/O but
// through raft_storage and raft_transport; the same code runs in the node and in the simulators.
//
//   propose ──▶ C-raft ──▶ storage.append ─ ─ ─▶ on_append_done ──▶ C-raft commits ──▶ apply(index, data) in order
//                 │ ▲                                                        │
//                 ▼ │                                                        └─ or lost(first, last, why)
//           transport.send / on_message                      set_applied ──▶ bounds what a snapshot may trim
//
// Owned by a replication group, which calls every member on one thread. Callbacks run inside the call that caused them
// and must not call back into the core, except for set_applied and the const members (`lost` may also propose).
//
// Every proposal has exactly one outcome: its index is applied, or it is in a lost range. Lost means unknown: the entry
// may be committed later, or found on disk by the next core; whoever waited must be told so or ask again by request id.
//
// A storage failure ends the core: `failed()`, all open proposals lost, no call does anything more. The owner heals the
// storage, drops the core and makes a new one from the same storage, the same path as boot.
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/limits.hpp"
#include "base/memory_budget.hpp"
#include "cluster/raft/raft_storage.hpp"
#include "cluster/raft/raft_transport.hpp"

namespace waggle {

/// A rule that the simulator can switch off, to show that it finds the resulting fault. A node keeps all of them.
enum class raft_safeguard : std::uint8_t { none, promised_lease, one_vote_per_term, configuration_at_its_index };

struct raft_options {
  std::uint64_t self_id = 1;      ///< > 0, unique in the group
  std::string address = "local";  ///< of this node, kept in the group's configuration; not empty
  group_id group;
  /// Voters of a group that begins with this start; empty: this node alone. Must hold self when not empty, and be the
  /// same on all of them. Ignored when the storage has a log.
  std::vector<raft_member> bootstrap;
  /// With an empty storage: waits until a leader adds it, instead of beginning a group.
  bool joins = false;
  int election_timeout_ms = 1000;  ///< randomised up to twice that
  int heartbeat_ms = 100;          ///< call tick() this often
  /// Above this the log is trimmed to half of it, as far as set_applied allows; at twice this, proposals are refused.
  std::size_t log_memory_bytes_max = limits::raft_log_memory_bytes_max;
  const memory_budget* memory = nullptr;  ///< if set, the log is trimmed earlier while the node's logs exceed their share
  std::uint64_t seed = 1;  ///< of election timeouts
  raft_safeguard without = raft_safeguard::none;
};

class raft_core final : public raft_storage_listener {
 public:
  using options = raft_options;
  /// `data` is valid during the call. Indexes ascend but skip raft's own entries. After a restart, entries from the
  /// last trim on are delivered again: the state machine ignores those at or below its applied index.
  using apply_fn = std::function<void(std::uint64_t index, std::string_view data)>;
  using lost_fn = std::function<void(std::uint64_t first, std::uint64_t last, const failure& why)>;
  /// A peer needs entries that this leader has trimmed: the state has to reach it outside of raft. Said again and again.
  using behind_fn = std::function<void(std::uint64_t peer)>;
  using changed_fn = std::function<void(result<void>)>;

  /// Storage, transport and time outlive the core.
  raft_core(options opts, raft_storage& storage, raft_transport& transport, const clock& time);
  ~raft_core();
  raft_core(const raft_core&) = delete;
  raft_core& operator=(const raft_core&) = delete;

  void set_apply(apply_fn apply);
  void set_lost(lost_fn lost);
  void set_behind(behind_fn behind);
  /// The state machine's batch for everything up to `index` is written: durable, or earlier in the WAL that the log
  /// uses too. Only such entries are trimmed. Say it before start (what the state machine holds) or the first time soon
  /// after: a log that begins later than that ends the core with corrupt_data.
  void set_applied(std::uint64_t index);

  /// Loads, begins a new group when there is nothing, delivers committed entries. A single voter leads at once.
  result<void> start();
  /// Ends the core in order: open proposals are lost with shutting_down. Also done by the destructor.
  void stop();

  /// Appends `entries` as one batch at consecutive indexes and returns the first, which is last_index() + 1. (Their
  /// outcome comes later, unless the storage completes inside append: then before this returns.) On error nothing was
  /// proposed and no outcome follows: no_quorum (not the leader), queue_full (apply lags), payload_too_large,
  /// validation_error (none or more than limits::proposal_batch_entries_max), shutting_down, or why the core failed.
  result<std::uint64_t> propose(std::vector<std::string> entries);
  /// Elections, heartbeats and trims. Call every heartbeat_ms.
  void tick();
  /// A tick at which a leader sends its heartbeat, due or not, to the followers that keep up: they hear how far the log is committed.
  void beat();
  /// Entries up to `index` leave the log (memory and disk) with the next ticks as soon as the state machine holds them, however
  /// small the log is; first_index() says when. Forgotten at a restart.
  void forget(std::uint64_t index);
  /// What a peer's transport sent. Malformed bytes are dropped and reported.
  result<void> on_message(std::uint64_t peer, std::string_view message);

  // Leader only, one at a time: conflict while another change is under way, no_quorum on any other node. `done` comes when the
  // change is committed, or when this core can't tell any more.
  /// A new member gets no entries until it has a role.
  result<void> add_member(std::uint64_t id, const std::string& address, changed_fn done);
  /// A voter is made when it has caught up.
  result<void> assign_role(std::uint64_t id, raft_role role, changed_fn done);
  result<void> remove_member(std::uint64_t id, changed_fn done);
  /// Asks a voter to lead from now on; 0: the one with the longest log. Proposals are refused until it does, or has not for an
  /// election timeout.
  result<void> transfer(std::uint64_t to);

  void on_append_done(std::uint64_t token, result<void> done) override;
  void on_snapshot_done(std::uint64_t token, result<void> done) override;

  bool running() const;
  bool failed() const;
  const failure& why_failed() const;  ///< only when failed()
  bool is_leader() const;
  /// It has asked another to take over, and refuses proposals until that has happened or failed.
  bool handing_over() const;
  /// Something appended is not committed yet: what is proposed after it goes together.
  bool writing() const;
  /// Leader, and all that leaders before it have committed is delivered.
  bool settled() const;
  /// When a quorum last took this core for its leader, by its steady clock; 0: it doesn't lead. What is read after that, and
  /// after what was committed by then is applied, is linearizable.
  std::int64_t confirmed_us() const;
  /// Nobody else can lead before that, by this core's steady clock: no need to ask. 0: no such promise.
  std::int64_t lease_until_us() const;
  /// A leader keeps its lease, and its followers, if it calls beat() at least this often. Voters' timeouts may be shorter than its own.
  int heartbeat_ms_max() const;
  /// When all that is committed by now was all there was to commit, as its leader said: by this core's steady clock. 0: never.
  std::int64_t caught_up_us() const;
  /// How far a member's log is known to be the leader's; 0: not known, or this core doesn't lead.
  std::uint64_t matched(std::uint64_t member) const;
  /// What a copy of the state machine needs to know of the log, when it holds all that was delivered; none when there is no log.
  std::optional<raft_snapshot_descriptor> describe_state() const;
  std::vector<raft_member> members() const;  ///< the newest configuration, committed or not; none when the core has ended
  /// In the newest configuration; none: it is no member.
  std::optional<raft_role> role_of(std::uint64_t member) const;
  /// The log entry that made the newest configuration; 0: there is none.
  std::uint64_t members_index() const;
  bool members_committed() const;
  std::uint64_t leader_id() const;  ///< 0: none known
  std::uint64_t term() const;
  std::uint64_t commit_index() const;
  std::uint64_t last_applied() const;  ///< delivered to apply
  std::uint64_t first_index() const;   ///< of the log in memory
  std::uint64_t last_index() const;
  std::size_t log_bytes() const;

 private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace waggle
