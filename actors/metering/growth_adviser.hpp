#pragma once
// HiveHub's opinion on growth (hub.use_check_quota, contract hub.md §5). Only an explicit no counts: without an opinion the
// tenant's own limits decide alone, and what these refuse HiveHub is not asked about. Any thread.
#include "actors/protocol/hub_api.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/log/quota_limits.hpp"

namespace waggle {

class growth_adviser {
 public:
  explicit growth_adviser(hub_api& hub) : hub_(hub) {}
  /// HiveHub's no to so many collections (collection_count) or points (vector_count) more than `account` has. `trace`: the
  /// traceparent of the request that asks.
  boost::asio::awaitable<std::optional<quota_refusal>> objection(tenant_id tenant, quota_type type, std::uint64_t by,
                                                                 const tenant_record& account, const quota_limits& limits,
                                                                 std::string trace);

 private:
  hub_api& hub_;
};

}  // namespace waggle
