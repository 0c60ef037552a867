#pragma once
// One usage report (contract hub.md §6): the same account gives the same bytes and the same key. Pure; any thread.
#include <optional>
#include <string>

#include "storage/apply/reported_collection.hpp"
#include "storage/apply/tenant_record.hpp"

namespace waggle {

struct ledger_identity {
  std::string cluster_id;
  std::string node_id;
  std::string service;
  /// False if a report may be resent under another `node_id`. It then names the cluster, so that its bytes stay the same.
  bool node_id_is_stable = true;
  std::int64_t epoch = 1;

  /// A cluster restore begins the positions anew, in a higher epoch. No backup knows the epochs that came after it, so
  /// this is the time in seconds. `restored_ms`: 0 if there was none.
  ledger_identity after_restore(std::int64_t restored_ms) const {
    auto restored = *this;
    if (restored_ms > 0) restored.epoch = restored_ms / 1000;
    return restored;
  }
};
struct usage_report {
  std::string idempotency_key;
  std::string body;
  std::uint64_t position = 0;  ///< up to which it covers the ledger
};
/// Of the report that has begun; none where none has. `held`: by each collection when it began.
std::optional<usage_report> make_report(const ledger_identity& ledger, const tenant_id& tenant, const tenant_record& account,
                                        const reported_collections& held);

/// The totals again, of a tenant that has done nothing since `at`: nothing is added, and its key is that of the hour.
usage_report make_gauge_report(const ledger_identity& ledger, const tenant_id& tenant, const usage_mark& at,
                               const reported_collections& held, std::int64_t hour_ms);

}  // namespace waggle
