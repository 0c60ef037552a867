#include "actors/metering/usage_rounds.hpp"

#include <algorithm>

#include "base/log.hpp"

namespace waggle {

usage_rounds::usage_rounds(reporting_services with, usage_writer& writer, node_records& records)
    : with_(std::move(with)), writer_(writer), gauges_(with_, records), tasks_(with_.rt, "usage_rounds") {}

result<void> usage_rounds::start() {
  if (with_.config.report_usage_path.empty()) return {};
  if (auto opened = gauges_.open(); !opened) return opened;
  reporters_.reserve(replication_groups_max);
  start_reporters();
  tasks_.supervise([this] { return run(); });
  return {};
}

std::size_t usage_rounds::start_reporters() {
  const std::lock_guard guard(growth_lock_);
  while (!stopped_ && reporters_.size() < with_.book.groups().size()) {
    const auto spawn = [this, first = true](const task_group& tasks) mutable {
      if (!std::exchange(first, false)) backlog_lost_ = true;
      restarted_.notify();
      return spawn_usage_reporter(with_, tasks);
    };
    reporters_.emplace_back(with_.rt, "usage_reporter", spawn).start();
  }
  return reporters_.size();
}

task_group::task usage_rounds::run() {
  const auto& groups = with_.book.groups();
  const hub_settings& hub = with_.config;
  const wait_time interval = std::chrono::seconds(hub.usage_report_interval_seconds);
  const std::function<bool()> backlog_lost = [this] { return backlog_lost_.load(); };
  auto pause = interval;
  while (co_await tasks_.wait(restarted_, backlog_lost, pause)) {
    backlog_lost_ = false;
    const bool complete = co_await round();
    pause = complete ? interval : std::min<wait_time>(interval, report_retry_delay);
    if (!groups.leads(groups.control()))
      gauges_.forget_failures();
    else if (complete)
      co_await gauges_.go_on(with_.time.steady_us() + pause.count(), tasks_);
  }
}

boost::asio::awaitable<bool> usage_rounds::round() {
  const auto& groups = with_.book.groups();
  std::vector<report_backlog> backlogs(replication_groups_max);
  std::set<tenant_id> due;
  if (std::any_of(groups.begin(), groups.end(), [&](const auto& one) { return groups.leads(one); })) {
    co_await writer_.flush();
    const auto tenants = co_await with_.roll.with_news();
    if (!tenants) {
      log_event(log_level::error, "usage", "the accounts can't be read", {{"why", tenants.error().log_text}});
      co_return false;
    }
    for (const auto& one : *tenants)
      if (const auto& home = groups.home_of(one.tenant); groups.leads(home)) {
        backlogs[home.id.value].tenants.push_back(one);
        due.insert(one.tenant);
      }
  }
  with_.unacked.keep_only(unacked_usage::report_kind::usage, due);
  const auto count = start_reporters();
  const auto done = std::make_shared<answers<bool>>(count);
  for (std::size_t group = 0; group < count; ++group) {
    backlogs[group].done = std::make_shared<owed_answer<bool>>(done, group, ec::not_ready);
    auto asking = reporters_[group].ask<bool>(std::move(backlogs[group]), limits::ask_deadline_ms_max);
    if (const auto taken = co_await std::move(asking); !taken) done->put(group, taken);
  }
  co_await completion::wait(done, completion::no_deadline);
  co_return std::ranges::all_of(done->take(failure(ec::not_ready)), [](const auto& one) { return one.has_value(); });
}

void usage_rounds::stop() {
  if (const std::lock_guard guard(growth_lock_); reporters_.empty()) return;
  tasks_.cancel();
  // A group of its own, so that the node does not wait for gauge reports.
  const task_group last(with_.rt, "usage_rounds");
  last.spawn([](usage_rounds& self) -> task_group::task {
    const bool complete = co_await self.round();
    if (!complete && !self.with_.rt.stopping()) co_await self.round();
  }(*this));
  if (!last.stop(std::chrono::seconds(10)))
    log_event(log_level::warn, "usage",
              "the node stops before HiveHub has taken all usage; the rest is kept and reported after its start");
  const std::lock_guard guard(growth_lock_);
  stopped_ = true;
  for (const auto& reporter : reporters_) reporter.stop(wait_time::zero());
}

}  // namespace waggle
