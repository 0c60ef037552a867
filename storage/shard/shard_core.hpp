#pragma once
// The life of one shard's rows: the newest in memory, older ones in segment files, and the views that searches run on.
// A pure core: no threads, no clock, no durability of its own (points are durable elsewhere and anything here can be
// rebuilt from them). Owned by the shard's actor, its only caller and single writer; views go to any thread.
//
//   insert ─► active ──full──► frozen ──next_job─► build_job::run (background) ─► install ─► sealed
//   erase  ─► deleted_at of the row, wherever it is            │
//   publish ─► shard_view of all of them                       └─ sealed neighbours that are small or mostly dead
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "storage/shard/build_job.hpp"
#include "storage/shard/mutable_segment.hpp"
#include "storage/shard/shard_config.hpp"
#include "storage/shard/shard_view.hpp"
#include "storage/shard/write_pace.hpp"

namespace waggle {

struct payload_updates;
struct shard_outline;

class shard_core {
 public:
  /// An empty shard.
  explicit shard_core(shard_config config);

  struct opened;
  /// Takes the place of `open_segment`, for a caller that has the files open already.
  using file_opener = std::function<result<std::shared_ptr<const segment>>(const segment_ref&)>;
  /// Opens the recorded segments. Blocking (reads every file): for a background thread. Whatever does not open, or
  /// overlaps one that did, is rejected and its range is missing.
  static opened open(shard_config config, std::vector<segment_ref> refs, const file_opener& opener = nullptr);
  /// Right after `open`. The ranges are missing no longer. Errors: internal_error, dimension_mismatch.
  result<void> lay_over(payload_updates&& updates);
  open_segments open_files() const;
  std::uint64_t live_rows() const { return live_.rows; }
  std::uint64_t live_bytes() const { return live_.bytes; }

  /// The greatest seq that was applied. Rows after it are inserted, rows of missing ranges restored.
  seq_no last_seq() const { return last_seq_; }
  const shard_config& config() const { return config_; }
  /// Takes effect with the next publish (ef_search) or build; graphs that were built with other parameters are due again.
  void set_hnsw(const hnsw_params& params) { config_.hnsw = params; }
  /// Takes effect with the next build; files that were opened otherwise are due to be opened again.
  void set_encoding(encoding vectors_as) { config_.vectors_as = vectors_as; }
  /// As `set_hnsw` and `set_encoding`, for the named vectors.
  void set_spaces(std::vector<vector_space> spaces) { config_.spaces = std::move(spaces); }
  /// Likewise; files that cannot be paged are due to be built again.
  void set_block_cache(std::shared_ptr<block_cache> blocks) { config_.blocks = std::move(blocks); }
  /// Files whose terms another analysis made are due again, and are searched by theirs until then.
  void set_analysis(text_analysis analysis);
  /// Files that have others are due to get these.
  void set_indexes(std::vector<declared_index> indexes);

  /// Adds the next row. Errors: dimension_mismatch; internal_error when `r.seq` is not greater than that of
  /// every row before and of the last published view.
  result<void> insert(row&& r);
  /// Removes the row with seq `victim` as of `at`; an update is erase(old, s) and insert(new with seq s), in this order
  /// or the other, before publish. Errors: not_found when no live row has that seq; internal_error when `at` is not
  /// greater than the seq of the last published view, which would change what that view sees.
  result<void> erase(seq_no victim, seq_no at);
  /// erase for the replay after `open`, before the first publish: false when there is nothing (more) to remove.
  bool tombstone(seq_no victim, seq_no at);
  /// Replay by what is there instead: of the rows in `range` exactly those in `live` (ascending) stay. Returns the seqs
  /// of `live` that no row has.
  std::vector<seq_no> retain(seq_range range, std::span<const seq_no> live, seq_no at);
  /// Gives a missing range its rows back (ascending, all inside `range`), searchable at once and sealed by the next
  /// jobs. A large range may come in pieces, each with its own sub-range. Errors: internal_error when the range
  /// overlaps rows that are there or the rows do not fit it; dimension_mismatch.
  result<void> restore_rows(seq_range range, std::vector<row>&& rows);
  /// The same for rows of which those in `lost` lack their vectors; the range may also follow the newest row. They are
  /// never sealed, so load the shard again once the store has no lost vectors.
  result<void> restore_incomplete(seq_range range, std::vector<row>&& rows, std::span<const seq_no> lost);
  bool has_incomplete_runs() const;

  /// Rows that end at a time of their own. `ends`: for rows that were not inserted but opened; one that no file has any more ended
  /// before it was built.
  void ends(seq_no row, std::int64_t at_ms);
  /// No view that is published from now on shows what has ended by `now_ms`; the change that deletes it comes later. False: nothing new.
  bool hide_ended(std::int64_t now_ms);
  /// When the next row ends, or ended before; the greatest number if none does.
  std::int64_t next_end_ms() const;

  /// The view as of last_seq().
  std::shared_ptr<const shard_view> publish();

  /// Seals what is in memory at the next job even though it is not full.
  void freeze();
  /// The same, and that job begins with this graph (storage/segment/carried_graph.hpp).
  void carry_graph(std::vector<std::string> pieces);
  /// The next builds write the updated rows into segments, although their files could stay.
  void rewrite_updates();
  /// The next build that is due; none while one is out. Its result goes to `install`, its failure to `give_up`.
  /// Without `new_files`, only jobs on the files that it has.
  std::optional<build_job> next_job(bool new_files = true, write_pace pace = write_pace::forced);
  // Jobs that change no file of the manifest (ADR 0141). They go the same way, and are none while one is out.
  /// Reads a cold file whole. It goes before all others, because no build can start from a cold file.
  std::optional<build_job> next_warm_job();
  /// Writes an index file, once for each segment and its payload indexes.
  std::optional<build_job> next_save_job();
  /// Whether the newest rows are too few for a file, and would take much less memory without their growing word lists.
  bool is_worth_packing() const;
  std::optional<build_job> next_pack_job();
  /// Whether `next_job` would make a new file at that pace.
  bool has_build_at(write_pace pace) const;
  /// Puts the built segment in the place of its sources; publish afterwards to let searches use it. One that was given
  /// up and superseded is not installed: its file becomes obsolete.
  void install(built_segment built);
  /// The job that is out will not finish: what it was to build is due again.
  /// While the disk is full, every other attempt is the one that frees space most cheaply.
  void give_up(bool disk_full = false) {
    job_out_ = false;
    disk_full_ = disk_full && !disk_full_;
  }

  /// What to record now.
  shard_manifest manifest() const;
  /// The owner deleted these files.
  void forget_obsolete(std::span<const std::string> files);
  run_bytes memory() const;

 private:
  struct unit {
    std::shared_ptr<row_run> run;
    std::string file;  ///< empty: in memory
    seq_range range;
    std::size_t rows = 0;
    std::size_t dead = 0;
    bool incomplete = false;
    bool saved = false;  ///< a job has tried to write its index file
    bool reserves = false;  ///< its range also has the versions of updated rows, which lie in earlier units
    std::shared_ptr<const payload_file> updates = nullptr;  ///< of its run
    std::size_t live() const { return rows - dead; }
  };
  /// `updates` may be null.
  static unit sealed_unit(segment_ref ref, std::shared_ptr<const segment> file, std::shared_ptr<const payload_file> updates);
  void start_active();
  std::shared_ptr<mutable_segment> new_run() const;
  bool opens_as_wanted(const segment& file) const;
  shard_view::space_views views_of_spaces(const std::vector<shard_view::part>& parts);
  bool active_is_full() const;
  /// The last unit, if it is packed and is planned as a part of the active run; else null.
  const unit* packed_tail() const;
  unit* unit_holding(seq_no seq);
  /// The unit and number of the row with that version, dead or alive; null if there is none.
  std::pair<unit*, std::size_t> find_row(seq_no seq);
  bool remove(seq_no victim, seq_no at);
  void mark(unit& u, std::size_t row, seq_no at);
  void count_row(const row_run& run, std::size_t row, bool added);
  bool lives(seq_no row);
  void note_end(seq_no row, std::int64_t at_ms);
  bool is_outdated(const unit& u) const;
  bool is_opened_otherwise(const unit& u) const;
  bool lacks_trailer(const unit& u) const;
  bool has_outdated_terms(const unit& u) const;
  void count_live_rows(const unit& u, bool added);
  shard_outline outline() const;
  std::optional<build_job> next_build(write_pace pace);
  bool must_rewrite_updates(const shard_outline& shard) const;
  build_job build_of_updates(const shard_outline& shard);
  void install_updates(std::vector<unit>::iterator first, std::vector<unit>::iterator last, const built_segment& built);
  void adopt(segment_ref ref, std::shared_ptr<const segment> file);
  static void carry_over_deletes(const unit& from, unit& to);
  std::vector<seq_range> missing_ranges() const;

  shard_config config_;
  std::vector<unit> units_;  // sealed and frozen, by range, disjoint
  std::shared_ptr<mutable_segment> active_;
  unit active_unit_;
  seq_no last_seq_;   // of any change
  seq_no last_row_;   // of the newest row, or covered by a segment
  seq_no published_;  // as_of of the newest view
  shard_view::totals live_;
  std::vector<std::string> obsolete_;
  std::vector<std::pair<std::int64_t, seq_no>> ends_;  // a heap, next first; of rows that may be dead, too
  std::size_t ends_after_look_ = 0;                    // how many were left when the dead ones went
  std::set<seq_no> hidden_;                            // ended, and not deleted yet
  std::set<seq_no> lost_;                              // live, without their vectors
  std::uint64_t files_made_ = 0;
  bool job_out_ = false;
  bool tail_is_open_ = false;  ///< nothing was frozen since the last pack began
  bool disk_full_ = false;
  bool rewrites_updates_ = false;
  build_job::graph_pieces carried_;
  std::shared_ptr<ef_choice> choice_;  ///< used while `hnsw.ef_search` is 0
  std::map<std::string, std::shared_ptr<ef_choice>, std::less<>> space_choices_;  ///< likewise, by name
  bool default_column_ = true;  ///< no row has lacked the default vector yet
};

struct shard_core::opened {
  shard_core core;
  std::vector<rejected_segment> rejected;
  /// Ranges up to core.last_seq() that no open segment answers for, by range. Usually empty of rows unless a segment
  /// was rejected or a build had not been recorded.
  std::vector<seq_range> missing;
};

}  // namespace waggle
