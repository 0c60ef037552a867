#include "actors/cluster/upgrade_service.hpp"

#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "actors/client/node_records.hpp"
#include "actors/cluster/upgrade_registry.hpp"
#include "actors/protocol/group_status.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "cluster/control/member_book.hpp"
#include "storage/format_gate.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

upgrade_service::upgrade_service(parts with)
    : with_(with), started_ms_(with_.time.unix_ms()), tasks_(with_.rt, "upgrade") {}

void upgrade_service::start() {
  std::promise<void> done;
  const auto recorded = done.get_future();
  tasks_.spawn(first_step(std::move(done)));
  recorded.wait_for(std::chrono::seconds(2));
  if (!format_gate::allows(format_gate::newest))
    log_event(log_level::info, "upgrade", "the upgrade is not finalized; see `wagglectl upgrade status`",
              {{"active_protocol", format_gate::active_version().load()}});
}

task_group::task upgrade_service::first_step(std::promise<void> done) {
  co_await step();
  done.set_value();
  tasks_.every(std::chrono::seconds(1), [this] { return step(); });
}

task_group::task upgrade_service::step() {
  if (with_.control_group.leader != 0 && !with_.control_group.failed) {
    auto updating = update([](upgrade_state&) {}, false);
    auto done = co_await std::move(updating);
    if (done && is_due(with_.registry.current().state)) done = co_await finalize_if(true);
    if (const auto now_ms = with_.time.unix_ms(); !done && now_ms >= next_warning_ms_) {
      constexpr std::int64_t warning_interval_ms = 600'000;
      next_warning_ms_ = now_ms + warning_interval_ms;
      log_event(log_level::warn, "upgrade", "the upgrade cannot proceed yet", {{"why", done.error().message}});
    }
  }
  if (with_.registry.is_saved()) co_return;
  auto save = [this] {
    with_.registry.save();
    return true;
  };
  static_cast<void>(co_await run_blocking(with_.rt, save));
}

std::vector<std::uint64_t> upgrade_service::peers_below(std::uint32_t version) const {
  std::vector<std::uint64_t> ids;
  if (!with_.peers) return ids;
  for (const auto& member : with_.members.all())
    if (!member.removed && member.id != with_.peers->self() && member.speaks < version) ids.push_back(member.id);
  return ids;
}

upgrade_state upgrade_service::reconciled(const upgrade_state& state) const {
  // This node counts as its record has it, so that all members come to the same result.
  auto supported = format_gate::newest;
  while (with_.peers && with_.members.first_below(supported) != 0) --supported;
  return reconcile_upgrade(
      state, {format_gate::active_version(), supported, with_.registry.upgraded_ms(), with_.time.unix_ms()});
}

bool upgrade_service::is_due(const upgrade_state& state) const {
  const auto due_ms = finalization_due_ms(state, with_.wait_ms, started_ms_);
  return due_ms != 0 && due_ms <= with_.time.unix_ms();
}

upgrade_status upgrade_service::status() const {
  const auto state = reconciled(with_.registry.current().state);
  upgrade_status status{"pending", format_gate::active_version(), state.held,
                        finalization_due_ms(state, with_.wait_ms, started_ms_), peers_below(format_gate::newest)};
  if (status.active >= format_gate::newest)
    status.phase = "finalized";
  else if (with_.peers && with_.members.first_below(format_gate::newest) != 0)
    status.phase = "mixed";
  return status;
}

upgrade_service::reply upgrade_service::update(std::function<void(upgrade_state&)> change, bool even_if_unchanged) {
  constexpr int attempts_max = 10;
  constexpr std::chrono::milliseconds catch_up_time{50};
  constexpr bool grows = false;  // A full disk must not prevent a hold.
  for (int attempt = 1;; ++attempt) {
    const auto known = with_.registry.current();
    auto state = reconciled(known.state);
    change(state);
    if (state == known.state && !even_if_unchanged) co_return result<void>();
    std::vector<operation> changes;
    changes.emplace_back(put_record_op{std::string(upgrade_space), std::string(upgrade_key),
                                       encode_upgrade_state(state), known.version});
    auto written = co_await with_.records.write(std::move(changes), grows);
    if (written || written.error().code != ec::conflict || attempt == attempts_max) co_return written;
    co_await sleep_for(catch_up_time);
  }
}

/// A member's record is not enough: the node may have been stopped for a rollback since it wrote that.
upgrade_service::reply upgrade_service::confirm_members() {
  const auto peers = peers_below(std::numeric_limits<std::uint32_t>::max());
  for (const auto peer : peers) {
    const auto speaks = co_await with_.peers->ask_version(peer);
    const auto refusal = "The upgrade cannot be finalized: node " + std::to_string(peer);
    if (!speaks) co_return failure(ec::conflict, refusal + " does not answer; start it or remove it");
    if (*speaks < format_gate::newest)
      co_return failure(ec::conflict, refusal + " runs an earlier version; upgrade it first");
  }
  // A node that has just started has yet to update its record, and features wait for that too.
  constexpr int polls_max = 50;
  constexpr std::chrono::milliseconds poll_interval{100};
  for (int poll = 0; with_.peers && with_.members.first_below(format_gate::newest) != 0; ++poll) {
    if (poll == polls_max)
      co_return failure(ec::conflict, "The upgrade cannot be finalized: a node is starting; retry");
    co_await sleep_for(poll_interval);
  }
  co_return result<void>();
}

upgrade_service::reply upgrade_service::finalize_if(bool only_if_due) {
  if (format_gate::allows(format_gate::newest)) co_return result<void>();
  auto confirmed = co_await confirm_members();
  if (!confirmed) co_return confirmed;
  auto raise = [this, only_if_due](upgrade_state& state) {
    // A hold may have come while the members were asked.
    if (state.active < format_gate::newest && (!only_if_due || is_due(state))) state = {.active = format_gate::newest};
  };
  auto updating = update(raise, false);
  co_return co_await std::move(updating);
}

upgrade_service::reply upgrade_service::finalize() { return finalize_if(false); }

upgrade_service::reply upgrade_service::hold(bool held) {
  auto change = [this, held](upgrade_state& state) {
    if (state.held && !held && state.ready_ms != 0) state.ready_ms = with_.time.unix_ms();
    state.held = held;
  };
  return update(change, true);  // This node's copy may be stale.
}

}  // namespace waggle
