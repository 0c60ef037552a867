#pragma once
// Which rows of a graph under construction have links on level 0, and when that is worth a checkpoint.
// Belongs to the build's thread.
#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "storage/index/graph_build.hpp"

namespace waggle {

class build_progress {
 public:
  /// `graph` and `checkpoints` outlive the object.
  build_progress(const graph_view& graph, const build_checkpoints& checkpoints, std::vector<bool> linked,
                 std::size_t unrefined)
      : graph_(&graph),
        checkpoints_(&checkpoints),
        linked_(std::move(linked)),
        count_(static_cast<std::size_t>(std::ranges::count(linked_, true))),
        saved_(count_),
        refined_(count_ - std::min(unrefined, count_)) {}

  bool has(std::uint32_t row) const { return linked_[row]; }
  std::size_t unrefined() const { return count_ - refined_; }

  /// Saves a checkpoint if one is due.
  void add(std::span<const std::uint32_t> rows) {
    constexpr std::size_t growth_one_of = 8;
    for (const auto row : rows) {
      count_ += linked_[row] ? 0 : 1;
      linked_[row] = true;
    }
    if (!checkpoints_->save || count_ - saved_ <= std::max(checkpoints_->rows_min, count_ / growth_one_of)) return;
    checkpoints_->save({*graph_, linked_, unrefined()});
    saved_ = count_;
  }

 private:
  const graph_view* graph_;
  const build_checkpoints* checkpoints_;
  std::vector<bool> linked_;
  std::size_t count_, saved_, refined_;
};

}  // namespace waggle
