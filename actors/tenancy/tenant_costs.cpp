#include "actors/tenancy/tenant_costs.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "actors/protocol/peer_wire.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/segment/block_cache.hpp"

namespace waggle {

tenant_cost tenant_costs::cost_of(const tenant_id& tenant) const {
  const auto memory_of = [this](const tenant_id& owner) {
    return metrics_.memory_of(owner) + (node_.blocks ? node_.blocks->bytes_of(owner) : 0);
  };
  tenant_cost sum{memory_of(tenant), disk_bytes(tenant)};
  for (const auto& group : groups_) {
    const auto annex = annex_of(tenant, group.id, groups_.hashed());
    if (const auto account = load_account(write_overlay(node_.kv), annex); !account || !*account) continue;
    sum.memory_bytes += memory_of(annex);
    sum.disk_bytes += disk_bytes(annex);
  }
  return sum;
}

std::uint64_t tenant_costs::disk_bytes(const tenant_id& tenant) const {
  auto bytes = node_.kv.approximate_bytes(tenant);
  std::error_code failed;
  for (std::filesystem::recursive_directory_iterator file(node_.data_dir / to_string(tenant), failed), end;
       !failed && file != end; file.increment(failed)) {
    std::error_code no_file;
    if (const auto size = file->file_size(no_file); !no_file) bytes += size;
  }
  return bytes;
}

boost::asio::awaitable<result<std::string>> tenant_costs::answer(std::string question) const {
  const auto tenants = peer_wire::read_tenants(question);
  if (!tenants) co_return tenants.error();
  auto measure = [this, &tenants] {
    std::string out;
    byte_writer w(out);
    for (const auto& tenant : *tenants) {
      const auto cost = cost_of(tenant);
      w.fixed(cost.memory_bytes);
      w.fixed(cost.disk_bytes);
    }
    return out;
  };
  co_return co_await run_in(node_.rt, work_class::bulk, tenant_id{}, std::move(measure));
}

bool tenant_costs::add_costs(std::string_view answer, std::vector<tenant_cost>& sums) {
  if (answer.size() != sums.size() * 2 * sizeof(std::uint64_t)) return false;
  byte_reader r(answer);
  for (auto& sum : sums) {
    sum.memory_bytes += r.fixed<std::uint64_t>();
    sum.disk_bytes += r.fixed<std::uint64_t>();
  }
  return true;
}

metric_family::listed tenant_costs::disk_series() {
  auto tenants = metrics_.labelled_tenants();
  metric_family::listed out;
  const std::lock_guard hold(lock_);
  for (const auto& tenant : tenants)
    if (const auto found = measured_.find(tenant); found != measured_.end())
      out.push_back({{to_string(tenant)}, static_cast<double>(found->second)});
  if (tenants.empty() || system_clock().steady_us() < next_measurement_us_) return out;
  auto measure = [this, tenants = std::move(tenants)] {
    const auto began_us = system_clock().steady_us();
    std::map<tenant_id, std::uint64_t> found;
    for (const auto& tenant : tenants) found.emplace(tenant, cost_of(tenant).disk_bytes);
    const auto ended_us = system_clock().steady_us();
    const std::lock_guard guard(lock_);
    measured_ = std::move(found);
    // At most a hundredth of a thread.
    next_measurement_us_ = ended_us + std::max<std::int64_t>(1'000'000, 100 * (ended_us - began_us));
  };
  if (node_.rt.submit(work_class::maintenance, {}, std::move(measure))) next_measurement_us_ = INT64_MAX;
  return out;
}

}  // namespace waggle
