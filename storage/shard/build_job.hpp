#pragma once
// One segment to be built from neighbouring runs of a shard: made by `shard_core` on the shard's thread, run on a
// background thread, its result installed on the shard's thread again. It shares only rows that never change and
// liveness that is atomic.
#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/shard/row_run.hpp"
#include "storage/shard/shard_config.hpp"

namespace waggle {

struct picked_row;

enum class job_kind : std::uint8_t {
  build,   ///< a new file takes the place of the sources
  reopen,  ///< the file of the only source is opened again, as the configuration says now
  index,   ///< it stays as it is, and gets its declared indexes
  warm,    ///< as `reopen`, of a cold segment
  save,    ///< it stays as it is, and gets an index file
  pack,    ///< a segment on the heap takes the place of the sources
};

/// A finished job. Of a build, `file` is null when no row was alive: the runs vanish without a successor.
struct built_segment {
  job_kind kind = job_kind::build;
  std::shared_ptr<const segment> file;
  segment_ref ref;
  std::vector<std::shared_ptr<const row_run>> sources;
  std::optional<result<std::size_t>> carried;  ///< where a graph was carried: how many rows have its links, or why none has
  std::size_t rows_linked = 0;                 ///< in all graphs: those that inherited no links from a segment
};

class build_job {
 public:
  struct source {
    std::shared_ptr<const row_run> run;
    std::size_t rows = 0;
    bool keeps_links = false;  ///< its graph has the present parameters, so the new one may begin with it
  };
  build_job(job_kind kind, shard_config config, segment_ref target, std::vector<source> sources)
      : kind_(kind), config_(std::move(config)), target_(std::move(target)), sources_(std::move(sources)) {}

  using graph_pieces = std::shared_ptr<const std::vector<std::string>>;
  /// A carried graph of the rows, for want of a source's; may be null.
  void begin_with(graph_pieces graph) { carried_ = std::move(graph); }
  /// Sealed runs beside the sources, whose dead rows may have the vectors of this build's rows.
  void borrow_links_from(std::vector<source> donors) { donors_ = std::move(donors); }
  /// Sealed runs beside the sources, whose payload files may have versions of the target's range. They also lend their links.
  void take_updated_rows_from(std::vector<source> updated) { donors_ = updated_ = std::move(updated); }
  /// In a build that continues a graph, rows that die after `seq` stay in the file: their successors will want their links.
  void keep_rows_deleted_after(seq_no seq) { dead_by_ = seq.value; }

  const segment_ref& target() const { return target_; }
  std::size_t rows() const;
  job_kind kind() const { return kind_; }
  /// Blocking. A build picks the rows that live, writes the file (with a graph if they are enough), opens it, collects its declared indexes. Rows
  /// deleted meanwhile are carried over by `shard_core::install`. May be run again after a failure. Errors: storage_full,
  /// io_error, corrupt_data (a source is damaged and now marked so, or what was written did not read back), shutting_down (cancelled).
  result<built_segment> run(const std::atomic<bool>& cancel) const;

 private:
  /// Those of `sources_` and `updated_` that have a payload file.
  std::vector<const row_run*> updated_runs() const;
  std::vector<picked_row> live_rows() const;
  result<void> declare_indexes(const segment& file, const std::atomic<bool>& cancel) const;
  /// Null if no row is alive.
  result<std::shared_ptr<segment>> pack(const std::atomic<bool>& cancel) const;
  /// False: no row is alive, and there is no file.
  result<bool> write(const std::string& path, built_segment& built, const std::atomic<bool>& cancel) const;

  job_kind kind_;
  shard_config config_;
  segment_ref target_;
  std::vector<source> sources_;
  std::vector<source> donors_, updated_;
  std::optional<std::uint64_t> dead_by_;
  graph_pieces carried_;
};

}  // namespace waggle
