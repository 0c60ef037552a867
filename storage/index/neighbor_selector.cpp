#include "storage/index/neighbor_selector.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "storage/index/kernels.hpp"
#include "storage/index/readable_row.hpp"

namespace waggle {
namespace {

/// Valid until this thread's next call.
[[gnu::noinline]] const float* read_rows(const vector_block& block, std::span<const std::uint32_t> rows) {
  static thread_local aligned_array<float> copies;
  copies.resize(std::max(copies.size(), rows.size() * block.dimension));
  block.reader->read(block, rows.data(), rows.size(), copies.data());
  return copies.data();
}

}  // namespace

void neighbor_selector::measure(const prepared_query& query) {
  rows_.clear();
  for (const neighbor& n : candidates) rows_.push_back(n.row);
  distances_.resize(rows_.size());
  const exact_distances exact(*block_, query);
  exact.prefetch(rows_.data(), rows_.size());
  exact.distances_to(rows_.data(), rows_.size(), distances_.data());
  for (std::size_t i = 0; i < candidates.size(); ++i) candidates[i].distance = distances_[i];
  std::ranges::sort(candidates, std::less<>());
}

std::span<const neighbor> neighbor_selector::pick(std::uint32_t row, std::size_t limit, float leeway) {
  picked_.clear();
  if (candidates.size() <= limit) {
    picked_.swap(candidates);
    return picked_;
  }
  progress_.assign(candidates.size(), {});
  pick_within(row, 1, limit);
  if (leeway > 1) pick_within(row, leeway, limit);
  return picked_;
}

void neighbor_selector::pick_within(std::uint32_t row, float leeway, std::size_t limit) {
  for (std::size_t i = 0; i < candidates.size() && picked_.size() < limit; ++i) {
    auto& [least, compared, taken] = progress_[i];
    const double origin = least_possible(row, candidates[i].row), rounding = -1e-6 * origin;
    // Rows in the row's own place hide nobody. They would fill one another's lists, and trap a walk.
    const bool twin = candidates[i].distance <= origin + rounding;
    if (taken || (twin && picked_.size() > limit / 4)) continue;
    const double needs = origin + (candidates[i].distance - origin) / leeway - rounding;
    while (least >= needs && compared < picked_.size()) {
      const auto others = std::span(picked_).subspan(compared, std::min(compared_at_once, picked_.size() - compared));
      least = std::min(least, least_between(candidates[i].row, others, row));
      compared += static_cast<std::uint32_t>(others.size());
    }
    taken = least >= needs;
    if (taken) picked_.push_back(candidates[i]);
  }
}

double neighbor_selector::least_possible(std::uint32_t a, std::uint32_t b) const {
  if (block_->measure == metric::dot) return -lengths_[a] * lengths_[b];
  return block_->measure == metric::cosine ? -1 : 0;
}

float neighbor_selector::shortening(std::uint32_t other, std::uint32_t row) const {
  if (block_->measure != metric::dot || lengths_[other] <= lengths_[row]) return 1;
  return static_cast<float>(lengths_[row] / lengths_[other]);
}

[[gnu::flatten]] float neighbor_selector::least_between(std::uint32_t candidate, std::span<const neighbor> others,
                                                        std::uint32_t row) const {
  static const kernels& k = best_kernels();
  const auto& block = *block_;
  std::array<std::uint32_t, compared_at_once> rows{};
  std::array<float, compared_at_once> sums{};
  std::ranges::transform(others, rows.begin(), &neighbor::row);
  auto kernel = block.measure == metric::euclidean ? k.l2_many : k.dot_many;
  if (block.measure == metric::manhattan) kernel = k.l1_many;
  if (block.reader == nullptr) [[likely]]
    kernel(block.row(candidate), block.dimension, block.data, block.dimension, rows.data(), others.size(), sums.data());
  else
    kernel(readable_row(block, candidate), block.dimension, read_rows(block, std::span(rows).first(others.size())),
           block.dimension, nullptr, others.size(), sums.data());
  float least = std::numeric_limits<float>::infinity();
  for (std::size_t i = 0; i < others.size(); ++i) {
    float distance = sums[i];
    if (block.measure == metric::dot) distance *= -shortening(rows[i], row);
    if (block.measure == metric::cosine) distance = cosine_distance(candidate, rows[i], sums[i]);
    least = std::min(least, distance);
  }
  return least;
}

float neighbor_selector::cosine_distance(std::uint32_t a, std::uint32_t b, float product) const {
  const auto& block = *block_;
  if (std::isnormal(product)) return -product * block.inverse_norms[a] * block.inverse_norms[b];
  // The rows are too long or too short for that.
  float distance = 0;
  distances_to(block, prepared_query(block.measure, {readable_row(block, a), block.dimension}), &b, 1, &distance);
  return distance;
}

}  // namespace waggle
