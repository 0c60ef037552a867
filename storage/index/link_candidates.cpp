#include "storage/index/link_candidates.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "base/time_slice.hpp"
#include "storage/index/graph_view.hpp"

namespace waggle {
namespace {

// `ef_construction` over these gives the most, the mean and the fewest cells that a row searches, and its candidates.
constexpr std::size_t ef_per_probe_min = 2, ef_per_probe = 6, ef_per_probe_max = 12, ef_per_candidate = 4;
// The mean yields to these bounds on the share of a sample's neighbours found, of those that the most cells give.
constexpr double coverage_min = 0.9, coverage_max = 0.985;
constexpr std::size_t sample_rows = 128, sample_neighbours = 10;
// A row between clusters has many cells at about the same distance. It searches up to this many times the usual number.
constexpr std::size_t outlier_probes = 4;
constexpr std::size_t probes_min = 4;
constexpr std::size_t batch_bytes_min = 1U << 20U;

/// Returns the nearest `count`, in any order.
std::span<neighbor> move_nearest_first(std::span<neighbor> rows, std::size_t count) {
  const auto nearest = rows.first(std::min(count, rows.size()));
  std::ranges::nth_element(rows, nearest.end(), {}, &neighbor::distance);
  return nearest;
}

/// How far a row's cell of this rank lies behind its second nearest, relatively. The nearest may be the row alone.
float margin_of(std::span<const neighbor> cells, std::size_t rank) {
  if (rank <= 1) return 0;
  const float margin = (cells[rank].distance - cells[1].distance) / std::abs(cells[1].distance);
  return std::isnan(margin) ? 0 : margin;
}

template <class T>
T quantile(std::vector<T> values, double share) {
  std::ranges::sort(values);
  return values[static_cast<std::size_t>(share * static_cast<double>(values.size() - 1))];
}

}  // namespace

bool link_candidates::is_cheaper(std::size_t new_rows, std::size_t rows, std::size_t dimension) {
  constexpr std::size_t new_rows_min = 512, partitioned_per_search = 16;
  // A panel of longer rows fits no cache.
  constexpr std::size_t dimension_max = 4096;
  return dimension <= dimension_max && new_rows >= std::max(new_rows_min, rows / partitioned_per_search);
}

link_candidates::link_candidates(const vector_block& block, std::span<const std::uint32_t> rows,
                                 const hnsw_params& params, const std::atomic<bool>& cancel)
    : block_(&block), params_(params), partition_(block, rows, cancel) {
  choose_probes(rows.first(std::min(rows.size(), sample_rows)));
}

void link_candidates::set_probes(std::size_t probes) {
  probes = std::min({std::max(probes, probes_min), partition_.cells().size(), distance_panel::rows_max});
  offsets_.assign(1, 0);
  for (std::size_t rank = 0; rank < probes; ++rank) {
    // The nearer cells hold more of the neighbours.
    const auto results = 2 + (std::size_t{2} * params_.m / (rank + 2));
    offsets_.push_back(offsets_.back() + std::min(results, row_partition::cell_rows_max));
  }
}

void link_candidates::choose_probes(std::span<const std::uint32_t> rows) {
  set_probes(params_.ef_construction / ef_per_probe_min);
  const auto probed = partition_.nearest_cells(rows, probes(), block_->measure);
  search(rows, probed);
  std::vector<std::size_t> ranks{0};
  std::vector<float> margins{0}, all_margins;
  std::vector<neighbor> found;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    end_slice_if_over();
    copy_found(i, found);
    const auto slots = slots_of(i);
    const auto cells = std::span(probed).subspan(i * probes(), probes());
    for (std::size_t rank = 0; rank < cells.size(); ++rank) all_margins.push_back(margin_of(cells, rank));
    for (const auto& one : move_nearest_first(found, 1 + sample_neighbours)) {
      const auto slot = static_cast<std::size_t>(std::ranges::find(slots, one) - slots.begin());
      ranks.push_back(static_cast<std::size_t>(std::ranges::upper_bound(offsets_, slot) - offsets_.begin()) - 1);
      margins.push_back(margin_of(cells, ranks.back()));
    }
  }
  const double usual_share = std::min(1.0, params_.ef_construction / static_cast<double>(ef_per_probe * probes()));
  margin_max_ =
      std::clamp(quantile(all_margins, usual_share), quantile(margins, coverage_min), quantile(margins, coverage_max));
  set_probes(std::min(probes(), std::max(outlier_probes * quantile(ranks, coverage_max), sure_probes())));
}

std::size_t link_candidates::sure_probes() const {
  return std::max(probes_min, params_.ef_construction / ef_per_probe_max);
}

/// For each cell, the positions in `probed` at which it is to be searched.
std::vector<std::vector<std::uint32_t>> link_candidates::visits_by_cell(std::span<const neighbor> probed) const {
  std::vector<std::vector<std::uint32_t>> visits(partition_.cells().size());
  for (std::size_t first = 0; first < probed.size(); first += probes()) {
    end_slice_if_over();
    const auto cells = probed.subspan(first, probes());
    for (std::size_t rank = 0; rank < cells.size(); ++rank) {
      if (rank >= sure_probes() && margin_of(cells, rank) > margin_max_) break;
      visits[cells[rank].row].push_back(static_cast<std::uint32_t>(first + rank));
    }
  }
  return visits;
}

std::span<const std::uint32_t> link_candidates::search_batch(std::span<const std::uint32_t> rows) {
  // The 8-bit codes and a refinement's lists take as much. The upper bound keeps a probe's number within 32 bits.
  const auto affordable = block_->count * (block_->dimension + (sizeof(std::uint32_t) * params_.m));
  const auto bytes = std::clamp<std::size_t>(affordable, batch_bytes_min, 1U << 30U);
  const auto bytes_per_row = (offsets_.back() + (2 * probes())) * sizeof(neighbor);
  rows = rows.first(std::min(rows.size(), 1 + (bytes / bytes_per_row)));
  search(rows, partition_.nearest_cells(rows, probes(), block_->measure));
  return rows;
}

void link_candidates::search(std::span<const std::uint32_t> rows, std::span<const neighbor> probed) {
  const auto& block = *block_;
  const auto& cells = partition_.cells();
  const auto ranks = static_cast<std::uint32_t>(probes());
  const auto by_cell = visits_by_cell(probed);
  slots_.clear();
  slots_.reserve(rows.size() * offsets_.back());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    end_slice_if_over();
    slots_.insert(slots_.end(), offsets_.back(), {0, no_row});
  }
  partition_.for_each(cells.size(), [&](distance_panel& panel, std::size_t cell) {
    const auto& visits = by_cell[cell];
    if (visits.empty()) return;
    std::vector<std::uint32_t> queries(visits.size());
    std::ranges::transform(visits, queries.begin(), [&](std::uint32_t visit) { return rows[visit / ranks]; });
    panel.pack(block, cells[cell], block.measure);
    panel.search(block, queries, [&](std::size_t i) {
      const std::size_t position = visits[i] / ranks, rank = visits[i] % ranks;
      return std::span(slots_).subspan((position * offsets_.back()) + offsets_[rank],
                                       offsets_[rank + 1] - offsets_[rank]);
    });
  });
}

std::span<const neighbor> link_candidates::slots_of(std::size_t position) const {
  return std::span(slots_).subspan(position * offsets_.back(), offsets_.back());
}

void link_candidates::copy_found(std::size_t position, std::vector<neighbor>& out) const {
  out.clear();
  std::ranges::copy_if(slots_of(position), std::back_inserter(out), [](const neighbor& n) { return n.row != no_row; });
}

void link_candidates::candidates_of(std::size_t position, std::vector<neighbor>& out) const {
  copy_found(position, out);
  const auto count = std::max(std::size_t{3} * params_.m, params_.ef_construction / ef_per_candidate);
  out.resize(move_nearest_first(out, count).size());
}

}  // namespace waggle
