#include "actors/cluster/handover_gate.hpp"

#include <algorithm>
#include <chrono>

#include "actors/jobs/job_runner.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
constexpr wait_time transfer_time = std::chrono::seconds(3), suspension_time = std::chrono::seconds(5);
constexpr wait_time job_poll_interval = std::chrono::milliseconds(20);

/// The node starts the others by itself, and so does the next leader.
bool is_worth_waiting_for(const job_handle& job) {
  switch (job->slot.type) {
    case job_class::backup:
    case job_class::copy:
    case job_class::erasure:
    case job_class::cluster_backup:
    case job_class::migration: return true;
    case job_class::embedding:
    case job_class::offload:
    case job_class::onload:
    case job_class::resharding:
    case job_class::archive_restore: break;
  }
  return false;
}

std::int64_t gate_now_us() { return system_clock().steady_us(); }
}  // namespace

boost::asio::awaitable<std::shared_ptr<void>> handover_gate::admit(tenant_id tenant) {
  const auto& group = groups_.home_of(tenant);
  // Handovers that keep failing must not keep jobs out.
  for (const auto until_us = gate_now_us() + (suspension_time + transfer_time).count();;) {
    {
      const std::lock_guard guard(lock_);
      const bool closed = group.status->hands_over(gate_now_us());
      if (!group.status->leads) co_return nullptr;
      if (!closed || gate_now_us() >= until_us) {
        auto ticket = admitted_[group.id].lock();
        if (!ticket) admitted_[group.id] = ticket = std::make_shared<char>();
        co_return ticket;
      }
    }
    co_await sleep_for(job_poll_interval);
  }
}

bool handover_gate::is_busy(group_id group) {
  // Requests first: one that has ended has started its job.
  return !admitted_[group].expired() || std::ranges::any_of(jobs_.all(), [&](const job_handle& job) {
    return is_worth_waiting_for(job) && groups_.home_of(job->slot.owner).id == group;
  });
}

void handover_gate::close(group_id group, wait_time duration) {
  auto& status = *groups_.find(group)->status;
  status.handover_term = status.term.load();
  status.handover_until_us = gate_now_us() + duration.count();
  deferred_.erase({group, tenant_id()});
}

wait_time handover_gate::defer(group_id group, const tenant_id& tenant) {
  constexpr std::int64_t forgotten_after_us = 15'000'000;  // the controller asks at least every 6 s
  const auto now = gate_now_us();
  const auto oldest_us = now - forgotten_after_us;
  std::erase_if(deferred_, [oldest_us](const auto& one) { return one.second.last_us < oldest_us; });
  const auto [entry, is_first] = deferred_.try_emplace({group, tenant}, deferral{now, now});
  if (is_first) log_event(log_level::info, "cluster", "a handover waits for a job", {{"group", group.value}});
  entry->second.last_us = now;
  return wait_time(now - entry->second.first_us);
}

/// Jobs of the other classes continue from their records as they are.
boost::asio::awaitable<void> handover_gate::suspend_jobs_of_closed_groups() {
  for (const auto until_us = gate_now_us() + suspension_time.count(); gate_now_us() < until_us;) {
    bool running = false;
    for (const auto& job : jobs_.all()) {
      // A claim without an id, such as an erasure's, has no job record to resume.
      if (job->slot.type != job_class::backup || job->id.empty()) continue;
      if (!groups_.home_of(job->slot.owner).status->hands_over(gate_now_us())) continue;
      job->suspend();
      running = true;
    }
    if (!running) co_return;
    co_await sleep_for(job_poll_interval);
  }
}

boost::asio::awaitable<bool> handover_gate::begin(group_id group, handover_need need) {
  {
    const std::lock_guard guard(lock_);
    if (!is_busy(group)) {
      close(group, transfer_time);
      co_return true;
    }
    if (need != handover_need::urgent && (defer(group, tenant_id()) < patience_ || need == handover_need::optional))
      co_return false;
    close(group, suspension_time + transfer_time);
  }
  co_await suspend_jobs_of_closed_groups();
  co_return true;
}

boost::asio::awaitable<void> handover_gate::begin_within(group_id group, wait_time limit) {
  for (const auto until_us = gate_now_us() + limit.count();;) {
    const auto need = gate_now_us() < until_us ? handover_need::required : handover_need::urgent;
    if (const bool begun = co_await begin(group, need); begun) co_return;
    co_await sleep_for(job_poll_interval);
  }
}

boost::asio::awaitable<void> handover_gate::begin_all_within(wait_time limit) {
  const auto until_us = gate_now_us() + limit.count();
  for (auto led_us = gate_now_us();;) {
    // Without a leader of group 0, as when all nodes stop, no job can record its end.
    if (groups_.control().status->leader != 0) led_us = gate_now_us();
    if (gate_now_us() - led_us > transfer_time.count()) co_return;
    {
      const std::lock_guard guard(lock_);
      const auto end = groups_.end();
      const auto busy = std::find_if(groups_.begin(), end, [this](const auto& group) { return is_busy(group.id); });
      if (busy == end || gate_now_us() >= until_us) {
        for (const auto& group : groups_) close(group.id, suspension_time + transfer_time);
        break;
      }
      defer(busy->id, tenant_id());
    }
    co_await sleep_for(job_poll_interval);
  }
  co_await suspend_jobs_of_closed_groups();
}

bool handover_gate::delays_move(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  return std::ranges::any_of(
             jobs_.all(),
             [&](const job_handle& job) { return is_worth_waiting_for(job) && job->slot.owner == tenant; }) &&
         defer(groups_.home_of(tenant).id, tenant) < patience_;
}

bool handover_gate::suspend_for_move(const tenant_id& tenant) {
  const auto job = jobs_.find({job_class::backup, tenant});
  if (!job || job->id.empty()) return false;
  job->suspend();
  return true;
}

}  // namespace waggle
