// How the store finds ranges that are largely erased, and compacts them without filling the disk (ADR 0070).
#include <rocksdb/metadata.h>

#include <algorithm>
#include <limits>
#include <set>

#include "base/clock.hpp"
#include "storage/kv/kv_store_impl.hpp"

namespace waggle {
namespace {
using key_span = erased_ranges::range;  ///< an empty end is no bound
constexpr auto no_bound = std::numeric_limits<std::uint64_t>::max();

struct live_amount {
  std::uint64_t keys = 0, bytes = 0;
};

/// Stops as soon as either part of `most` is exceeded. What can't be read counts as absent.
live_amount count_live(rocks_database& in, kv_family family, const key_span& span, live_amount most,
                       const std::atomic<bool>& stop, rocksdb::ReadTier tier = rocksdb::kReadAllTier,
                       bool with_erased_ranges = false) {
  const auto upper = to_slice(span.second);
  rocksdb::ReadOptions read;
  read.fill_cache = false;
  read.read_tier = tier;
  read.ignore_range_deletions = with_erased_ranges;
  if (!upper.empty()) read.iterate_upper_bound = &upper;
  live_amount live;
  const std::unique_ptr<rocksdb::Iterator> it(in.db->NewIterator(read, in.of(family)));
  for (it->Seek(to_slice(span.first)); it->Valid() && !stop && live.keys <= most.keys && live.bytes <= most.bytes;
       it->Next()) {
    ++live.keys;
    live.bytes += it->key().size() + it->value().size();
  }
  return live;
}

std::uint64_t property_of(rocks_database& in, kv_family family, const std::string& name) {
  std::uint64_t value = 0;
  return in.db->GetIntProperty(in.of(family), name, &value) ? value : 0;
}

std::uint64_t bytes_in_files(rocks_database& in, const kv_garbage& of) {
  const rocksdb::Range range(to_slice(of.begin), to_slice(of.end));
  std::uint64_t bytes = 0;
  return in.db->GetApproximateSizes(in.of(kv_family::points), &range, 1, &bytes).ok() ? bytes : 0;
}

/// RocksDB's estimate for a range of a memtable can be far too low, so a scan and the erased keys give lower bounds.
std::uint64_t garbage_in_memtables(rocks_database& in, const kv_garbage& of, std::uint64_t erased_keys,
                                   const std::atomic<bool>& stop) {
  std::uint64_t count = 0, bytes = 0;
  in.db->GetApproximateMemTableStats(in.of(kv_family::points), rocksdb::Range(to_slice(of.begin), to_slice(of.end)),
                                     &count, &bytes);
  const auto counted =
      count_live(in, kv_family::points, {of.begin, of.end}, {no_bound, no_bound}, stop, rocksdb::kMemtableTier, true);
  bytes = std::max(bytes, counted.bytes);
  const auto entries = property_of(in, kv_family::points, rocksdb::DB::Properties::kNumEntriesActiveMemTable);
  const auto erases = property_of(in, kv_family::points, rocksdb::DB::Properties::kNumDeletesActiveMemTable);
  const auto all_bytes = property_of(in, kv_family::points, rocksdb::DB::Properties::kCurSizeActiveMemTable);
  return std::max(bytes * of.percent / 100, std::min(erased_keys, erases) * all_bytes / (entries + 1));
}

std::vector<rocksdb::SstFileMetaData> files_in(rocks_database& in, kv_family family, const key_span& span) {
  rocksdb::ColumnFamilyMetaData all;
  in.db->GetColumnFamilyMetaData(in.of(family), &all);
  std::vector<rocksdb::SstFileMetaData> files;
  for (const auto& level : all.levels)
    for (const auto& file : level.files)
      if (file.largestkey >= span.first && (span.second.empty() || file.smallestkey < span.second))
        files.push_back(file);
  return files;
}

/// One round of flushes and compactions. A step that ran out of space would stop all writes, deletes included, so one
/// that may not fit is left out. The others go on, and may make room for the next round.
class compaction_round {
 public:
  compaction_round(std::filesystem::path directory, std::atomic<bool>& stop)
      : directory_(std::move(directory)), stop_(stop) {}

  bool flush(rocks_database& in) {
    const auto room = free_bytes();
    std::uint64_t held = 0, live = 0;
    for (const auto family : kv_families)
      held += property_of(in, family, rocksdb::DB::Properties::kCurSizeAllMemTables);
    if (held >= room)
      for (const auto family : kv_families)
        live += count_live(in, family, {}, {no_bound, room}, stop_, rocksdb::kMemtableTier).bytes;
    return may_write(live, room) && note(in.flush());
  }

  /// Does nothing if that would rewrite more than `input_bytes_max`.
  void compact(rocks_database& in, kv_family family, const key_span& span, std::uint64_t input_bytes_max,
               const value_rewrite* rewrite = nullptr) {
    constexpr std::uint64_t step_bytes_max = 1600U << 20;  // RocksDB's max_compaction_bytes
    const auto files = files_in(in, family, span);
    if (files.empty()) return;
    std::uint64_t bytes = 0;
    key_span hull(files.front().smallestkey, std::string());
    for (const auto& file : files) {
      bytes += file.size;
      hull.first = std::min(hull.first, file.smallestkey);
      hull.second = std::max(hull.second, file.largestkey + '\0');
    }
    if (bytes > input_bytes_max) return;
    const auto room = free_bytes();
    auto output = std::min(bytes, step_bytes_max);
    if (output >= room) output = count_live(in, family, hull, {no_bound, room}, stop_).bytes;
    if (!may_write(output, room)) return;
    note(in.compact(family, span.first, span.second, &stop_, rewrite));
    if (family == kv_family::points) *in.rewritten_bytes += bytes;
  }

  const result<void>& outcome() const { return outcome_; }

 private:
  std::uint64_t free_bytes() const {
    std::error_code unknown;
    const auto disk = std::filesystem::space(directory_, unknown);
    return unknown ? no_bound : disk.available - disk.available / 8;  // the log goes on meanwhile
  }
  bool may_write(std::uint64_t bytes, std::uint64_t room) {
    if (!stop_ && bytes < room) return true;
    outcome_ = stop_ ? failure(ec::shutting_down)
                     : failure(ec::storage_full, "The disk has no room to rewrite the live data; free some space");
    return false;
  }
  /// The database's listener has seen what stops writes.
  bool note(const rocksdb::Status& s) {
    if (!s.ok()) outcome_ = to_failure(s, "compact");
    return s.ok();
  }

  const std::filesystem::path directory_;
  std::atomic<bool>& stop_;
  result<void> outcome_;
};
}  // namespace

void kv_store::impl::note_erased(const kv_batch& batch, function_ref<std::uint64_t(std::string_view)> position_at) {
  for (auto& [where, tally] : erased_ranges::erased_by(batch)) {
    tally.position = position_at(where.first);
    tally.first_us = tally.last_us = system_clock().steady_us();
    if (tally.rewritten_before) tally.rewritten_before = parts.rewritten_bytes->load();
    erased.add(where, tally);
  }
}

/// A collection that fills files begins or ends one of them.
void kv_store::impl::recall_erased() {
  const auto base = use();
  for (const auto& file : files_in(*base, kv_family::points, {}))
    for (const auto* key : {&file.smallestkey, &file.largestkey})
      if (key->size() >= tenant_route::collection_prefix_bytes)
        erased.add(erased_ranges::with_prefix(key->substr(0, tenant_route::collection_prefix_bytes)),
                   {.keys = file.num_deletions / 2});
}

result<void> kv_store::impl::rewrite(rocks_database& in, const key_span& keys, const value_rewrite& how,
                                     std::atomic<bool>& stop) const {
  if (parts.watch->failed()) return parts.watch->why();
  compaction_round round(opts.directory, stop);
  if (round.flush(in)) round.compact(in, kv_family::points, keys, no_bound, &how);
  return round.outcome();
}

bool kv_store::may_have_garbage() const { return impl_->erased.pending(); }

std::vector<kv_garbage> kv_store::find_garbage(std::int64_t now_us, const std::atomic<bool>& stop) {
  constexpr std::uint64_t live_per_erased_max = 3;
  std::vector<kv_garbage> found;
  for (auto& [where, tally] : impl_->erased.take_due(now_us)) {
    if (stop) break;
    const auto from = impl_->find(kv_family::points, where.first, nullptr);
    if (!from || !from->base) continue;
    auto& in = *from->base;
    const auto oldest_snapshot = property_of(in, kv_family::points, rocksdb::DB::Properties::kOldestSnapshotSequence);
    if (oldest_snapshot != 0 && oldest_snapshot < tally.position) {
      impl_->erased.add(where, tally);
      continue;
    }
    const auto live_max = live_per_erased_max * tally.keys;
    const auto live = count_live(in, kv_family::points, where, {live_max, no_bound}, stop).keys;
    if (live > live_max) {
      // Measuring at geometric intervals costs a constant per erased key.
      tally.due_keys = tally.keys + tally.keys / 2 + 1;
      tally.rewritten_before.reset();
      if (tally.keys > 0) impl_->erased.add(where, tally);
      continue;
    }
    kv_garbage one{where.first, where.second, live == 0 ? 100 : 100 * tally.keys / (tally.keys + live), 0};
    one.bytes = bytes_in_files(in, one) * one.percent / 100 + garbage_in_memtables(in, one, tally.keys, stop);
    // A flush or compaction since the erase has taken the keys along, but the Raft log may still hold their values.
    if (tally.rewritten_before)
      one.bytes = std::max(one.bytes, (*in.rewritten_bytes - *tally.rewritten_before) * one.percent / 100);
    found.push_back(std::move(one));
  }
  return found;
}

result<void> kv_store::compact(std::span<const kv_garbage> ranges, std::atomic<bool>& stop) {
  constexpr std::uint64_t input_per_garbage_max = 256, log_per_garbage_max = 64;
  const auto base = impl_->use();
  if (!base) return store_is_closed();
  if (failed()) return impl_->parts.watch->why();
  compaction_round round(impl_->opts.directory, stop);
  if (!round.flush(*base)) return round.outcome();

  std::set<tenant_id> flushed;
  std::vector<std::uint64_t> before(ranges.size());
  std::uint64_t all_bytes = 0;
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    all_bytes += ranges[i].bytes;
    const auto from = impl_->find(kv_family::points, ranges[i].begin, nullptr);
    if (!from || !from->base) continue;
    if (from->owner && !flushed.contains(*from->owner)) {
      if (!round.flush(*from->base)) continue;
      flushed.insert(*from->owner);
    }
    before[i] = bytes_in_files(*from->base, ranges[i]);
  }
  round.compact(*base, kv_family::raft_log, {}, all_bytes * log_per_garbage_max);
  for (std::size_t i = 0; i < ranges.size() && !failed(); ++i) {
    const auto from = impl_->find(kv_family::points, ranges[i].begin, nullptr);
    if (!from || !from->base || before[i] == 0) continue;
    // Files are rewritten whole, so an earlier range may have taken most of this one's garbage along.
    const auto garbage = before[i] * ranges[i].percent / 100, live = before[i] - garbage;
    const auto now = bytes_in_files(*from->base, ranges[i]);
    if (now > live + garbage / 50)
      round.compact(*from->base, kv_family::points, {ranges[i].begin, ranges[i].end},
                    (now - live) * input_per_garbage_max);
  }
  if (failed()) return impl_->parts.watch->why();
  return round.outcome();
}

result<void> kv_store::compact_all(std::atomic<bool>& stop) {
  const auto base = impl_->use();
  if (!base) return store_is_closed();
  if (failed()) return impl_->parts.watch->why();
  compaction_round round(impl_->opts.directory, stop);
  const auto compact_database = [&round](rocks_database& in) {
    if (!round.flush(in)) return;
    for (const auto family : kv_families) round.compact(in, family, {}, no_bound);
  };
  compact_database(*base);
  if (!impl_->tenants) return round.outcome();
  std::vector<tenant_id> owners;
  const auto mirrors = tenant_route::mirrors();
  auto listed = scan(kv_family::meta, mirrors.first, mirrors.second, [&owners](std::string_view key, std::string_view) {
    owners.push_back(tenant_route::owner_in(key));
    return true;
  });
  if (!listed) return listed;
  for (const auto& owner : owners) {
    if (stop) return failure(ec::shutting_down);
    if (failed()) return impl_->parts.watch->why();
    const auto from = impl_->find(kv_family::points, std::string(owner.bytes.begin(), owner.bytes.end()), nullptr);
    if (from && from->owner && from->base) compact_database(*from->base);
  }
  return round.outcome();
}

}  // namespace waggle
