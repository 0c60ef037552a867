// What a replica does by the clock: ticks and heartbeats, and giving up the beginning of its log.
#include <algorithm>
#include <utility>

#include "actors/protocol/peer_network.hpp"
#include "actors/replication/refusals.hpp"
#include "actors/replication/replica.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
constexpr std::int64_t tick_us = 100'000, lagging_us_max = 3'000'000;
}  // namespace

/// Of whole ticks; at the same ones for all groups of a node, whenever each has spoken last. Less than a tick only where the lease needs it.
std::int64_t replica::beat_us() const {
  auto us = std::max(tick_us, std::int64_t{1000} * node_.place.heartbeat_ms);
  if (core_) us = std::min(us, std::int64_t{1000} * core_->heartbeat_ms_max());
  return us < tick_us ? us : us - us % tick_us;
}

void replica::forget(log_index upto, told answer) {
  if (!core_) return answer(refused_write(failed_by_));
  forgetting_.push_back({std::min(upto.value, status_.applied.load()), node_.time.steady_us() + lagging_us_max, std::move(answer)});
  go_on_forgetting();
}

/// A member that has not gone past what its leader forgets needs a copy of the state: one that lags or restarts is given a moment.
void replica::go_on_forgetting() {
  std::erase_if(forgetting_, [this](forgetting& f) {
    const auto members = core_->members();
    const auto lags = [&](const raft_member& m) { return m.id != core_->leader_id() && core_->matched(m.id) <= f.upto; };
    if (!core_->is_leader() || node_.time.steady_us() >= f.at_latest_us || std::ranges::none_of(members, lags)) core_->forget(f.upto);
    if (core_->first_index() <= f.upto) return false;
    f.answer(true);
    return true;
  });
}

/// Who joins after a tenant has come or gone needs a copy of the state: by the log it would get a tenant without data, or write over another group's.
/// Likewise after an entry that was refused because of damage: it would apply that one.
void replica::note_moves() {
  tenant_crosses_ = machine_->tenants().any_open();
  const auto last = std::max(machine_->tenants().last_index(), machine_->last_refused().value);
  if (std::exchange(moved_index_, last) != last) forget(log_index(last), [](const auto&) {});
  show_members(status_, *core_);
}

result<void> replica::may_change(const change_member& wanted) const {
  using act = change_member::act;
  if (!core_) return refused_write(failed_by_);
  const bool needs_copy = wanted.what == act::add && moved_index_ >= core_->first_index();
  if (needs_copy || (tenant_crosses_ && (wanted.what == act::add || wanted.what == act::remove)))
    return failure(ec::not_ready, "A tenant is being moved; retry");
  return {};
}

/// While hardly anything is written, memory that is kept for writes goes back. The end of the log is kept for members that lag, so a lone
/// one needs none.
void replica::rest() {
  constexpr std::int64_t look_us = 10'000'000;
  constexpr std::size_t hardly_written = 1u << 20, worth_it = 4u << 20;
  const auto now_us = node_.time.steady_us();
  if (now_us < rests_us_) return;
  rests_us_ = now_us + look_us;
  const bool writes = std::exchange(logged_bytes_, 0) >= hardly_written;
  if (!writes && core_->log_bytes() >= worth_it && core_->members().size() == 1) core_->forget(status_.applied);
  const auto rest_store = [&kv = node_.kv] {
    static_cast<void>(kv.rest());
    return replica_world::shares();
  };
  if (group_ == group_id{} && !status_.disk_full) static_cast<void>(world_.run(replica_world::job_kind::apply, rest_store, [] {}));
}

void replica::tick() {
  // Not only the group writes: a manifest, a flush or a compaction may have met the failure.
  if (core_ && (node_.kv.failed() || machine_->outlived())) {
    failure why(ec::io_error);
    why.log_text = "the store failed in the background, or for another group";
    fail(why);
  }
  const bool state_wanted = node_.peers && node_.peers->wants_state(group_);
  if (core_)
    drive([&] {
      node_.time.steady_us() % beat_us() < tick_us ? core_->beat() : core_->tick();
      status_.disk_full = disk_.full();
      go_on_forgetting();
      parked_.take_overdue(node_.time.steady_us(), [](const waiting_write& w) { w.answer(refused_write(failure(ec::not_ready))); });
      watch_.end_waits(node_.time.steady_us());
      rest();
      show_members(status_, *core_);
      if (state_wanted && to_apply_.empty() && !applying_) give_state(*node_.peers, node_.kv, group_, *core_);
    });
  watch_progress();
  tick_later();
}

/// The commit index would not tell: Raft's own entries are never applied.
void replica::watch_progress() {
  constexpr std::int64_t patience_us = 60'000'000;
  const auto now_us = node_.time.steady_us();
  const std::uint64_t applied = status_.applied;
  const bool has_work = !status_.disk_full && (status_.failed || applying_);
  if (std::exchange(watched_index_, applied) != applied || !has_work) waits_since_us_.reset();
  if (has_work && !waits_since_us_) waits_since_us_ = now_us;
  const bool overdue = has_work && now_us - *waits_since_us_ >= patience_us;
  if (!status_.overdue.exchange(overdue) && overdue)
    log_event(log_level::error, "group", "a replication group has applied nothing for a minute", {{"group", group_.value}, {"applied", applied}});
}

/// Nothing was written since the last tick, and no election can be due before the next heartbeat.
bool replica::is_quiet() const {
  return core_ && core_->last_index() == ticked_index_ && core_->commit_index() == ticked_index_ && forgetting_.empty() &&
         node_.time.steady_us() + beat_us() - core_->caught_up_us() < std::int64_t{1000} * node_.place.election_timeout_ms;
}

/// All groups of a node at the same moment: so their heartbeats travel together. One that is quiet needs no ticks between them.
void replica::tick_later() {
  dozes_ = is_quiet();
  if (core_) ticked_index_ = core_->last_index();
  const auto every_us = dozes_ ? beat_us() : std::min(tick_us, beat_us());
  world_.after(std::chrono::microseconds(every_us - node_.time.steady_us() % every_us), [this, number = ++ticks_planned_] {
    if (number != ticks_planned_) return;
    dozes_ = false;
    tick();
  });
}

}  // namespace waggle
