#include "actors/metering/usage_meter.hpp"

namespace waggle {

void usage_meter::add(const count_reads_op::line& more) {
  if (more.searches + more.requests + more.bytes_in + more.bytes_out == 0 && !more.models.any()) return;
  auto& p = part_of(more.tenant);
  const std::lock_guard guard(p.lock);
  const auto [it, first] = p.tenants.try_emplace(more.tenant, more);
  if (first) return;
  it->second.searches += more.searches;
  it->second.requests += more.requests;
  it->second.bytes_in += more.bytes_in;
  it->second.bytes_out += more.bytes_out;
  it->second.models += more.models;
}

std::uint64_t usage_meter::unwritten_requests(const tenant_id& tenant) {
  auto& p = part_of(tenant);
  const std::lock_guard guard(p.lock);
  const auto it = p.tenants.find(tenant);
  return it == p.tenants.end() ? 0 : it->second.requests;
}

std::vector<count_reads_op::line> usage_meter::take(std::size_t tenants_max) {
  std::vector<count_reads_op::line> lines;
  for (auto& p : parts_) {
    const std::lock_guard guard(p.lock);
    for (auto it = p.tenants.begin(); it != p.tenants.end() && lines.size() < tenants_max; p.tenants.erase(it++))
      lines.push_back(it->second);
  }
  return lines;
}

std::optional<count_reads_op::line> usage_meter::take_one(const tenant_id& tenant) {
  auto& p = part_of(tenant);
  const std::lock_guard guard(p.lock);
  const auto it = p.tenants.find(tenant);
  if (it == p.tenants.end()) return std::nullopt;
  const auto line = it->second;
  p.tenants.erase(it);
  return line;
}

}  // namespace waggle
