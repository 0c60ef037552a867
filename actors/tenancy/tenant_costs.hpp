#pragma once
// What tenants take of this node's memory and disk. It wakes none of them. Owned by the node; any thread.
#include <boost/asio/awaitable.hpp>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "actors/metering/tenant_metrics.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/services.hpp"

namespace waggle {

struct tenant_cost {
  std::uint64_t memory_bytes = 0, disk_bytes = 0;
};

class tenant_costs {
 public:
  tenant_costs(node_services& node, const group_set& groups, const rest::tenant_metrics& metrics)
      : node_(node), groups_(groups), metrics_(metrics) {}

  /// Answers a list of tenants (`peer_wire::write_tenants`) with what `add_costs` reads.
  boost::asio::awaitable<result<std::string>> answer(std::string question) const;
  /// False, and nothing is added, unless the answer has one cost for each sum.
  static bool add_costs(std::string_view answer, std::vector<tenant_cost>& sums);

  /// For a scrape, which must not wait for the disk: the last figures of the tenants that have series. It starts the
  /// next measurement.
  metric_family::listed disk_series();

 private:
  /// With its annexes. It blocks, as the next does.
  tenant_cost cost_of(const tenant_id& tenant) const;
  std::uint64_t disk_bytes(const tenant_id& tenant) const;

  node_services& node_;
  const group_set& groups_;
  const rest::tenant_metrics& metrics_;
  std::mutex lock_;
  std::map<tenant_id, std::uint64_t> measured_;
  std::int64_t next_measurement_us_ = 0;
};

}  // namespace waggle
