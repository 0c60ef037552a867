#include "actors/metering/usage_reporter.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <map>

#include "actors/metering/totals_report.hpp"
#include "actors/runtime/ask.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/apply/records.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

hub_api::reply<void> send_report(const reporting_services& with, tenant_id tenant, const tenant_record& account,
                                 usage_history::sent_report& sent) {
  const auto as_totals = co_await with.hub.takes_totals();
  if (!as_totals) co_return as_totals.error();
  if (*as_totals) co_return co_await report_changed_totals(with, tenant, account, sent);
  const auto held = co_await with.roll.reported(tenant, account.reporting->position);
  if (!held) co_return held.error();
  const auto restore = co_await with.at_hub.last_restore();
  if (!restore) co_return restore.error();
  if (!with.book.groups().leads(tenant)) co_return failure(ec::conflict);
  auto report = *make_report(with.identity.after_restore(restore->restored_ms), tenant, account, *held);
  sent.body = report.body;
  co_return co_await with.hub.report_usage(tenant, std::move(report.body), std::move(report.idempotency_key));
}

/// False: there was nothing to send.
hub_api::reply<bool> report_once(const reporting_services& with, tenant_id tenant) {
  const request_id no_retry;  // both operations may happen twice
  // Who leads the tenant meanwhile goes on with it, and has what the report is made of.
  const auto& groups = with.book.groups();
  if (!groups.leads(tenant)) co_return false;
  // Behind the erasure the log must not have the names of its collections.
  if (with.erased(tenant) == erasure::going_on) co_return false;
  const auto news = co_await with.roll.freeze(tenant);
  if (!news) co_return news.error();
  if (*news) {
    if (with.erased(tenant) == erasure::going_on) co_return false;  // it began just now
    std::vector<operation> begin{begin_report_op{encode_mark((*news)->mark), encode_reported((*news)->held)}};
    const auto begun = co_await with.book.enter(tenant, std::move(begin), no_retry);
    if (!begun) co_return begun.error();
  }
  const auto frozen = co_await with.roll.account(tenant);
  if (!frozen) co_return frozen.error();
  if (!*frozen) co_return failure(ec::not_ready);
  const auto& account = **frozen;
  if (!account.reporting) co_return false;
  const auto position = account.reporting->position;
  if (!groups.leads(tenant)) co_return false;
  const auto erased_before = with.erased(tenant);
  usage_history::sent_report sent{.id = {account.reporting->time_ms, position}};
  const auto taken = co_await send_report(with, tenant, account, sent);
  if (!taken && !groups.leads(tenant)) co_return false;
  if (!sent.body.empty() && erased_before != erasure::going_on && with.erased(tenant) == erased_before) {
    const auto recorded = co_await with.archive.record(tenant, std::move(sent), taken);
    // A tenant's damaged history must not hold up its bill.
    const auto why = recorded ? ec::ok : recorded.error().code;
    if (taken && why != ec::ok && why != ec::corrupt_data && why != ec::tenant_unavailable) co_return recorded.error();
  }
  // Nobody is left to bill once both sides have deleted the user.
  if (!taken && !(taken.error().code == ec::tenant_not_found && with.erased(tenant) == erasure::done)) co_return taken.error();
  log_event(log_level::debug, "usage", "Usage report sent", {{"tenant", to_string(tenant)}, {"position", position}});
  std::vector<operation> end{end_report_op{position}};
  const auto ended = co_await with.book.enter(tenant, std::move(end), no_retry);
  if (!ended) co_return ended.error();
  co_return true;
}

/// Waits for a lane and reports the next tenant: first what an earlier attempt left, then what is new.
task_group::task report_next(reporting_services& with, usage_reporter_actor reporter, task_group tasks) {
  constexpr int reports_max = 2;  // what comes while these are sent is the next round's
  const auto lane = co_await with.lanes.acquire();
  auto claiming = ask<tenant_id>(with.rt, reporter, claim_report(), limits::ask_deadline_ms_max);
  const auto tenant = co_await std::move(claiming);
  if (tasks.cancelled()) co_return;
  // The reporter would wait for this task for ever, so it is restarted.
  if (!tenant) co_return caf::anon_send_exit(reporter, caf::exit_reason::unknown);
  result<bool> last = true;
  try {
    for (int n = 0; n < reports_max && last && *last; ++n) last = co_await report_once(with, *tenant);
  } catch (...) {
    caf::anon_send(reporter, report_finished{*tenant, failure(ec::internal_error)});
    throw;
  }
  caf::anon_send(reporter, report_finished{*tenant, last ? std::nullopt : std::optional(last.error())});
}

class usage_reporter final : public usage_reporter_actor::base {
 public:
  usage_reporter(caf::actor_config& cfg, reporting_services& with, task_group tasks)
      : usage_reporter_actor::base(cfg), with_(with), tasks_(std::move(tasks)) {}

  behavior_type make_behavior() override {
    tasks_.every(report_retry_delay, [self = usage_reporter_actor(this)]() -> task_group::task {
      co_return caf::anon_send(self, retry_reports());
    });
    return {
        [this](const report_backlog& m) -> result<bool> {
          failed_.clear();  // the list has those that still need a report
          for (const auto& one : m.tenants) backlog_.emplace(one.tenant, one.since_ms);
          rounds_.push_back(m.done);
          advance();
          return true;
        },
        [this](const claim_report&) -> result<tenant_id> {
          const auto tenant = in_flight_.insert(backlog_.extract(next_due())).position->first;
          awaits_lane_ = false;
          advance();
          return tenant;
        },
        [this](const report_finished& m) {
          auto finished = in_flight_.extract(m.tenant);
          if (m.failed)
            with_.unacked.failed(m.tenant, unacked_usage::report_kind::usage, *m.failed, finished.mapped());
          else
            with_.unacked.acknowledged(m.tenant);
          if (m.failed && !backlog_.contains(m.tenant)) failed_.insert(std::move(finished));
          advance();
        },
        [this](const retry_reports&) {
          const bool rounds_suffice = with_.config.usage_report_interval_seconds <= report_retry_delay.count();
          if (busy() || rounds_suffice || failed_.empty()) return;
          backlog_.swap(failed_);
          advance();
        },
    };
  }

  void on_exit() override { rounds_.clear(); }
  const char* name() const override { return "usage_reporter"; }

 private:
  using cursor_times = std::map<tenant_id, std::int64_t>;  ///< up to when each is acknowledged; 0: never

  bool busy() const { return !backlog_.empty() || !in_flight_.empty(); }
  /// A tenant's reports go one after the other. One that is due stays so until it is claimed.
  cursor_times::iterator next_due() {
    return std::ranges::find_if(backlog_, [this](const auto& one) { return !in_flight_.contains(one.first); });
  }

  void advance() {
    if (tasks_.cancelled()) return;
    if (next_due() != backlog_.end() && !std::exchange(awaits_lane_, true))
      tasks_.spawn(report_next(with_, this, tasks_));
    if (busy()) return;
    if (!failed_.empty())
      log_event(log_level::warn, "usage", "HiveHub has not taken all usage; it is kept and reported again",
                {{"tenants", failed_.size()}});
    for (const auto& round : std::exchange(rounds_, {})) round->give(true);
  }

  reporting_services& with_;
  const task_group tasks_;
  cursor_times backlog_, in_flight_, failed_;
  bool awaits_lane_ = false;
  std::vector<std::shared_ptr<owed_answer<bool>>> rounds_;
};

}  // namespace

usage_reporter_actor spawn_usage_reporter(reporting_services& with, const task_group& tasks) {
  return with.rt.system().spawn<usage_reporter>(std::ref(with), tasks);
}

}  // namespace waggle
