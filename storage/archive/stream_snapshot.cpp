#include "storage/archive/stream_snapshot.hpp"

#include <algorithm>

#include "storage/apply/account.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/offloaded_share.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
/// So much of a journal is in memory at a time.
constexpr std::uint64_t journal_slice_bytes = 4U << 20;
}  // namespace

result<stream_snapshot> stream_snapshot::take(const kv_store& kv, const archive_stream& stream, group_id group,
                                              log_index applied, const clock& time) {
  stream_snapshot taken(kv, stream, group, applied);
  taken.at_ = kv.snapshot(stream.owner);
  taken.time_ms_ = time.unix_ms() + 1;
  if (!taken.at_ && (kv.failed() || kv.quarantined(stream.owner))) return failure(ec::tenant_unavailable);
  if (!taken.at_) return taken;
  const write_overlay store(kv, taken.at_.get());
  const auto mark = find_archive_mark(store, stream);
  if (!mark) return mark.error();
  taken.mark_ = *mark;
  if (stream.is_control) return taken;
  auto account = load_account(store, stream.owner);
  if (!account) return account.error();
  if (!*account) return taken;
  const auto& own = taken.account_.emplace(std::move(**account));
  taken.logical_bytes_ = own.now.bytes - std::min(own.backup_bytes + offloaded_share(own).bytes, own.now.bytes);
  if (!own.expires) return taken;
  const auto deleted = deleted_collections_of(store, stream.owner);
  if (!deleted) return deleted.error();
  for (const auto& one : *deleted) taken.logical_bytes_ += one.record.offloaded() ? 0 : one.bytes;
  return taken;
}

result<void> stream_snapshot::note_journal_record(std::string_view record, bool with_ranges, bool with_keys) {
  return change_list::read(record, stream_.owner,
                           [&](kv_batch::op what, kv_family family, std::string key, std::string end) {
                             if (what != kv_batch::op::erase_range && with_keys)
                               keys_.emplace_back(family, std::move(key));
                             else if (what == kv_batch::op::erase_range && with_ranges)
                               erased_.push_back({family, std::move(key), std::move(end)});
                           });
}

void stream_snapshot::sort_keys() {
  std::ranges::sort(keys_, std::greater());
  keys_.erase(std::unique(keys_.begin(), keys_.end()), keys_.end());
}

result<void> stream_snapshot::select_changes(std::optional<log_index> after) {
  if (!mark_) return {};
  const auto since = after.value_or(mark_->group == group_ ? mark_->index : log_index());
  const auto journal = journal_after(stream_, group_, since);
  result<void> read;
  // All erased ranges come before all keys, which have their last values.
  for (const auto& range : journal) {
    std::optional<std::string> rest;
    const auto note = [&](std::string_view key, std::string_view record) {
      if (&range == &journal[1])
        index_ = std::max(index_, log_index(tenant_keyspace::read_be64(key.substr(key.size() - sizeof(log_index)))));
      if (!rest && journal_bytes_ >= journal_slice_bytes) rest = key;
      journal_bytes_ += key.size() + record.size();
      read = note_journal_record(record, true, !rest);
      return read.has_value();
    };
    if (auto scanned = kv_->scan(range.family, range.begin, range.end, note, at_.get(), false); !scanned)
      return scanned;
    if (!read) return read;
    if (rest) ranges_.push_back({range.family, std::move(*rest), range.end});
  }
  sort_keys();
  return {};
}

void stream_snapshot::select_all() {
  const auto all = ranges_of(stream_);
  is_whole_ = true;
  ranges_.assign(all.begin(), all.end());
  erased_.clear();
  keys_.clear();
}

result<void> stream_snapshot::read_more_journal() {
  auto range = std::move(ranges_.front());
  ranges_.pop_front();
  std::uint64_t bytes = 0;
  result<void> read;
  const auto note = [&](std::string_view key, std::string_view record) {
    if (bytes >= journal_slice_bytes) {
      ranges_.push_front({range.family, std::string(key), range.end});
      return false;
    }
    bytes += key.size() + record.size();
    read = note_journal_record(record, false, true);
    return read.has_value();
  };
  if (auto scanned = kv_->scan(range.family, range.begin, range.end, note, at_.get(), false); !scanned) return scanned;
  sort_keys();
  return read;
}

result<void> stream_snapshot::add_whole_range(change_list& chunk, std::size_t bytes_max) {
  auto range = std::move(ranges_.front());
  ranges_.pop_front();
  const auto add = [&](std::string_view key, std::string_view value) {
    if (chunk.bytes().size() >= bytes_max) {
      ranges_.push_front({range.family, std::string(key), range.end});
      return false;
    }
    if (stream_of_key(range.family, key) == stream_) chunk.add(kv_batch::op::put, range.family, key, value);
    return true;
  };
  return kv_->scan(range.family, range.begin, range.end, add, at_.get(), false);
}

result<void> stream_snapshot::add_changed_key(change_list& chunk) {
  const auto& [family, key] = keys_.back();
  std::string value;
  const auto found = kv_->get(family, key, value, at_.get());
  if (!found) return found.error();
  chunk.add(*found ? kv_batch::op::put : kv_batch::op::erase, family, key, value);
  keys_.pop_back();
  return {};
}

result<std::string> stream_snapshot::next_chunk(std::size_t bytes_max) {
  change_list chunk;
  for (const auto& range : std::exchange(erased_, {}))
    chunk.add(kv_batch::op::erase_range, range.family, range.begin, range.end);
  while (!done() && chunk.bytes().size() < bytes_max) {
    const auto added = is_whole_       ? add_whole_range(chunk, bytes_max)
                       : keys_.empty() ? read_more_journal()
                                       : add_changed_key(chunk);
    if (!added) return added.error();
  }
  if (done()) at_.reset();
  return chunk.take();
}

result<void> apply_chunk(kv_store& scratch, const tenant_id& owner, std::string_view changes) {
  kv_batch batch;
  const auto add = [&batch](kv_batch::op what, kv_family family, std::string&& key, std::string&& second) {
    switch (what) {
      case kv_batch::op::put: return batch.put(family, key, second);
      case kv_batch::op::erase: return batch.erase(family, key);
      case kv_batch::op::erase_range: return batch.erase_range(family, key, second);
    }
  };
  if (auto read = change_list::read(changes, owner, add); !read) return read;
  return scratch.write(batch, kv_sync::no);
}

}  // namespace waggle
