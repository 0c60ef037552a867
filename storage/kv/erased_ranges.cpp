#include "storage/kv/erased_ranges.hpp"

#include <algorithm>

#include "storage/kv/tenant_route.hpp"

namespace waggle {

erased_ranges::range erased_ranges::with_prefix(std::string_view prefix) {
  std::string end(prefix);
  while (!end.empty() && end.back() == '\xff') end.pop_back();
  if (!end.empty()) ++end.back();
  return {std::string(prefix), std::move(end)};
}

erased_ranges::tallies erased_ranges::erased_by(const kv_batch& batch) {
  constexpr std::uint64_t keys_per_range = 256;  // unknown; enough to outweigh a few keys written there since
  tallies found;
  std::string_view prefix;
  tally* current = nullptr;
  batch.for_each([&](kv_batch::op op, kv_family family, std::string_view first, std::string_view second) {
    if (op == kv_batch::op::put || family != kv_family::points) return;
    if (op == kv_batch::op::erase_range) {
      auto& whole = found[range(first, second)];
      whole.keys += keys_per_range;
      whole.rewritten_before = 0;
    } else if (first.size() >= tenant_route::kind_prefix_bytes) {
      if (!current || !first.starts_with(prefix)) {
        prefix = first.substr(0, tenant_route::kind_prefix_bytes);
        current = &found[with_prefix(prefix)];
      }
      ++current->keys;
    }
  });
  return found;
}

void erased_ranges::add(const range& where, const tally& more) {
  constexpr std::size_t ranges_max = 16384;
  if (where.first >= where.second) return;
  const std::lock_guard lock(mutex_);
  auto& sum = ranges_[where];
  if (sum.keys == 0 || sum.keys < sum.due_keys) sum.first_us = more.first_us;
  sum.keys += more.keys;
  sum.due_keys = std::max(sum.due_keys, more.due_keys);
  sum.position = std::max(sum.position, more.position);
  sum.last_us = std::max(sum.last_us, more.last_us);
  if (!sum.rewritten_before) sum.rewritten_before = more.rewritten_before;
  if (sum.keys >= sum.due_keys) pending_ = true;
  if (ranges_.size() <= ranges_max) return;
  for (std::uint64_t few = 1; ranges_.size() > ranges_max / 2; few *= 4)
    std::erase_if(ranges_, [few](const auto& one) { return one.second.keys <= few; });
}

erased_ranges::tallies erased_ranges::take_due(std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  tallies due;
  pending_ = false;
  for (auto next = ranges_.begin(); next != ranges_.end();) {
    const auto at = next++;
    const auto& sum = at->second;
    if (sum.keys < sum.due_keys) continue;
    if (now_us - sum.last_us >= quiet_us || now_us - sum.first_us >= delay_us_max)
      due.insert(ranges_.extract(at));
    else
      pending_ = true;
  }
  return due;
}

}  // namespace waggle
