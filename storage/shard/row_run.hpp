#pragma once
// A run of rows of one shard with the liveness of each beside it: the common face of a sealed segment (`sealed_run`)
// and of one in memory (`mutable_segment`).
//
// Multi-version reading: a row's `deleted_at` is 0 while it lives, else the seq of the change that removed or replaced
// it. A view of the shard "as of" seq v sees a row iff row.seq <= v and (deleted_at == 0 or deleted_at > v). The one
// writer stores a deleted_at once, before it publishes a view that is meant to see it; a reader of an older view gets
// the same answer before and after the store. So relaxed atomics suffice: what a view relies on was handed over with
// it.
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "storage/index/vector_block.hpp"
#include "storage/segment/row_source.hpp"
#include "storage/segment/segment.hpp"
#include "storage/shard/run_bytes.hpp"

namespace waggle {

enum class id_collation : std::uint8_t;
class id_order;
class match_cache;
class payload_file;
class row_set;
class sealed_run;
class sketch_excerpts;
struct memory_lists;

class row_run : public row_source {
 public:
  /// Rows that lie together in memory. `block.count` rows from `first` on, as many as the run had room for: a reader
  /// cuts it to the count that its view knows.
  struct stretch {
    std::size_t first = 0;
    vector_block block;
    const std::uint64_t* seqs = nullptr;
    const std::atomic<std::uint64_t>* tombstones = nullptr;  ///< null: none of the rows had one

    std::uint64_t deleted_at(std::size_t offset) const { return tombstones ? tombstones[offset].load(std::memory_order_relaxed) : 0; }
    bool visible(std::size_t offset, std::uint64_t as_of) const {
      const auto at = deleted_at(offset);
      return at == 0 || at > as_of;
    }
  };
  /// The stretch that holds `row`.
  virtual stretch stretch_at(std::size_t row) const = 0;
  /// The file behind the rows; null while they are growing.
  virtual const segment* file() const = 0;
  /// False also for rows that are packed on the heap.
  bool is_sealed() const { return file() && !file()->is_packed(); }
  /// Its payload index. A reader passes the row count of its view.
  virtual const value_index& values() const = 0;
  /// Heap that readers add to and that `bytes` leaves out. Any thread.
  virtual std::size_t shared_index_bytes() const { return 0; }
  /// Words of the row's text; 0 = no text.
  virtual std::uint32_t text_length(std::size_t row) const = 0;
  /// What made the terms of its texts; null for a file without any.
  virtual const text_analysis* analysis() const = 0;
  /// Writer only, once per row. `at` is not 0.
  void mark_deleted(std::size_t row, std::uint64_t at);
  /// Those of its spaces included.
  virtual run_bytes bytes() const = 0;

  /// The rows that have a vector of one space, as a run of their own that lives as long as this one. Its `row` is the whole point; its
  /// stretches, file and lists have the space's vectors. Deletes reach it through this run.
  struct space_run {
    std::string_view name;
    vector_layout layout;
    const row_run* rows = nullptr;
    std::size_t count = 0;
  };
  /// Writer only.
  virtual std::vector<space_run> spaces() const = 0;
  /// False: its stretches have no vectors, and the default vectors are in one of `spaces`.
  virtual bool has_default_column() const = 0;
  /// Writer only.
  std::size_t deleted_count() const { return marked_.size(); }
  /// Words and sparse vectors of rows that are in memory only, else null.
  virtual const memory_lists* lists() const = 0;
  /// Of rows in a file, else null.
  virtual sketch_excerpts* excerpts() const { return nullptr; }
  virtual const sealed_run* as_sealed() const { return nullptr; }
  /// The newer versions of its file's rows, if it is an `updated_run`. `file` and the stretches know nothing of them.
  virtual const payload_file* updates() const { return nullptr; }

  /// The dead ones of the first `count` rows, of which `live` are visible as of that seq. The largest set is kept: dead
  /// rows only get more, so sets of the same size are the same, and a larger one starts with those of a smaller one.
  std::shared_ptr<const row_set> dead_rows(std::size_t count, std::size_t live, std::uint64_t as_of) const;

  /// The deleted rows after the first `known`, in the order of marking. A view may still see some, or not have them yet.
  std::vector<std::uint32_t> marked_since(std::size_t known) const;

  /// The row with this seq among the first `count`.
  virtual std::optional<std::size_t> find(seq_no seq, std::size_t count) const;

 private:
  struct known_dead;
  virtual void store_deleted(std::size_t row, std::uint64_t at) = 0;

  mutable std::mutex marked_mutex_;
  std::vector<std::uint32_t> marked_;  ///< all rows with a deleted_at, in the order of marking
  mutable std::atomic<std::shared_ptr<const known_dead>> dead_;
};

/// A segment file's rows. The tombstones are in memory, from the first one on: whoever opens the file replays later deletes.
class sealed_run : public row_run {
 public:
  explicit sealed_run(std::shared_ptr<const segment> file);
  ~sealed_run() override;
  row_fields row(std::size_t number) const override { return file_->row(number); }
  row_fields partial_row(std::size_t number, row_parts parts) const override { return file_->partial_row(number, parts); }
  std::span<const float> read_floats(std::span<const float> unread, std::vector<float>& buffer) const override { return file_->read_floats(unread, buffer); }
  const document_terms* terms(std::size_t) const override { return nullptr; }
  stretch stretch_at(std::size_t row) const override;
  std::optional<std::size_t> find(seq_no seq, std::size_t) const override { return file_->find(seq); }
  const segment* file() const override { return file_.get(); }
  const value_index& values() const override { return file_->values(); }
  const std::shared_ptr<const segment>& shared_file() const { return file_; }
  const memory_lists* lists() const override { return nullptr; }
  sketch_excerpts* excerpts() const override { return excerpts_.get(); }
  const sealed_run* as_sealed() const override { return this; }
  id_order& sorted_by(id_collation by) const;
  std::vector<space_run> spaces() const override;
  bool has_default_column() const override { return file_->has_default_column(); }
  match_cache& matches() const;
  /// Its shard's next builds replace the file, however few of its rows are dead. Any thread.
  void request_rewrite() const { rewrite_requested_ = true; }
  bool rewrite_requested() const { return rewrite_requested_; }
  std::uint32_t text_length(std::size_t row) const override;
  const text_analysis* analysis() const override { return file_->text() ? &file_->text()->analysis() : nullptr; }
  run_bytes bytes() const override;

 protected:
  std::vector<std::unique_ptr<sealed_run>> spaces_;

 private:
  void store_deleted(std::size_t row, std::uint64_t at) override;
  /// Beside the file's.
  std::uint64_t own_bytes() const;

  std::shared_ptr<const segment> file_;
  std::unique_ptr<std::atomic<std::uint64_t>[]> tombstones_;  ///< the writer's
  std::atomic<const std::atomic<std::uint64_t>*> shown_tombstones_{nullptr};
  mutable std::atomic<bool> rewrite_requested_{false};
  std::unique_ptr<sketch_excerpts> excerpts_;
  struct listing_caches;
  std::unique_ptr<listing_caches> listing_;
};

/// Calls f(stretch, rows of it) for the first `count` rows of `run`, in order.
template <class F>
void for_each_stretch(const row_run& run, std::size_t count, F&& f) {
  for (std::size_t row = 0; row < count;) {
    const auto s = run.stretch_at(row);
    const auto rows = std::min(s.block.count, count - s.first);
    f(s, rows);
    row = s.first + rows;
  }
}

}  // namespace waggle
