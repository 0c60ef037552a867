#pragma once
// What a shard is told when it is opened, and what it tells its owner to remember. Pure values; any thread.
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/limits.hpp"
#include "storage/index/encoding.hpp"
#include "storage/payload/declared_index.hpp"
#include "storage/segment/segment_format.hpp"
#include "storage/text/analysis.hpp"
#include "storage/types.hpp"

namespace waggle {

class block_cache;
class recall_sampler;
class segment;

/// By file name.
using open_segments = std::map<std::string, std::shared_ptr<const segment>>;

/// When rows are sealed and segments merged.
struct build_bounds {
  std::size_t seal_rows = limits::seal_rows;
  std::size_t seal_bytes = limits::seal_bytes;
  std::size_t graph_rows_min = limits::graph_rows_min;
  std::size_t segments_max = limits::segments_per_shard_max;
  std::size_t dead_percent_max = 30;         ///< a segment with more dead rows is rewritten without them
  std::size_t segment_rows_max = 4'000'000;  ///< no build makes a larger one from several
  std::size_t join_ratio_max = 8;            ///< rows go into the graph of a segment up to so many times their number
  std::size_t absorbed_rows = 0;             ///< a build takes in neighbours with fewer rows, however small it is
  std::size_t step_rows = 1'048'576;         ///< of a backlog in one build; or a quarter of the segment before it
  std::size_t cold_bytes_min = 32u << 20;    ///< a smaller file is read whole before its first search
  std::size_t load_bytes = limits::seal_bytes;  ///< a load keeps at most this much unsealed, and at most `seal_bytes`
};

struct shard_config {
  shard_key key;
  metric measure = metric::cosine;
  std::uint32_t dimension = 0;
  hnsw_params hnsw;
  encoding vectors_as = encoding::none;
  std::string directory;  ///< exists; its segment files belong to this shard alone
  build_bounds bounds;
  recall_sampler* sampler = nullptr;  ///< of the node; outlives the shard's views. Without one an automatic ef stays what it begins with
  std::vector<declared_index> indexes = {};
  std::vector<vector_space> spaces = {};  ///< how named vectors are indexed; rows may have others
  text_analysis analysis = {};            ///< of new rows and files; older ones may have another
  std::shared_ptr<block_cache> blocks = nullptr;  ///< set: the shard is on disk, and its files are paged (ADR 0122)
  std::shared_ptr<block_cache> cold_blocks = nullptr;  ///< set: a load opens large files cold (ADR 0141)
};
/// Whether its new files get a trailer.
bool writes_paged_files(const shard_config& config);

/// A segment file that the owner has on record. `file` is a name inside the shard's directory.
struct segment_ref {
  std::string file;
  seq_range range;
  bool operator==(const segment_ref&) const = default;
};

/// What must be on record for the shard to open again as it is. Order: `segments` is recorded durably first, then
/// `obsolete` files are deleted. A file in the directory that is on no list is left over from a crash and may be
/// deleted.
struct shard_manifest {
  std::vector<segment_ref> segments;  ///< by range
  std::vector<std::string> obsolete;
};

/// A segment that did not open, and why.
struct rejected_segment {
  segment_ref ref;
  failure why;
};

}  // namespace waggle
