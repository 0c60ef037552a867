#pragma once
// What tenants read, counted where it happens until it is written down: requests, searches and bytes. Any thread.
#include <array>
#include <mutex>
#include <optional>
#include <vector>

#include "base/tenant_map.hpp"
#include "storage/log/read_counts.hpp"

namespace waggle {

class usage_meter {
 public:
  void count_request(const tenant_id& tenant) { add({.tenant = tenant, .requests = 1}); }
  void count_searches(const tenant_id& tenant, std::uint64_t searches) { add({.tenant = tenant, .searches = searches}); }
  /// Of the bodies of a request and its answer.
  void count_bytes(const tenant_id& tenant, std::uint64_t in, std::uint64_t out) { add({.tenant = tenant, .bytes_in = in, .bytes_out = out}); }
  void count_models(const tenant_id& tenant, const model_usage& used) { add({.tenant = tenant, .models = used}); }
  std::uint64_t unwritten_requests(const tenant_id& tenant);

  /// What was counted since the last call, a part per call so that an entry stays small.
  std::vector<count_reads_op::line> take(std::size_t tenants_max);
  /// The same of one tenant; none when nothing was.
  std::optional<count_reads_op::line> take_one(const tenant_id& tenant);

 private:
  struct part {
    std::mutex lock;
    tenant_map<count_reads_op::line> tenants;
  };
  part& part_of(const tenant_id& tenant) { return parts_[std::hash<tenant_id>{}(tenant) % parts_.size()]; }
  void add(const count_reads_op::line& more);
  std::array<part, 16> parts_;
};

}  // namespace waggle
