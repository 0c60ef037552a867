#pragma once
// Pure values; any thread.
#include <cstdint>
#include <vector>

#include "storage/apply/collection_record.hpp"

namespace waggle {

/// A collection's shape for listings.
struct collection_summary {
  collection_record record;
  shard_counters counters;  ///< summed over the shards; points that have ended are not counted, their bytes are until
                            ///< they are deleted
  std::vector<std::uint64_t> shard_points;  ///< of each shard
  std::uint64_t index_bytes = 0;
  std::uint64_t sealed_points = 0;  ///< in segment files that stay as they are, of those that are awake
  std::uint64_t awake_points = 0;
  bool indexing = false;
  bool build_pending = false;  ///< a shard that is not loaded has a build to do; implies `indexing`
  bool degraded = false;
  /// Of the present build, else the last one; and of the last change or build. Unix ms, 0 = not known.
  std::int64_t build_began_ms = 0, build_ended_ms = 0, touched_ms = 0;
  std::uint64_t build_errors = 0;  ///< failed tries of that build
  /// Share of the points in memory that have reached segment files; 1 when nothing is being built.
  double progress() const {
    return !indexing || awake_points == 0 ? 1.0
                                          : static_cast<double>(sealed_points) / static_cast<double>(awake_points);
  }
};

}  // namespace waggle
