#pragma once
// One stream at one moment of the store, read in chunks: as a whole, or the keys that its journal names, with their
// present values. It holds the store's snapshot until its last chunk is read. Blocking; one thread at a time.
#include <deque>
#include <memory>

#include "base/clock.hpp"
#include "storage/apply/archive_journal.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

class stream_snapshot {
 public:
  /// `applied`: an entry of `group` that the store had before this call.
  static result<stream_snapshot> take(const kv_store& kv, const archive_stream& stream, group_id group,
                                      log_index applied, const clock& time);

  group_id group() const { return group_; }
  /// It has no write that began later.
  std::int64_t time_ms() const { return time_ms_; }
  const std::optional<archive_mark>& mark() const { return mark_; }
  const std::optional<tenant_record>& account() const { return account_; }
  /// What the tenant is billed for, with its deleted collections, and without backups and offloaded objects.
  std::uint64_t logical_bytes() const { return logical_bytes_; }

  /// Selects the changes after that entry of the group, or else after the mark. Only then are the next two known.
  result<void> select_changes(std::optional<log_index> after = std::nullopt);
  /// 0: nothing has changed.
  std::uint64_t journal_bytes() const { return journal_bytes_; }
  /// It has all changes up to this entry of the group.
  log_index index() const { return index_; }
  /// Selects all keys instead. A copy has its own selection.
  void select_all();

  /// A `change_list` that ends with the record that takes it to `bytes_max`.
  result<std::string> next_chunk(std::size_t bytes_max);
  bool done() const { return ranges_.empty() && keys_.empty() && erased_.empty(); }

 private:
  stream_snapshot(const kv_store& kv, const archive_stream& stream, group_id group, log_index applied)
      : kv_(&kv), stream_(stream), group_(group), index_(applied) {}
  result<void> note_journal_record(std::string_view record, bool with_ranges, bool with_keys);
  void sort_keys();
  result<void> read_more_journal();
  result<void> add_whole_range(change_list& chunk, std::size_t bytes_max);
  result<void> add_changed_key(change_list& chunk);

  const kv_store* kv_;
  archive_stream stream_;
  group_id group_;
  log_index index_;
  std::shared_ptr<const kv_snapshot> at_;
  std::int64_t time_ms_ = 0;
  std::optional<archive_mark> mark_;
  std::optional<tenant_record> account_;
  std::uint64_t journal_bytes_ = 0, logical_bytes_ = 0;
  bool is_whole_ = false;
  std::deque<stream_range> ranges_;  ///< that are left to read: of the stream, or of its journal
  std::vector<stream_range> erased_;
  std::vector<std::pair<kv_family, std::string>> keys_;  ///< of a slice of the journal, last first
};

/// Writes a chunk into a scratch store.
result<void> apply_chunk(kv_store& scratch, const tenant_id& owner, std::string_view changes);

}  // namespace waggle
