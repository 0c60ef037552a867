#include "storage/index/distance_panel.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/time_slice.hpp"
#include "storage/index/kernels.hpp"
#include "storage/index/readable_row.hpp"

namespace waggle {
namespace {

constexpr std::size_t strip_rows = panel_kernels::strip_rows, tile_queries = panel_kernels::tile_queries;

}  // namespace

/// The median of three rows, which one outlier does not move.
void distance_panel::choose_centre(const vector_block& block) {
  const std::array three{rows_.front(), rows_[rows_.size() / 2], rows_.back()};
  const std::array scales{unit_scale(block, three[0]), unit_scale(block, three[1]), unit_scale(block, three[2])};
  const std::array values{readable_row(block, three[0]), readable_row(block, three[1]), readable_row(block, three[2])};
  centre_.resize(block.dimension);
  for (std::size_t i = 0; i < block.dimension; ++i) {
    const auto value = [&](std::size_t n) { return values[n][i] * scales[n]; };
    const float a = value(0), b = value(1), c = value(2);
    centre_[i] = std::max(std::min(a, b), std::min(std::max(a, b), c));
  }
  query_centre_ = centre_;
  if (measure_ == metric::dot) std::ranges::fill(query_centre_, 0.0F);
}

void distance_panel::pack(const vector_block& block, std::span<const std::uint32_t> rows, metric measure) {
  const auto dimension = block.dimension;
  measure_ = measure == metric::cosine ? metric::euclidean : measure;
  rows_.assign(rows.begin(), rows.end());
  width_ = (rows.size() + strip_rows - 1) / strip_rows * strip_rows;
  choose_centre(block);
  panel_.resize(std::max(panel_.size(), width_ * dimension));
  shifted_.resize(strip_rows * dimension);
  sums_.resize(tile_queries * width_);
  positions_.resize(rows.size());
  row_terms_.assign(width_, 0);
  for (std::size_t first = 0; first < rows.size(); first += strip_rows) {
    end_slice_if_over();
    for (auto i = first; i < std::min(first + strip_rows, rows.size()); ++i) {
      const float* later = block.row(rows[std::min(i + 2, rows.size() - 1)]);
      for (std::size_t at = 0; at < dimension; at += code_lanes / sizeof(float)) prefetch_far(later + at);
      float* values = &shifted_[(i - first) * dimension];
      kernels_->shift({readable_row(block, rows[i]), dimension}, unit_scale(block, rows[i]), centre_.data(), values);
      if (measure_ != metric::euclidean) continue;
      // A row without a direction is at a right angle to all others.
      row_terms_[i] = best_kernels().dot(values, values, dimension) + (unit_scale(block, rows[i]) == 0 ? 1.0F : 0.0F);
    }
    kernels_->transpose(shifted_.data(), dimension, &panel_[first * dimension]);
  }
}

void distance_panel::search(const vector_block& block, std::span<const std::uint32_t> queries,
                            const result_slots& slots_of) {
  const auto dimension = block.dimension;
  const auto sum_tile = measure_ == metric::manhattan ? kernels_->manhattan : kernels_->products;
  std::array<const float*, tile_queries> next{};
  std::array<std::span<neighbor>, tile_queries> slots;
  for (std::size_t first = 0; first < queries.size() && !*cancel_; first += tile_queries) {
    end_slice_if_over();
    const auto count = std::min(tile_queries, queries.size() - first);
    for (std::size_t i = 0; i < tile_queries; ++i)
      next[i] = block.row(queries[std::min(first + tile_queries + i, queries.size() - 1)]);
    for (std::size_t i = 0; i < count; ++i) {
      const auto row = queries[first + i];
      float* values = &shifted_[i * dimension];
      kernels_->shift({readable_row(block, row), dimension}, unit_scale(block, row), query_centre_.data(), values);
      slots[i] = slots_of(first + i);
      prefetch_far(slots[i].data());
    }
    sum_tile({panel_.data(), width_, dimension, shifted_.data(), next.data(), sums_.data()});
    for (std::size_t i = 0; i < count; ++i) select(i, slots[i]);
  }
}

void distance_panel::select(std::size_t query_in_tile, std::span<neighbor> slots) {
  const auto dimension = centre_.size();
  const float* query = &shifted_[query_in_tile * dimension];
  const auto sums = std::span(sums_).subspan(query_in_tile * width_, width_);
  float offset = 0;
  if (measure_ == metric::euclidean) {
    kernels_->combine(sums, -2, row_terms_.data(), best_kernels().dot(query, query, dimension));
  } else {
    kernels_->combine(sums, measure_ == metric::dot ? -1 : 1, row_terms_.data(), 0);
    if (measure_ == metric::dot) offset = -best_kernels().dot(query, centre_.data(), dimension);
  }
  if (!std::isfinite(offset)) offset = 0;
  const auto positions = std::span(positions_).first(std::min(slots.size(), rows_.size()));
  kernels_->smallest(sums.first(rows_.size()), positions);
  for (std::size_t i = 0; i < positions.size(); ++i) slots[i] = {sums[positions[i]] + offset, rows_[positions[i]]};
}

}  // namespace waggle
