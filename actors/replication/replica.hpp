#pragma once
// This node's part in a replication group: one raft core, its log, its state machine, and who waits for what. It has no threads,
// timers or actors of its own, so the simulator (tests/sim) runs the same code on virtual time.
//
//   propose ─▶ pending ─(one log write at a time; what arrives meanwhile is the next batch)─▶ raft log, fsync
//                                                                                               │ commit
//   writer ◀── outcome ◀── shards and catalogs have taken the changes ◀── state machine, one batch ◀┘
//
// With other nodes the log is shared: the leader proposes, the others pass writes on to it, and all apply the same entries.
// All calls, and all that the world calls back, come on one thread.
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <vector>

#include "actors/protocol/group_status.hpp"
#include "actors/protocol/messages.hpp"
#include "actors/protocol/services.hpp"
#include "actors/replication/disk_guard.hpp"
#include "actors/replication/group_commit.hpp"
#include "actors/replication/membership.hpp"
#include "actors/replication/parked_writes.hpp"
#include "actors/replication/passed_on.hpp"
#include "actors/replication/state_watch.hpp"
#include "actors/replication/write_queue.hpp"
#include "actors/replication/write_window.hpp"
#include "cluster/raft/raft_core.hpp"
#include "cluster/raft/rocks_raft_storage.hpp"

namespace waggle {

/// What a replica asks of its surroundings.
class replica_world {
 public:
  using call = std::function<void()>;

  using shares = std::vector<std::pair<tenant_id, std::uint64_t>>;
  /// Returns for whom it has worked, and in what proportion.
  using job = std::function<shares()>;
  enum class job_kind : std::uint8_t { log, apply };

  /// `work` where it may block, then `done` on the replica's thread, later. A failure: the node stops, and calls neither.
  virtual result<void> run(job_kind kind, job work, call done) = 0;
  /// On the replica's thread, later.
  virtual void after(std::chrono::microseconds pause, call done) = 0;
  /// The same for who is on another thread. The replica lives as long as this function.
  virtual std::function<void(call)> way_back() = 0;
  /// In the job that has applied the batch: new forks get their sources' segment files.
  virtual void link_files(const applied_batch&) {}
  /// Shards and catalogs that are in memory take what changed; `done` when all have, at once if there are none.
  virtual void tell(applied_batch& changes, call done) = 0;
  /// Only the simulator's mutants name one.
  virtual raft_safeguard disabled_safeguard() const { return raft_safeguard::none; }

 protected:
  ~replica_world() = default;
};

class replica {
 public:
  using writer = passed_on_writes::writer;
  using told = std::function<void(result<bool>)>;

  /// All of them outlive it.
  replica(const group_services& node, group_id group, group_status& status, replica_world& world);

  ~replica();
  replica(const replica&) = delete;
  replica& operator=(const replica&) = delete;

  /// Once, first.
  void start();
  /// Answered once: when the entry is durable on a quorum, committed, applied and visible here; or why not.
  void take(const propose& what, writer answer);
  /// What other members' cores say. A failure: nothing here can listen.
  result<bool> hear(const peer_said& said);
  void change(const change_member& wanted, told answer);
  /// The group's leader says that this node has no part in it.
  void hear_news(const group_news& news);
  /// Answered when nothing of what was applied up to that entry is left in the log, in memory or as keys of the store.
  void forget(log_index upto, told answer);
  /// Gives up what it has in memory, does `how` where that may block, again and again until it succeeds, and reads everything anew.
  void exchange_state(std::function<result<void>()> how);
  void show(const show_state& wanted, told answer);

 private:
  struct opened_state;
  struct waiting_write {
    propose what;
    writer answer;
  };

  void open();
  void retry_open();
  void opened(opened_state& state);
  rocks_raft_storage::executor storage_executor();
  void begin_core();
  void not_opened(const failure& why);
  void show_failed();
  void fail(failure why);
  void begin_anew(const failure& why);

  /// 0: nobody is known to lead.
  std::uint64_t leader() const;
  void find_leader();
  void pass_on(const propose& what, writer answer);
  void drive(function_ref<void()> step);
  void pump();
  void notify_waiters();
  void update_windows();
  bool has_open_window();
  bool enough_gathered();
  void append();
  void go_on_forgetting();
  void note_moves();
  result<void> may_change(const change_member& wanted) const;

  void start_apply();
  void park_refused(const applied_batch& batch, std::vector<committed_entry>& entries);
  void applied(result<applied_batch>& batch);
  void tell_and_answer(applied_batch batch);
  void rest();
  void tick();
  std::int64_t beat_us() const;
  bool is_quiet() const;
  void watch_progress();
  void tick_later();

  const group_services& node_;
  const group_id group_;
  group_status& status_;
  replica_world& world_;
  disk_guard disk_;
  group_transport transport_;
  std::unique_ptr<rocks_raft_storage> storage_;
  std::unique_ptr<raft_core> core_;
  std::unique_ptr<state_machine> machine_;
  std::tuple<bool, bool, bool, bool, std::uint64_t, std::uint64_t> notified_role_;
  failure failed_by_;
  std::int64_t not_before_us_ = 0;  ///< it is opened again
  std::function<result<void>()> exchange_;  ///< before the store is read
  std::uint64_t exchanges_ = 0;             ///< asked for so far
  bool stopping_ = false;         ///< the node's pools have refused work; nothing is written from then on
  std::uint64_t generation_ = 0;  ///< completions of an earlier core are ignored

  write_queue<waiting_write> pending_;
  std::map<std::uint64_t, writer> in_log_;
  parked_writes<waiting_write> parked_;
  replica_world::shares logged_for_;  ///< the bytes of the next log write
  bool peer_waits_ = false;  ///< for one of them, which it answers when it has applied it
  group_commit gathering_;
  write_window write_window_;
  bool awaits_pause_ = false;  ///< a timer is set for the end of a tenant's pause
  struct forgetting {
    std::uint64_t upto;
    std::int64_t at_latest_us;
    told answer;
  };
  std::vector<forgetting> forgetting_;
  bool tenant_crosses_ = false;    ///< as the state machine had it after its last batch, as the next one
  std::uint64_t moved_index_ = 0;  ///< residences::last_index
  passed_on_writes passed_on_;
  told_elsewhere elsewhere_;

  std::vector<committed_entry> to_apply_;
  std::vector<log_index> applied_indexes_;
  std::function<void()> leaves_;  ///< another takes over when nothing is under way that it may lack
  bool applying_ = false;
  state_watch watch_;
  std::size_t telling_ = 0;  ///< batches that are applied, and not yet shown by every shard
  std::map<std::uint64_t, std::int64_t> fresh_when_shown_;  ///< by applied index: since when this node knew of all there was
  bool had_state_ = false;   ///< when it was opened
  std::int64_t rests_us_ = 0;        ///< when it looks whether it has much to do
  std::uint64_t logged_bytes_ = 0;   ///< since it looked last
  std::uint64_t ticks_planned_ = 0;  ///< only the last one takes place
  std::uint64_t ticked_index_ = 0;   ///< where the log ended when it was planned
  bool dozes_ = false;               ///< that one is the next heartbeat's
  std::uint64_t watched_index_ = 0;
  std::optional<std::int64_t> waits_since_us_;  ///< to apply what follows that index
  std::int64_t led_us_ = 0;  ///< somebody was known to lead
};

}  // namespace waggle
