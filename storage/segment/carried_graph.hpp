#pragma once
// A segment's graph on its way into another shard with the same points, in pieces (docs/internals/formats/backup.md, ADR 0040). A row is known by a
// hash of its id and vector: it is found again wherever it lies, and not at all once either has changed. Any thread.
//
//   segment file ─read_graph_piece─▶ backup ─▶ log ─▶ store ─carried_graph::join─▶ laid_over ─▶ build_graph
#include <span>
#include <string>
#include <vector>

#include "storage/index/graph_build.hpp"
#include "storage/segment/segment_writer.hpp"

namespace waggle {

/// What a piece begins with.
struct graph_piece_head {
  struct whole {
    std::uint32_t checksum = 0;  ///< of the segment's section with the links
    std::uint32_t m = 0, ef_construction = 0, rows = 0;
    bool operator==(const whole&) const = default;
  } graph;
  std::uint32_t first = 0, end = 0;  ///< rows `first .. end-1` are in it, one at least
};
/// Errors: corrupt_data.
result<graph_piece_head> head_of_graph_piece(std::string_view piece);

struct graph_piece_place {
  shard_key shard;
  hnsw_params built_with;
  std::uint32_t first = 0;  ///< row
};
/// Of the largest such graph that is in the shard's directory now; "": there is none, or it has no such row. Blocking; takes a few MiB.
/// Errors: io_error, corrupt_data.
result<std::string> read_graph_piece(const std::string& directory, const graph_piece_place& place);

class carried_graph {
 public:
  /// All pieces, in their order. Errors: conflict (it was built otherwise); corrupt_data (these are not the links of the segment).
  static result<carried_graph> join(std::span<const std::string> pieces, const hnsw_params& wanted);
  /// Valid while this lives. Level 0 only. None: most of its rows are not among these.
  std::optional<earlier_graph> laid_over(std::span<const picked_row> rows) const;

 private:
  bool add_rows(std::string_view bytes, const graph_piece_head& head);
  std::uint32_t stride_ = 0;
  std::vector<std::uint32_t> links_;
  std::vector<std::pair<std::uint64_t, std::uint32_t>> rows_;  ///< hash and number, ascending
};

}  // namespace waggle
