#include "storage/index/row_partition.hpp"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <random>

#include "base/time_slice.hpp"
#include "storage/index/readable_row.hpp"
#include "storage/index/spare_cores.hpp"

namespace waggle {
namespace {

constexpr std::size_t cell_rows = 128, branches_max = 64;
constexpr std::size_t samples_per_centroid = 48, kmeans_rounds = 3;
// A row is compared with at least so many centroids: those around its own.
constexpr std::size_t shortlist_min = 256, shortlist_per_result = 16;

row_partition::row_list first_numbers(std::size_t count) {
  row_partition::row_list numbers(count);
  std::iota(numbers.begin(), numbers.end(), 0U);
  return numbers;
}

/// `rows` by the group that `nearest` names for each, without the empty groups.
std::vector<row_partition::row_list> group_rows(std::span<const std::uint32_t> rows, std::span<const neighbor> nearest,
                                                std::size_t count) {
  constexpr std::size_t rows_per_slice = 1024;
  std::vector<row_partition::row_list> groups(count);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (i % rows_per_slice == 0) end_slice_if_over();
    groups[nearest[i].row].push_back(rows[i]);
  }
  std::erase(groups, row_partition::row_list());
  return groups;
}

/// `rows` with their distances from `query`.
void add_measured(const vector_block& block, const prepared_query& query, std::span<const std::uint32_t> rows,
                  std::vector<neighbor>& out) {
  end_slice_if_over();
  std::vector<float> distances(rows.size());
  distances_to(block, query, rows.data(), rows.size(), distances.data());
  for (std::size_t i = 0; i < rows.size(); ++i) out.push_back({distances[i], rows[i]});
}

}  // namespace

row_partition::row_partition(const vector_block& block, const std::atomic<bool>& cancel, row_list rows)
    : block_(&block), cancel_(&cancel), panels_(parallel_slots(), distance_panel(cancel)), cell_of_(block.count) {
  cells_.push_back(std::move(rows));
  split_large_cells();
  index_cells();
}

row_partition::row_partition(const vector_block& block, std::span<const std::uint32_t> rows,
                             const std::atomic<bool>& cancel)
    : row_partition(block, cancel, row_list(rows.begin(), rows.end())) {
  divide_into_regions();
  reassign();
  split_large_cells();
  index_cells();
  divide_into_regions();
}

row_partition::row_list row_partition::rows_by_cell() const {
  row_list rows;
  for (const auto& cell : cells_) rows.insert(rows.end(), cell.begin(), cell.end());
  return rows;
}

void row_partition::for_each(std::size_t count, const std::function<void(distance_panel&, std::size_t)>& work) {
  parallel_for(count, 1, [&](std::size_t slot, std::size_t i, std::size_t) {
    end_slice_if_over();
    if (!*cancel_) work(panels_[slot], i);
  });
}

vector_block row_partition::as_block(std::span<const float> centroids) const {
  return {centroids.data(), centroids.size() / block_->dimension, block_->dimension, nullptr, metric::euclidean};
}

void row_partition::write_mean(std::span<const std::uint32_t> rows, float* out) const {
  const auto dimension = block_->dimension;
  end_slice_if_over();
  std::fill_n(out, dimension, 0.0F);
  for (const auto row : rows) {
    const float* values = readable_row(*block_, row);
    const float weight = unit_scale(*block_, row) / static_cast<float>(rows.size());
    for (std::size_t i = 0; i < dimension; ++i) out[i] += weight * values[i];
  }
  if (block_->measure != metric::cosine) return;
  // The short mean of a wide cell would be the nearest centroid of too many rows.
  const float scale = inverse_norm({out, dimension});
  for (std::size_t i = 0; i < dimension; ++i) out[i] *= scale;
}

/// The rows by their nearest centroid, without the empty groups.
std::vector<row_partition::row_list> row_partition::assign(distance_panel& panel, std::span<const std::uint32_t> rows,
                                                           std::span<const float> centroids) const {
  const auto targets = as_block(centroids);
  panel.pack(targets, first_numbers(targets.count), metric::euclidean);
  std::vector<neighbor> nearest(rows.size());
  panel.search(*block_, rows, [&](std::size_t i) { return std::span(&nearest[i], 1); });
  return group_rows(rows, nearest, targets.count);
}

std::vector<row_partition::row_list> row_partition::split(distance_panel& panel,
                                                          std::span<const std::uint32_t> rows) const {
  const auto branches = std::min((rows.size() + cell_rows - 1) / cell_rows, branches_max);
  const auto sample = rows.first(std::min(rows.size(), branches * samples_per_centroid));
  std::vector<row_list> groups;
  for (const auto row : rows.first(branches)) groups.push_back({row});
  aligned_array<float> centroids;
  for (std::size_t round = 0; round <= kmeans_rounds; ++round) {
    centroids.resize(groups.size() * block_->dimension);
    for (std::size_t i = 0; i < groups.size(); ++i) write_mean(groups[i], &centroids[i * block_->dimension]);
    groups = assign(panel, round < kmeans_rounds ? sample : rows, centroids);
  }
  // Rows that k-means cannot tell apart are halved, which bounds the depth.
  auto& largest = *std::ranges::max_element(groups, {}, &row_list::size);
  if (largest.size() > rows.size() - (rows.size() / 16)) {
    row_list half(largest.begin() + (std::ssize(largest) / 2), largest.end());
    largest.resize(largest.size() / 2);
    groups.push_back(std::move(half));
  }
  return groups;
}

void row_partition::split_large_cells() {
  const auto is_large = [](const row_list& cell) { return cell.size() > cell_rows_max; };
  while (std::ranges::any_of(cells_, is_large) && !*cancel_) {
    std::vector<std::vector<row_list>> parts(cells_.size());
    for_each(cells_.size(), [&](distance_panel& panel, std::size_t i) {
      if (is_large(cells_[i])) parts[i] = split(panel, cells_[i]);
    });
    std::vector<row_list> next;
    for (std::size_t i = 0; i < cells_.size(); ++i) {
      if (parts[i].empty()) next.push_back(std::move(cells_[i]));
      std::ranges::move(parts[i], std::back_inserter(next));
    }
    cells_ = std::move(next);
  }
}

void row_partition::index_cells() {
  centroids_.resize(cells_.size() * block_->dimension);
  for_each(cells_.size(), [&](distance_panel&, std::size_t cell) {
    write_mean(cells_[cell], &centroids_[cell * block_->dimension]);
    for (const auto row : cells_[cell]) cell_of_[row] = static_cast<std::uint32_t>(cell);
  });
}

void row_partition::divide_into_regions() {
  auto cells = first_numbers(cells_.size());
  std::ranges::shuffle(cells, std::mt19937_64(cells.size()));
  const auto centroids = as_block(centroids_);
  row_partition coarse(centroids, *cancel_, std::move(cells));
  regions_ = std::move(coarse.cells_);
  region_centroids_ = std::move(coarse.centroids_);
}

/// A row's nearest centroid is often in another branch of the hierarchy.
void row_partition::reassign() {
  const auto rows = rows_by_cell();
  cells_ = group_rows(rows, nearest_cells(rows, 1, metric::euclidean), cells_.size());
}

row_partition::row_list row_partition::cells_around(std::uint32_t cell, std::size_t count, metric measure) const {
  constexpr std::size_t measured_per_result = 4;
  if (cells_.size() <= count) return first_numbers(cells_.size());
  auto centroids = as_block(centroids_), region_centroids = as_block(region_centroids_);
  if (measure == metric::dot) centroids.measure = region_centroids.measure = measure;
  const prepared_query query(centroids.measure, {centroids.row(cell), centroids.dimension});
  std::vector<neighbor> regions, near;
  add_measured(region_centroids, query, first_numbers(regions_.size()), regions);
  std::ranges::sort(regions, std::less<>());
  for (std::size_t i = 0; i < regions.size() && near.size() < measured_per_result * count; ++i)
    add_measured(centroids, query, regions_[regions[i].row], near);
  std::ranges::nth_element(near, near.begin() + static_cast<std::ptrdiff_t>(count), std::less<>());
  row_list cells(count);
  std::ranges::transform(std::span(near).first(count), cells.begin(), &neighbor::row);
  return cells;
}

std::vector<neighbor> row_partition::nearest_cells(std::span<const std::uint32_t> rows, std::size_t count,
                                                   metric measure) {
  const auto shortlist = std::clamp(count * shortlist_per_result, shortlist_min, distance_panel::rows_max);
  // The rows of a group share one packing of their shortlist.
  const auto group_of = [&](std::size_t i) {
    return cells_.size() <= shortlist ? i / (2 * cell_rows_max) : cell_of_[rows[i]];
  };
  std::vector<std::size_t> starts;
  for (std::size_t i = 0; i < rows.size(); ++i)
    if (i == 0 || group_of(i) != group_of(i - 1)) starts.push_back(i);
  starts.push_back(rows.size());
  std::vector<neighbor> nearest(rows.size() * count);
  for_each(starts.size() - 1, [&](distance_panel& panel, std::size_t group) {
    const auto first = starts[group];
    panel.pack(as_block(centroids_), cells_around(cell_of_[rows[first]], shortlist, measure), measure);
    panel.search(*block_, rows.subspan(first, starts[group + 1] - first),
                 [&](std::size_t i) { return std::span(nearest).subspan((first + i) * count, count); });
  });
  return nearest;
}

}  // namespace waggle
