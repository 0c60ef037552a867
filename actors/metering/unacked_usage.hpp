#pragma once
// The tenants whose last usage report from this node failed, for metrics and health checks. Any thread.
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle {

class metric_registry;
class clock;

class unacked_usage {
 public:
  /// New usage, or the repeated totals of an idle tenant.
  enum class report_kind : std::uint8_t { usage, gauge };

  /// Reports that have failed for `overdue_ms` are a fault. Without `tenant_labels`, no metric names a tenant.
  unacked_usage(const clock& time, std::int64_t overdue_ms, bool tenant_labels, metric_registry& metrics);

  /// `acked_ms`: up to when the tenant's usage is acknowledged; 0 if that is unknown.
  void failed(const tenant_id& tenant, report_kind kind, const failure& why, std::int64_t acked_ms = 0);
  void acknowledged(const tenant_id& tenant);
  /// Forgets the other tenants of this kind: another node or another kind of report has taken them over.
  void keep_only(report_kind kind, const std::set<tenant_id>& tenants);
  /// A sentence that names the first few tenants whose usage is rejected or overdue; "" if there are none.
  std::string fault() const;

 private:
  struct entry {
    report_kind kind = report_kind::usage;
    bool rejected = false;
    std::string why;
    std::int64_t acked_ms = 0, failing_ms = 0;
  };
  void register_metrics(metric_registry& metrics, bool tenant_labels);

  const clock& time_;
  const std::int64_t overdue_ms_;
  mutable std::mutex lock_;
  std::map<tenant_id, entry> entries_;
};

}  // namespace waggle
