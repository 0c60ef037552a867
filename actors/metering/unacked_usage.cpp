#include "actors/metering/unacked_usage.hpp"

#include <algorithm>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "metrics/metrics.hpp"

namespace waggle {
namespace {
constexpr std::size_t tenants_named_max = 5, tenant_series_max = 100;
}

unacked_usage::unacked_usage(const clock& time, std::int64_t overdue_ms, bool tenant_labels, metric_registry& metrics)
    : time_(time), overdue_ms_(overdue_ms) {
  register_metrics(metrics, tenant_labels);
}

void unacked_usage::register_metrics(metric_registry& metrics, bool tenant_labels) {
  metrics
      .family(metric_kind::gauge, "waggle_usage_unacked_reports",
              "Tenants with usage that HiveHub has not acknowledged")
      .sampled({}, [this] {
        const std::lock_guard guard(lock_);
        return static_cast<double>(entries_.size());
      });
  metrics
      .family(metric_kind::gauge, "waggle_usage_unacked_age_seconds",
              "Age of the oldest usage that HiveHub has not acknowledged")
      .sampled({}, [this] {
        const std::lock_guard guard(lock_);
        const auto now_ms = time_.unix_ms();
        auto oldest_ms = now_ms;
        for (const auto& [tenant, one] : entries_)
          oldest_ms = std::min(oldest_ms, one.acked_ms > 0 ? one.acked_ms : one.failing_ms);
        return static_cast<double>(now_ms - oldest_ms) / 1000;
      });
  metrics
      .family(metric_kind::gauge, "waggle_usage_failed_reports", "Tenants whose last usage report failed, by cause",
              {"tenant_id", "cause"})
      .sampled_list([this, tenant_labels] {
        const std::lock_guard guard(lock_);
        metric_family::listed series;
        for (const bool rejected : {true, false}) {
          const std::string cause = rejected ? "rejected" : "unanswered";
          double others = 0;
          for (const auto& [tenant, one] : entries_) {
            if (one.rejected != rejected) continue;
            if (tenant_labels && series.size() < tenant_series_max)
              series.push_back({{to_string(tenant), cause}, 1});
            else
              ++others;
          }
          series.push_back({{"_other", cause}, others});
        }
        return series;
      });
}

void unacked_usage::failed(const tenant_id& tenant, report_kind kind, const failure& why, std::int64_t acked_ms) {
  const bool rejected = why.code == ec::forbidden || why.code == ec::tenant_not_found;
  if (rejected)
    log_event(log_level::warn, "usage", "HiveHub rejects a tenant's usage",
              {{"tenant", to_string(tenant)}, {"why", why.message}});
  const std::lock_guard guard(lock_);
  const auto [place, first] = entries_.try_emplace(tenant);
  place->second = {kind, rejected, why.message, acked_ms, first ? time_.unix_ms() : place->second.failing_ms};
}

void unacked_usage::acknowledged(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  entries_.erase(tenant);
}

void unacked_usage::keep_only(report_kind kind, const std::set<tenant_id>& tenants) {
  const std::lock_guard guard(lock_);
  std::erase_if(entries_, [&](const auto& one) { return one.second.kind == kind && !tenants.contains(one.first); });
}

std::string unacked_usage::fault() const {
  const std::lock_guard guard(lock_);
  const auto overdue_before_ms = time_.unix_ms() - overdue_ms_;
  std::size_t count = 0;
  std::string named;
  for (const auto& [tenant, one] : entries_)
    if ((one.rejected || one.failing_ms < overdue_before_ms) && ++count <= tenants_named_max)
      named += (named.empty() ? "" : "; ") + to_string(tenant) + ": " + one.why;
  if (count == 0) return {};
  return "Usage is rejected or overdue for " + std::to_string(count) + (count == 1 ? " tenant. " : " tenants. ") +
         named;
}

}  // namespace waggle
