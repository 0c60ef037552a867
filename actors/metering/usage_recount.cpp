#include "actors/metering/usage_recount.hpp"

#include <algorithm>

#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "storage/apply/tenant_record.hpp"

namespace waggle {
namespace {
constexpr std::int64_t rest_per_work = 99;
constexpr std::int64_t round_pause_us = 5'000'000;
constexpr std::int64_t look_back_ms = 3'600'000;  ///< before the start: what a crash may have broken
constexpr std::int64_t late_ms = 60'000;          ///< an entry's time is when it was proposed
constexpr std::uint64_t points_max = 100'000;
}  // namespace

usage_recount::usage_recount(runtime& rt, const kv_store& kv, const clock& time, metric_registry& metrics)
    : rt_(rt),
      kv_(kv),
      time_(time),
      counted_(metrics.counter("waggle_usage_recounts_total", "Usage accounts checked against the stored data")) {
  auto& drift = metrics.family(metric_kind::gauge, "waggle_usage_drift", "Difference between usage accounts and the stored data; must be 0",
                               {"counter"});
  const auto show = [&drift](std::string_view name, const std::atomic<std::uint64_t>& sum) {
    drift.sampled({name}, [&sum] { return static_cast<double>(sum.load()); });
  };
  show("collection_count", collections_);
  show("vector_count", points_);
  show("storage_bytes", bytes_);
}

boost::asio::awaitable<void> usage_recount::run() {
  std::optional<tenant_id> after;
  auto since_ms = time_.unix_ms() - look_back_ms, began_ms = time_.unix_ms();
  while (!tasks_.cancelled()) {
    const auto began_us = time_.steady_us();
    const auto done = co_await count_next(after, since_ms);
    auto pause_us = rest_per_work * (time_.steady_us() - began_us);
    if (done && done->next) {
      after = done->next;
      if (done->drift) take(*after, *done->drift);
    } else {
      if (!done) log_event(log_level::warn, "usage", "accounts can't be recounted", {{"why", done.error().log_text}});
      if (done) since_ms = began_ms - late_ms;
      after.reset();
      pause_us = std::max(pause_us, round_pause_us);
      began_ms = time_.unix_ms() + pause_us / 1000;
    }
    co_await tasks_.sleep(wait_time(pause_us));
  }
}

boost::asio::awaitable<result<usage_recount::step>> usage_recount::count_next(std::optional<tenant_id> after,
                                                                              std::int64_t since_ms) {
  auto work = [&kv = kv_, after, since_ms]() -> result<step> {
    step out;
    const auto visit = [&](const tenant_id& tenant, const tenant_record& account) {
      if (account.now.time_ms < since_ms) return true;
      out.next = tenant;
      return false;
    };
    if (auto visited = visit_accounts(kv, after, visit); !visited) return visited.error();
    if (!out.next) return out;
    auto drift = find_drift(kv, *out.next, points_max);
    // A tenant whose database can't be used is told of elsewhere.
    if (!drift && drift.error().code != ec::tenant_unavailable) return drift.error();
    if (drift) out.drift = *drift;
    return out;
  };
  co_return co_await run_in(rt_, work_class::maintenance, tenant_id{}, std::move(work));
}

void usage_recount::take(const tenant_id& tenant, const recounted& drift) {
  counted_.add();
  const bool right = drift.collections == 0 && drift.points == 0 && drift.bytes == 0;
  if (right && wrong_.erase(tenant) == 0) return;
  if (!right) {
    wrong_[tenant] = drift;
    log_event(log_level::error, "usage", "a tenant's account is not what it holds",
              {{"tenant", to_string(tenant)}, {"collections", drift.collections}, {"vectors", drift.points}, {"bytes", drift.bytes}});
  }
  recounted sums;
  for (const auto& [owner, one] : wrong_) {
    sums.collections += one.collections;
    sums.points += one.points;
    sums.bytes += one.bytes;
  }
  collections_ = sums.collections;
  points_ = sums.points;
  bytes_ = sums.bytes;
}

}  // namespace waggle
