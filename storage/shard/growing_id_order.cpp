#include "storage/shard/growing_id_order.hpp"

#include <algorithm>

#include "base/work_limit.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/shard/id_order.hpp"

namespace waggle {
namespace {

// One step must fit a worker's time slice.
constexpr std::size_t inserted_rows_max = 1024;

std::vector<std::uint32_t> with_rows_up_to(std::span<const std::uint32_t> known, std::size_t end,
                                           const row_source& source, id_collation by) {
  const auto key_of = [&](std::uint32_t number) { return sort_key(source.keys(number), by); };
  std::vector<std::pair<id_place, std::uint32_t>> added;
  added.reserve(end - known.size());
  for (auto number = static_cast<std::uint32_t>(known.size()); number < end; ++number)
    added.emplace_back(key_of(number), number);
  std::sort(added.begin(), added.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  count_rows_read(added.size());
  std::vector<std::uint32_t> out;
  out.reserve(end);
  auto next = known.begin();
  for (const auto& one : added) {
    const auto place =
        std::partition_point(next, known.end(), [&](std::uint32_t number) { return key_of(number) < one.first; });
    out.insert(out.end(), next, place);
    out.push_back(one.second);
    next = place;
  }
  out.insert(out.end(), next, known.end());
  return out;
}

}  // namespace

growing_id_order::sorted growing_id_order::rows(const row_source& source, std::size_t count, id_collation by) const {
  auto& latest = by_collation_[static_cast<std::size_t>(by)];
  std::unique_lock hold(mutex_);
  if (!latest) latest = std::make_shared<const std::vector<std::uint32_t>>();
  while (latest->size() < count) {
    const auto known = latest;
    hold.unlock();
    work_limit::check();
    auto grown = with_rows_up_to(*known, std::min(count, known->size() + inserted_rows_max), source, by);
    hold.lock();
    if (latest->size() < grown.size()) latest = std::make_shared<const std::vector<std::uint32_t>>(std::move(grown));
  }
  return latest;
}

std::size_t growing_id_order::bytes() const {
  const std::lock_guard hold(mutex_);
  std::size_t total = 0;
  for (const auto& order : by_collation_) total += order ? order->size() * sizeof(std::uint32_t) : 0;
  return total;
}

}  // namespace waggle
