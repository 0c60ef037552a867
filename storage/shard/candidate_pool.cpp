#include "storage/shard/candidate_pool.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <tuple>

#include "storage/index/binary_codes.hpp"
#include "storage/index/checked_graph.hpp"
#include "storage/shard/match_scan.hpp"

namespace waggle {
namespace {
// The bounds are only nearly always right. So few candidates are all read, and a narrow filter is answered exactly.
constexpr std::size_t all_read_max = 64;
// A worker asks the disk for no more rows before it checks its work limit.
constexpr std::size_t requested_max = 128;
}  // namespace

bool candidate_pool::suits(const searched_part& part) {
  const auto* file = part.rows().file();
  return file != nullptr && file->paged() != nullptr &&
         dynamic_cast<const binary_codes*>(part.rows().stretch_at(0).block.codes) != nullptr;
}

void candidate_pool::add(std::uint32_t part, std::span<const neighbor> found) {
  add(part, *block_of(part).codes->distances_from(query_), found, 1);
}

void candidate_pool::add(std::uint32_t part, const row_distances& estimates, std::span<const neighbor> found,
                         float margin) {
  const float lowest = query_.measure() == metric::euclidean ? 0 : std::numeric_limits<float>::lowest();
  for (const auto& one : found) {
    const float least = one.distance - margin * (one.distance - estimates.least(one).value_or(lowest));
    candidates_.push_back({one.distance, std::isfinite(least) ? std::max(least, lowest) : lowest, part, one.row});
  }
}

std::size_t candidate_pool::scan(std::uint32_t part, std::size_t ef) {
  const auto& codes = *block_of(part).codes;
  const auto estimates = codes.distances_from(query_);
  const auto kept = std::max(codes.reach() * std::max(ef, limit_), all_read_max + 1);
  std::vector<neighbor> found;
  const auto measured = scan_codes(parts_[part], *estimates, {}, kept, found);
  const auto& graph = *parts_[part].rows().file()->checked();
  const auto is_duplicate = [&graph](const neighbor& one) { return graph.duplicates().contains(one.row); };
  if (found.size() == kept && (std::ranges::any_of(found, is_duplicate) || graph.is_crowded(query_, found)))
    return measured + scan_thoroughly(part);
  add(part, *estimates, found, 1);
  return measured;
}

std::size_t candidate_pool::scan_thoroughly(std::uint32_t part) {
  // Four standard deviations: one row in 30,000 is nearer than that.
  constexpr float margin = 2;
  const auto estimates = block_of(part).codes->distances_from(query_);
  std::vector<neighbor> found;
  const auto measured = scan_codes(parts_[part], *estimates, {}, parts_[part].count(), found);
  add(part, *estimates, found, margin);
  return measured + rescore();
}

std::size_t candidate_pool::rescore() {
  constexpr std::size_t first_batch_more = 8;
  std::ranges::sort(candidates_, {}, [](const candidate& one) { return std::tuple(one.estimate, one.part, one.row); });
  std::span<candidate> left = candidates_;
  std::size_t read = 0;
  // Each batch waits for the disk, and tightens the bound for the next.
  for (auto size = left.size() <= all_read_max ? left.size() : 2 * limit_ + first_batch_more; !left.empty();
       size *= 2) {
    const auto batch = left.first(std::min(size, left.size()));
    for (std::size_t first = 0; first < batch.size(); first += requested_max)
      offer_batch(batch.subspan(first, std::min(requested_max, batch.size() - first)));
    read += batch.size();
    left = left.subspan(batch.size());
    const auto is_beyond = [this](const candidate& one) { return !best_.wants(one.least); };
    // NOLINTNEXTLINE(modernize-use-ranges): the fuzzers' Clang 14 cannot compile a subrange.
    left = {left.begin(), std::remove_if(left.begin(), left.end(), is_beyond)};
  }
  candidates_.clear();
  return read;
}

void candidate_pool::offer_batch(std::span<candidate> batch) {
  std::ranges::sort(batch, {}, [](const candidate& one) { return std::pair(one.part, one.row); });
  std::vector<std::uint32_t> rows(batch.size());
  std::ranges::transform(batch, rows.begin(), &candidate::row);
  const auto for_each_part = [&](const auto& use) {
    for (std::size_t first = 0, end = 0; first < batch.size(); first = end) {
      while (end < batch.size() && batch[end].part == batch[first].part) ++end;
      use(block_of(batch[first].part), first, end - first);
    }
  };
  if (batch.front().part != batch.back().part)
    for_each_part([&](const vector_block& block, std::size_t first, std::size_t count) {
      block.reader->request(block, {&rows[first], count});
    });
  std::vector<float> distances(batch.size());
  for_each_part([&](const vector_block& block, std::size_t first, std::size_t count) {
    distances_to(block, query_, &rows[first], count, &distances[first]);
  });
  for (std::size_t i = 0; i < batch.size(); ++i) best_.offer(batch[i].part, rows[i], distances[i]);
}

}  // namespace waggle
