#include "actors/backup/snapshot_carrier.hpp"

#include <algorithm>

#include "actors/backup/snapshot_listing.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/runtime/async_event.hpp"
#include "storage/apply/preconditions.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/vector_rules.hpp"
#include "storage/backup/snapshot_file.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::uint64_t small_read = 0;  // it waits for no other file

failure would_lose_snapshots(const std::string& cause) {
  return failure(ec::conflict, "Not overwritten, because its snapshots would be lost: " + cause +
                                   ". Restore it under another name, or delete the snapshots or the collection first");
}

/// Turns a snapshot into log entries for a collection that may have another number of shards. Blocking.
class snapshot_importer {
 public:
  snapshot_importer(snapshot_cursor points, const snapshot_record& snapshot, const collection_config& into)
      : points_(std::move(points)),
        snapshot_(snapshot),
        into_(into),
        records_(into.shard_count, snapshot_record{snapshot.id, snapshot.created_ms}) {}

  bool finished() const { return finished_; }

  result<std::vector<shard_ops>> next_entry(const collection_store& store) {
    constexpr std::size_t entry_bytes = 512U << 10, key_bytes = 128;
    std::vector<import_snapshot_op> pages(into_.shard_count);
    for (std::size_t bytes = 0; bytes < entry_bytes;) {
      auto next = points_.next(store);
      if (!next) return next.error();
      if (!*next) {
        finish();
        break;
      }
      auto& saved = **next;
      if (!holds_vectors_of(into_, saved) || would_round(into_, saved))
        return would_lose_snapshots("the restored collection cannot hold the vectors of snapshot " + snapshot_.id);
      adopt_layouts(into_.vectors, saved.named);
      saved.stored_as = into_.vectors.default_stored_as;
      const auto shard = shard_of(saved.id.str(), into_.shard_count).value;
      pages[shard].ids.push_back(saved.id.str());
      // Restoring a snapshot gives its points new versions.
      bytes += key_bytes + pages[shard].values.emplace_back(encode_point(seq_no(1), saved)).size();
      ++records_[shard].points;
      records_[shard].bytes += logical_bytes(saved);
    }
    std::vector<shard_ops> parts(into_.shard_count);
    for (std::uint32_t s = 0; s < into_.shard_count; ++s) {
      pages[s].snapshot = snapshot_.id;
      pages[s].record = encode_snapshot(records_[s]);
      parts[s].shard = shard_id(s);
      parts[s].ops.emplace_back(std::move(pages[s]));
    }
    return parts;
  }

 private:
  /// Shard 0 gets the index schemas, and whatever else the original was billed for.
  void finish() {
    auto rest = snapshot_.bytes;
    for (auto& record : records_) {
      record.bytes = std::min(record.bytes, rest);
      rest -= record.bytes;
    }
    records_.front().bytes += rest;
    records_.front().index_schemas = snapshot_.index_schemas;
    finished_ = true;
  }

  snapshot_cursor points_;
  const snapshot_record& snapshot_;
  const collection_config& into_;
  std::vector<snapshot_record> records_;  ///< by shard
  bool finished_ = false;
};

}  // namespace

backup_reply<void> snapshot_carrier::catch_up() {
  constexpr int attempts_max = 8;
  std::chrono::milliseconds pause(100);
  for (int attempt = 1;; ++attempt, pause *= 2) {
    auto open = [this] { return list_stored_snapshots(with_.node, who_, name_); };
    const auto from = co_await with_.threads.run(who_.tenant(), small_read, open, stop_);
    if (!from) co_return from.error().code == ec::conflict ? would_lose_snapshots(from.error().message) : from.error();
    digest_ = from->seen.unchanged.snapshots;
    const auto copied = co_await copy_missing(*from);
    // NOT_READY: a snapshot is still being made, or was deleted while it was read.
    if (copied || copied.error().code != ec::not_ready || attempt == attempts_max) co_return copied;
    co_await sleep_for(pause);
  }
}

backup_reply<void> snapshot_carrier::copy_missing(const stored_snapshots& from) {
  const auto before = copies_;
  for (const auto& known : before) {
    const auto original = std::ranges::find(from.snapshots, known.first, &snapshot_record::id);
    if (original != from.snapshots.end() && original->created_ms == known.second) continue;
    if (const auto removed = co_await remove(known.first); !removed) co_return removed;
  }
  for (const auto& snapshot : from.snapshots) {
    if (!copies_.try_emplace(snapshot.id).second) continue;
    if (const auto copied = co_await copy(from, snapshot); !copied) co_return copied;
    copies_[snapshot.id] = snapshot.created_ms;
  }
  co_return result<void>();
}

backup_reply<void> snapshot_carrier::copy(const stored_snapshots& from, const snapshot_record& snapshot) {
  const collection_store store(with_.node.kv, nullptr, *from.seen.record, from.line);
  snapshot_importer importer(snapshot_cursor(who_, *from.seen.record, snapshot), snapshot, staged_.config);
  while (!importer.finished()) {
    if (stop_) co_return failure(ec::shutting_down);
    auto read = [&importer, &store] { return importer.next_entry(store); };
    auto parts = co_await with_.threads.run(who_.tenant(), small_read, read, stop_);
    if (!parts && parts.error().code == ec::corrupt_data)
      co_return would_lose_snapshots("snapshot " + snapshot.id + " is damaged");
    if (!parts) co_return parts.error();
    const auto written = co_await with_.entries.enter(staged_.owner, staged_.id, std::move(*parts), true);
    if (!written) co_return written.error();
  }
  co_return result<void>();
}

backup_reply<void> snapshot_carrier::remove(std::string id) {
  std::vector<shard_ops> parts;
  parts.reserve(staged_.config.shard_count);
  for (std::uint32_t s = 0; s < staged_.config.shard_count; ++s)
    parts.push_back({shard_id(s), {delete_snapshot_op{id}}});
  const auto removed = co_await with_.entries.enter(staged_.owner, staged_.id, std::move(parts), false);
  if (!removed) co_return removed.error();
  copies_.erase(id);
  co_return result<void>();
}

backup_reply<write_outcome> snapshot_carrier::replace(tenant_entries::belongings with) {
  constexpr int attempts_max = 8;
  for (int attempt = 0; attempt < attempts_max; ++attempt) {
    if (const auto caught_up = co_await catch_up(); !caught_up) co_return caught_up.error();
    with.only_if = precondition_op{name_, digest_};
    auto swapped = co_await with_.entries.take_place(who_, staged_, name_, true, with);
    if (swapped || swapped.error().code != ec::precondition_failed) co_return swapped;
  }
  co_return would_lose_snapshots("they are created or deleted faster than they can be copied");
}

}  // namespace waggle
