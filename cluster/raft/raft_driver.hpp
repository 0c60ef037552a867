#pragma once
// The inside of raft_core: C-raft's instance, the callbacks it asks for, and what is under way. Private to the core.
#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <random>

#include "cluster/raft/craft.hpp"
#include "cluster/raft/log_window.hpp"
#include "cluster/raft/raft_core.hpp"
#include "storage/kv/function_ref.hpp"

namespace waggle {

class decoded_raft_message;

/// How fast a clock runs at least, by another one.
inline constexpr std::int64_t clock_percent_min = 80;
/// A follower promises its leader to vote for nobody else for a while. Both bounds are part of the protocol. The lower one is the
/// shortest election timeout of release 0.1.0, which states no promise. A restarted node waits out the upper one, because it does
/// not know what its timeout was before.
inline constexpr int promise_ms_min = 50, promise_ms_max = 1000;

/// Copies into memory that C-raft may free.
raft_buffer copy_buffer(std::string_view data);
/// False when an id or address is not valid or not unique; `out` is to be closed either way.
bool to_craft(const std::vector<raft_member>& members, raft_configuration& out);
/// As a log entry of type `change` has them. INTERNAL_ERROR when there are none, or a number comes twice.
result<std::string> encode_members(const std::vector<raft_member>& members);
std::vector<raft_member> from_craft(const raft_configuration& configuration);
std::vector<raft_member> decode_members(std::string_view data);

struct raft_core::impl {
  struct append_under_way {
    std::uint64_t token;
    raft_io_append* request;
  };
  struct snapshot_under_way {
    std::uint64_t token;
    raft_io_snapshot_put* request;
    std::uint64_t trim_index;
  };
  struct completion {
    std::uint64_t token;
    bool snapshot;
  };
  /// The newest answer of a peer to what this core says as the leader.
  struct answer {
    std::int64_t stamp_us = 0;   ///< what it answers
    std::int64_t came_us = 0;
    std::uint64_t clock_us = 0;  ///< the peer's, when it was sent; 0: an older node, which does not tell
    int promise_ms = 0;          ///< counted from stamp_us
  };
  /// Of the term in which this core leads.
  struct leadership {
    std::uint64_t term = 0;
    std::uint64_t begins = 0;  ///< all that was there when it began
    bool given_away = false;   ///< a peer may lead any moment
    std::map<std::uint64_t, answer> heard;  ///< by peer
    std::map<std::uint64_t, std::string> early = {};  ///< each peer's newest answer that came before an entry of this term was on disk
  };
  /// The newest word of a leader.
  struct word {
    std::uint64_t leader = 0;
    std::uint64_t term = 0;
    std::int64_t stamp_us = 0;  ///< by the leader's clock
  };
  /// All that was committed at a moment, by this core's clock, reaches to here.
  struct known_commit {
    std::int64_t at_us = 0;
    std::uint64_t index = 0;
  };
  struct change_request {
    raft_change raw;
    impl* core;
    changed_fn done;
  };
  struct range {
    std::uint64_t first, last;
  };

  options opts;
  raft_storage& storage;
  raft_transport& transport;
  const clock& time;
  apply_fn apply = [](std::uint64_t, std::string_view) {};
  lost_fn lost = [](std::uint64_t, std::uint64_t, const failure&) {};

  raft_io io{};
  raft_fsm fsm{};
  struct raft raft {};
  raft_io_tick_cb on_tick = nullptr;
  raft_io_recv_cb on_recv = nullptr;
  raft_loaded_state loaded;
  raft_hard_state hard;
  log_window window;
  std::mt19937_64 random;

  bool running = false;
  int depth = 0;                           ///< > 0: C-raft is on the stack
  bool settling = false;                   ///< settle() is on the stack
  std::optional<failure> pending_failure;  ///< happened inside C-raft; acted on once it has returned
  std::optional<failure> failed;

  std::uint64_t next_token = 1;
  std::deque<append_under_way> appends;  ///< oldest first
  std::optional<snapshot_under_way> snapshot;
  std::deque<completion> completions;    ///< arrived, not yet told to C-raft
  std::deque<raft_io_send*> sent;        ///< their callbacks are due: C-raft must have returned from send first
  std::deque<range> proposals;           ///< without an outcome, ascending
  std::optional<std::uint64_t> applied;  ///< unknown until the owner says; then nothing is trimmed
  std::uint64_t restored = 0;            ///< the log on disk began after this command
  std::uint64_t last_command = 0;        ///< the last one delivered, now or before the trim
  std::uint64_t snapshot_index = 0;      ///< what the snapshot being taken covers
  std::uint64_t forget_to = 0;           ///< these entries shall go
  behind_fn behind = [](std::uint64_t) {};
  leadership lead;
  word heard_leader;
  known_commit known;
  std::map<std::uint64_t, std::vector<raft_member>> made_members;  ///< by entry, since the last trim
  const std::uint64_t clock_begins;  ///< others are told its clock plus this, which no other life has
  std::uint64_t invited_to = 0;     ///< the term in which a leader has asked this core to campaign
  std::int64_t votes_from_us = 0;   ///< a life before this one may have promised its vote until then
  std::optional<std::pair<std::uint64_t, std::string>> early_invitation;  ///< sender and TimeoutNow; waits for the appends
  std::deque<std::function<void()>> due;  ///< told to the owner when C-raft has returned

  impl(options o, raft_storage& s, raft_transport& t, const clock& c)
      : opts(std::move(o)), storage(s), transport(t), time(c), random(opts.seed), clock_begins(random()) {}

  static impl& of(raft_io* io) { return *static_cast<impl*>(io->impl); }
  static impl& of(raft_fsm* fsm) { return *static_cast<impl*>(fsm->data); }

  /// Runs `f`, which calls into C-raft, then whatever that made due.
  template <class F>
  void enter(F&& f) {
    ++depth;
    f();
    --depth;
    settle();
  }
  void settle();
  void deliver(const completion& c);
  void report_lost(const failure& why);
  void close(const failure& why);
  void set_up_io();
  void set_up_fsm();
  result<void> check_applied() const;
  result<void> begin(raft_storage_listener* self);
  result<void> bootstrap();
  result<void> open_new_term();

  int save_hard_state(const raft_hard_state& next);
  int load(raft_snapshot** snapshot, raft_entry** entries, std::size_t* n);
  void append(raft_io_append* request, const raft_entry* entries, unsigned n);
  int put_snapshot(raft_io_snapshot_put* request, const raft_snapshot* taken);
  int send(raft_io_send* request, const raft_message& message);
  int plan_snapshot(raft_buffer** buffers, unsigned* n);
  void apply_command(std::string_view data);
  void fire_pending();
  // raft_leadership.cpp
  result<void> hear(std::uint64_t peer, std::string_view text);
  bool has_stored_own_entry() const { return window.term_of(raft.last_stored) == raft.current_term; }
  bool may_hear(std::uint64_t peer, const decoded_raft_message& message);
  bool can_store(const raft_append_entries& sent_entries) const;
  void give_up_silent_leader();
  void take_turn_to_campaign();
  void send_keepalive(raft_message heartbeat);
  bool pipelines_to(std::uint64_t peer) const;
  bool cut_to_part(raft_message& entries);
  bool skip_to_snapshot(raft_message& message) const;
  struct {
    std::uint64_t index = 0, term = 0;
  } installed;  ///< the snapshot that the core started from
  void continue_behind_copy(std::uint64_t peer, std::uint64_t last);
  /// `hears`: a member that will have taken this core for the leader, if what is about to be said counts.
  std::int64_t confirmed_us(std::uint64_t hears = 0) const;
  /// The latest moment that a quorum of voters reaches; 0 when this core does not lead.
  std::int64_t reached_by_quorum(function_ref<std::int64_t(std::uint64_t)> moment_of) const;
  std::uint64_t matched(std::uint64_t member) const;
  std::int64_t stamp_for(const raft_message& message) const;
  std::optional<std::uint64_t> follower_clock_for(const raft_message& message) const;
  void date_commit(const decoded_raft_message& received);
  void undo_members(std::uint64_t from);
  void find_uncommitted_members();
  void receive(raft_message& message);
  bool could_decide_without(std::uint64_t member) const;
  void begin_term();
  void append_barrier();
  void tell_behind();
  result<void> change(const std::function<int(raft_change*, raft_change_cb)>& begin, changed_fn done);
  // raft_elections.cpp
  bool must_store_first() const;
  void run_timers();
  bool may_vote(const raft_request_vote& request) const;
  /// The voter with the longest stored log, and among those the last to answer; 0: there is none.
  std::uint64_t best_successor() const;
  bool may_invite(std::uint64_t successor) const;
  void end_earlier_transfer();
  answer answer_of(std::uint64_t member) const;

  bool keeps(raft_safeguard rule) const { return opts.without != rule; }
  int promise_ms() const { return std::min(opts.election_timeout_ms, promise_ms_max); }
  bool leads() const { return running && raft.state == RAFT_LEADER; }
  /// The state machine holds everything up to here, given that C-raft has delivered everything up to `delivered`.
  std::uint64_t held_by_state_machine(std::uint64_t delivered) const {
    if (!applied) return 0;
    return *applied >= last_command ? delivered : std::min(*applied, delivered);
  }
  /// Entry `held` itself stays: a follower that continues behind it is asked for its term.
  log_window::trim plan_trim(std::uint64_t held) const {
    if (held < 2) return {0, 0};
    const auto plan = window.plan_trim(retained_bytes_max() / 2, held - 1);
    return forgets() && forget_to > plan.index ? window.plan_trim(0, std::min(forget_to, held - 1)) : plan;
  }
  /// A trim frees at least 1/8 of the limit: no snapshot per commit.
  bool worth_it(const log_window::trim& plan) const {
    return plan.freed_bytes > 0 && (forgets() || plan.freed_bytes >= retained_bytes_max() / 8);
  }
  bool forgets() const { return window.first_index() <= forget_to && window.bytes() > 0; }
  bool to_be_trimmed() const { return window.bytes() > retained_bytes_max() || forgets(); }
  std::size_t retained_bytes_max() const {
    return std::min<std::size_t>(opts.log_memory_bytes_max, opts.memory ? opts.memory->raft_log_allowance() : memory_budget::unlimited);
  }
};

}  // namespace waggle
