#include "actors/client/embedding_cache.hpp"

#include <algorithm>

#include "base/clock.hpp"

namespace waggle {

embedding_cache::batch embedding_cache::find(const tenant_id& tenant, std::string_view request, const digest& texts) {
  const std::lock_guard guard(lock_);
  const auto* write = touch(tenant, request);
  if (write == nullptr) return nullptr;
  const auto found = write->batches.find(texts);
  return found == write->batches.end() ? nullptr : found->second;
}

void embedding_cache::put(const tenant_id& tenant, std::string_view request, const digest& texts, batch vectors) {
  constexpr std::size_t writes_per_tenant_max = 256, overhead_bytes = 512;
  std::size_t bytes = overhead_bytes;
  for (const auto& vector : *vectors) bytes += sizeof(std::vector<float>) + vector.capacity() * sizeof(float);
  if (bytes > bytes_max_) return;

  const std::lock_guard guard(lock_);
  expire();
  auto* write = touch(tenant, request);
  while (bytes_ + bytes > bytes_max_) {
    const auto largest = std::ranges::max_element(shares_, {}, [](const auto& one) { return one.second.bytes; });
    if (&largest->second.writes.front() == write) return;  // it keeps what it has
    drop(largest, largest->second.writes.begin());
  }
  const auto share = shares_.try_emplace(tenant).first;
  auto& writes = share->second.writes;
  if (write == nullptr)
    write = &writes.emplace_back(pending_write{std::string(request), {}, 0, system_clock().steady_us()});
  if (!write->batches.emplace(texts, std::move(vectors)).second) return;
  for (auto* total : {&write->bytes, &share->second.bytes, &bytes_}) *total += bytes;
  if (writes.size() > writes_per_tenant_max) drop(share, writes.begin());
}

void embedding_cache::forget(const tenant_id& tenant, std::string_view request) {
  const std::lock_guard guard(lock_);
  if (touch(tenant, request) == nullptr) return;
  const auto share = shares_.find(tenant);
  drop(share, std::prev(share->second.writes.end()));
}

embedding_cache::pending_write* embedding_cache::touch(const tenant_id& tenant, std::string_view request) {
  const auto share = shares_.find(tenant);
  if (share == shares_.end()) return nullptr;
  auto& writes = share->second.writes;
  const auto write = std::ranges::find_if(writes, [request](const auto& one) { return one.request == request; });
  if (write == writes.end()) return nullptr;
  writes.splice(writes.end(), writes, write);
  write->used_us = system_clock().steady_us();
  return &*write;
}

void embedding_cache::drop(shares::iterator share, std::list<pending_write>::iterator write) {
  bytes_ -= write->bytes;
  share->second.bytes -= write->bytes;
  share->second.writes.erase(write);
  if (share->second.writes.empty()) shares_.erase(share);
}

/// One write of each tenant at a time.
void embedding_cache::expire() {
  constexpr std::int64_t idle_us_max = 600'000'000;
  const auto now_us = system_clock().steady_us();
  for (auto next = shares_.begin(); next != shares_.end();) {
    const auto share = next++;
    if (now_us - share->second.writes.front().used_us > idle_us_max) drop(share, share->second.writes.begin());
  }
}

}  // namespace waggle
