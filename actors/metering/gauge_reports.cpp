#include "actors/metering/gauge_reports.hpp"

#include <algorithm>
#include <charconv>

#include "actors/metering/totals_report.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::string_view space = "usage", key = "gauges";
constexpr std::size_t tenants_per_page = 256;
}  // namespace

result<void> gauge_reports::open() {
  const auto list = records_.read(space);
  if (!list) return list.error();
  for (const auto& record : *list) {
    if (record.key != key || !record.value) continue;
    const std::string_view value = *record.value;
    const auto gap = std::min(value.find(' '), value.size());
    std::from_chars(value.data(), value.data() + gap, place_.hour_ms);
    tenant_id after;
    place_.done = gap == value.size() || !parse_uuid(value.substr(gap + 1), after.bytes);
    if (!place_.done) place_.after = after;
  }
  return {};
}

boost::asio::awaitable<void> gauge_reports::go_on(std::int64_t until_us, const task_group& tasks) {
  const hub_settings& hub = with_.config;
  const auto now_ms = with_.time.unix_ms(), hour_ms = 1000 * hub.usage_gauge_interval_seconds;
  const auto restore = co_await with_.at_hub.last_restore();
  if (!restore) co_return;
  restored_ms_ = restore->restored_ms;
  // HiveHub still has the figures from before a restore, so that begins a pass of its own.
  const auto hour = std::max(now_ms - now_ms % hour_ms, restored_ms_);
  // A round that took longer than an hour ends first: else those at its end would never be told.
  if (hour > place_.hour_ms && (place_.done || place_.retrying || restored_ms_ > place_.hour_ms)) {
    place_ = {hour, std::nullopt, false};
    failed_.clear();
  } else if (place_.done && !failed_.empty()) {
    place_ = {place_.hour_ms, std::nullopt, false, true};
    failed_before_ = std::exchange(failed_, {});
  }
  while (!place_.done && !tasks.cancelled() && with_.time.steady_us() < until_us) {
    auto found = co_await with_.roll.idle_since(place_.hour_ms, place_.after, tenants_per_page);
    if (!found) {
      log_event(log_level::error, "usage", "the accounts can't be read", {{"why", found.error().log_text}});
      co_return;
    }
    if (place_.retrying) std::erase_if(found->tenants, [this](const auto& one) { return !failed_before_.contains(one.tenant); });
    auto queue = std::make_shared<page>(page{std::move(found->tenants), 0});
    auto lane = [this, queue, &tasks] { return tell_next(queue, tasks); };
    co_await run_lanes(std::min(reports_in_flight_max, queue->tenants.size()), std::move(lane));
    if (tasks.cancelled()) co_return;
    place_.after = found->last;
    place_.done = !found->last;
    if (place_.done) with_.unacked.keep_only(unacked_usage::report_kind::gauge, failed_);
    if (!place_.retrying) co_await keep_place();
  }
}

void gauge_reports::forget_failures() {
  failed_.clear();
  if (place_.retrying) place_.done = true;
  with_.unacked.keep_only(unacked_usage::report_kind::gauge, failed_);
}

boost::asio::awaitable<void> gauge_reports::tell_next(std::shared_ptr<page> queue, const task_group& tasks) {
  while (queue->next < queue->tenants.size() && !tasks.cancelled()) {
    const auto& one = queue->tenants[queue->next++];
    const auto told = co_await tell(one);
    // HiveHub had all of this user's usage when it deleted the user.
    if (told || told.error().code == ec::tenant_not_found) {
      with_.unacked.acknowledged(one.tenant);
    } else {
      failed_.insert(one.tenant);
      with_.unacked.failed(one.tenant, unacked_usage::report_kind::gauge, told.error());
    }
  }
}

hub_api::reply<void> gauge_reports::tell(const tenant_roll::idle& one) {
  const auto as_totals = co_await with_.hub.takes_totals();
  if (!as_totals) co_return as_totals.error();
  if (*as_totals) co_return co_await report_idle_totals(with_, one);
  const auto gone = with_.erased(one.tenant);
  if (gone == erasure::going_on || (gone == erasure::done && one.at.collections == 0)) co_return result<void>();
  auto report = make_gauge_report(with_.identity.after_restore(restored_ms_), one.tenant, one.at, one.held, place_.hour_ms);
  co_return co_await with_.hub.report_usage(one.tenant, std::move(report.body), std::move(report.idempotency_key));
}

/// Not written, it is told again from where it was written last.
boost::asio::awaitable<void> gauge_reports::keep_place() {
  auto value = std::to_string(place_.hour_ms);
  if (place_.after) value += " " + to_string(*place_.after);
  std::vector<operation> put{put_record_op{std::string(space), std::string(key), std::move(value), std::nullopt}};
  (void)co_await records_.write(std::move(put), false);
}

}  // namespace waggle
