#include "storage/shard/matching_rows.hpp"

#include <algorithm>
#include <random>
#include <unordered_set>

#include "storage/payload/read_counters.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/row_gatherer.hpp"

namespace waggle {
namespace {

constexpr std::size_t matched_rows_per_check = 256;
// Random draws are given up for a pass over the candidates after one draw for so many of them.
constexpr std::size_t candidates_per_draw = 4;

std::mt19937_64& sampling_engine() {
  thread_local std::mt19937_64 engine{std::random_device{}()};
  return engine;
}

std::size_t random_below(std::size_t end) {
  return std::uniform_int_distribution<std::size_t>(0, end - 1)(sampling_engine());
}

class filtered_parts {
 public:
  filtered_parts(shard_view::views shards, const filter& accept) : accepts_(&accept, evaluations_) {
    std::vector<const shard_view*> views;
    views.reserve(shards.size());
    for (const auto& view : shards) views.push_back(view.get());
    parts_ = parts_of(views, &accept);
  }

  template <class Visit>
  void for_each(const Visit& visit) const {
    std::size_t seen = 0;
    for (const auto& part : parts_) {
      const auto offer = [&](std::uint32_t row) {
        if (seen++ % matched_rows_per_check == 0) work_limit::check();
        if (accepts_(part, row)) visit(part, row);
      };
      if (part.selected) {
        part.selected->for_each([&](std::uint32_t row) {
          if (part.visible(row)) offer(row);
        });
      } else {
        part.for_each_visible(offer);
      }
    }
    count_rows_read(seen);
  }

  /// Rejection sampling. Returns fewer than `limit` rows if matches are rare.
  std::vector<found_row> draw(std::size_t limit) const {
    std::vector<std::size_t> starts;
    std::size_t rows = 0, candidates = 0;
    for (const auto& part : parts_) {
      starts.push_back(rows);
      rows += part.count();
      candidates += part.selected ? part.selected->count : part.count();
    }
    const auto draws_max = candidates / candidates_per_draw;
    if (draws_max * candidates < limit * rows) return {};
    std::vector<found_row> sample;
    std::unordered_set<std::size_t> taken;
    std::size_t draws = 0;
    row_gatherer drawn;
    for (; draws < draws_max && sample.size() < limit; ++draws) {
      if (draws % matched_rows_per_check == 0) work_limit::check();
      const auto position = random_below(rows);
      const auto start = std::ranges::upper_bound(starts, position) - 1;
      const auto& part = parts_[static_cast<std::size_t>(start - starts.begin())];
      const auto row = static_cast<std::uint32_t>(position - *start);
      if (part.visible(row) && accepts_(part, row) && taken.insert(position).second)
        sample.push_back({part.part->rows, drawn.read(part.rows(), row)});
    }
    count_rows_read(draws);
    return sample;
  }

  std::vector<found_row> reservoir_sample(std::size_t limit) const {
    std::vector<found_row> sample;
    std::size_t matches = 0;
    row_gatherer drawn;
    for_each([&](const searched_part& part, std::uint32_t row) {
      const auto slot = ++matches <= limit ? sample.size() : random_below(matches);
      if (slot >= limit) return;
      if (slot == sample.size()) sample.emplace_back();
      sample[slot] = {part.part->rows, drawn.read(part.rows(), row)};
    });
    std::ranges::shuffle(sample, sampling_engine());
    return sample;
  }

 private:
  std::vector<searched_part> parts_;
  std::uint64_t evaluations_ = 0;
  row_acceptor accepts_;
};

}  // namespace

void each_matching_row(shard_view::views shards, const filter& accept,
                       const std::function<void(const std::shared_ptr<const row_run>&, const row_fields&)>& visit) {
  constexpr std::uint32_t window_rows = 4096;
  std::uint32_t window = 0;
  row_gatherer visited;
  filtered_parts(shards, accept).for_each([&](const searched_part& part, std::uint32_t row) {
    // `visit` may read the floats of a quantized segment, which are not meant to stay in memory.
    if (row / window_rows > window && part.rows().file() != nullptr) part.rows().file()->let_go();
    window = row / window_rows;
    work_limit::check();
    visit(part.part->rows, visited.read(part.rows(), row));
  });
}

std::vector<found_row> sample_matching_rows(shard_view::views shards, const filter& accept, std::size_t limit) {
  filtered_parts parts(shards, accept);
  auto sample = parts.draw(limit);
  if (sample.size() < limit) sample = parts.reservoir_sample(limit);
  return sample;
}

}  // namespace waggle
