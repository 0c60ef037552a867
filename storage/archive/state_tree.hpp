#pragma once
// The states of one stream that the archive has. Each names its parent, so what a deposed leader or a lost cluster has
// uploaded is only another branch. The restore and the collector decide from this alone. Pure; one thread at a time.
#include <map>
#include <span>

#include "storage/archive/object_codec.hpp"

namespace waggle {

/// The states of one timeline up to a time.
struct timeline_cut {
  std::uint64_t timeline = 0;
  std::int64_t until_ms = newest_time;
  auto operator<=>(const timeline_cut&) const = default;
};
/// Where a stream's state at that time is to be looked for, in this order.
std::vector<timeline_cut> cuts_at(std::span<const archive_timeline> timelines, std::int64_t time_ms);

struct stored_chunk {
  chunk_name name;
  std::string batch = {};  ///< the object that it is a part of; "": it is one itself
  std::uint64_t offset = 0, bytes = 0;
  std::string object() const { return batch.empty() ? name.text() : batch; }
};

class state_tree {
 public:
  void add(stored_chunk chunk);
  bool empty() const { return states_.empty(); }
  bool has_timeline(std::uint64_t timeline) const;
  /// The newest state whose upload was finished.
  std::optional<archived_state> newest(const timeline_cut& cut) const;
  /// The chunks that make that state, in order. BACKUP_CORRUPT if one is missing.
  result<std::vector<stored_chunk>> chunks_of(std::uint64_t timeline, std::uint64_t sequence) const;
  /// The time of the newest such state before `before_ms` that lacks no chunk.
  std::optional<std::int64_t> last_intact_ms(std::span<const timeline_cut> cuts, std::int64_t before_ms) const;
  /// The chunks that no restore to `edge_ms` or later needs, nor the state `kept` of the last timeline.
  std::vector<stored_chunk> garbage(std::span<const archive_timeline> timelines, std::int64_t edge_ms,
                                    std::uint64_t kept) const;

 private:
  using chunks = std::map<std::uint64_t, stored_chunk>;
  using states = std::map<archived_state, chunks>;
  /// A whole base if there is one, else the increment. `end()` if there is neither.
  states::const_iterator find(std::uint64_t timeline, std::uint64_t sequence) const;

  states states_;
};

/// Picks a group's batches that a restore to a time reads. Call `needs` for each, newest first, until `done`.
class batch_picker {
 public:
  explicit batch_picker(std::int64_t until_ms) : until_ms_(until_ms) {}
  bool needs(const batch_name& batch);
  /// Neither this time nor a later one needs the last batch, or an older one.
  bool done() const { return done_; }

 private:
  std::int64_t until_ms_;
  std::uint64_t oldest_ = 0;
  bool done_ = false;
};

}  // namespace waggle
