#pragma once
// Finds the graphs that a build continues (ADR 0102). Links depend only on vectors, so a row inherits those of any
// earlier row with the same vector, dead or alive. Owned by one build, on its thread.
#include <optional>
#include <span>
#include <vector>

#include "storage/index/graph_build.hpp"
#include "storage/vector_space.hpp"

namespace waggle {

class segment;

class link_reuse {
 public:
  /// `file` belongs to the same shard and outlives this. A file records the parameters of its spaces' graphs, but not
  /// those of its default column's: `default_graph` says that they are the build's.
  void offer(const segment& file, bool default_graph) { donors_.push_back({&file, default_graph}); }

  /// The offered graph of `space` that has the most rows of `block`, which is not empty. A graph that has lost an
  /// eighth of its rows is never continued, and one that has lost none always can be. Valid until the next call.
  std::optional<earlier_graph> find(const vector_space& space, std::span<const std::uint64_t> seqs,
                                    const vector_block& block);

  /// Whether `find` has returned a graph of this file.
  bool used(const segment& file) const;
  /// The rows of all blocks for which `find` had no links.
  std::size_t rows_without_links() const { return rows_without_links_; }

 private:
  struct donor {
    const segment* file = nullptr;
    bool default_graph = false;
    bool used = false;
  };
  std::vector<donor> donors_;
  std::size_t rows_without_links_ = 0;
  aligned_array<std::uint32_t> unpacked_;  ///< level 0 of a paged file
};

/// The same graph with the block's row numbers. None unless it is complete and has exactly the block's `count` rows.
std::optional<graph_data> renumbered(const earlier_graph& earlier, std::size_t count);

}  // namespace waggle
