#pragma once
// The links of an unfinished graph, saved so that its build continues after a restart
// (docs/internals/formats/graph-checkpoint.md). Blocking; one thread per object.
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/index/graph_build.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {

bool is_graph_checkpoint(std::string_view file);
void delete_graph_checkpoints(const std::string& directory);

class graph_checkpoint {
 public:
  /// The graph that is being built. `seqs` ascend, one for each row of `block`; both outlive the checkpoint.
  struct subject {
    shard_key key;
    std::string space;  ///< empty: the default vector
    hnsw_params params;
    std::span<const std::uint64_t> seqs;
    vector_block block;
  };
  graph_checkpoint(const std::string& directory, subject of);

  /// Replaces the file, whole or not at all. Errors: storage_full, io_error.
  result<void> save(const unfinished_graph& graph) const;
  /// The saved links of those rows that the subject has. None if the file is missing, damaged or another graph's.
  /// Valid until the next call.
  std::optional<earlier_graph> load();

 private:
  std::string header() const;
  std::uint32_t vector_checksum(std::size_t row) const;
  std::uint32_t find_row(std::uint64_t seq, std::uint32_t checksum) const;

  subject of_;
  std::string path_;
  std::vector<std::uint32_t> links_;
};

}  // namespace waggle
