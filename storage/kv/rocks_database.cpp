#include "storage/kv/background_cpu.hpp"
#include "storage/kv/rocks_database.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/statistics.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>
#include <rocksdb/table_properties.h>
#include <rocksdb/wal_filter.h>

#include <algorithm>
#include <cerrno>
#include <cstdarg>
#include <cstdio>
#include <cstring>

#include "base/log.hpp"
#include "base/time_slice.hpp"
#include "storage/kv/encrypted_env.hpp"
#include "storage/kv/missing_wals.hpp"
#include "storage/kv/table_check.hpp"
#include "storage/kv/store_damage.hpp"

namespace waggle {

failure to_failure(const rocksdb::Status& s, std::string_view doing) {
  auto code = ec::internal_error;
  if (s.IsNoSpace()) {
    code = ec::storage_full;
  } else if (s.IsCorruption()) {
    code = ec::corrupt_data;
  } else if (s.IsIOError() || s.IsPathNotFound()) {
    code = ec::io_error;
  }
  failure f(code);
  f.log_text = std::string(doing) + ": " + s.ToString();
  return f;
}

failure to_failure(int error, std::string_view doing) {
  failure f(error == ENOSPC || error == EDQUOT ? ec::storage_full : ec::io_error);
  f.log_text = std::string(doing) + ": " + std::strerror(error);
  return f;
}

void error_watch::OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* s) {
  if (s && !s->ok()) remember(to_failure(*s, "background work"));
}

result<void> error_watch::note(const rocksdb::Status& s, std::string_view doing) {
  if (s.ok()) return {};
  auto f = to_failure(s, doing);
  if (s.IsIOError() || s.IsCorruption()) remember(f);
  return f;
}

failure error_watch::fail(failure f) {
  remember(f);
  return f;
}

failure error_watch::why() const {
  const std::lock_guard lock(mutex_);
  return why_;
}

void error_watch::remember(failure f) {
  if (on_failure) on_failure(f);
  const std::lock_guard lock(mutex_);
  if (failed_) return;
  why_ = std::move(f);
  failed_ = true;
}

namespace {

// ---- RocksDB's own log ----------------------------------------------------------------------------------------------

thread_local bool inside_compact_range = false;

/// RocksDB's warnings and errors, into the node's log. Its own log file must not be: when a line can't be written there
/// (a full disk), the next line aborts the process, because the packaged library has its assertions compiled in.
class node_log final : public rocksdb::Logger {
 public:
  node_log() : rocksdb::Logger(rocksdb::WARN_LEVEL) {}
  using rocksdb::Logger::Logv;
  // No event says that a compaction has needed no switch. But it logs nothing before that point, and a line before it waits.
  rocksdb::InfoLogLevel GetInfoLogLevel() const override {
    if (inside_compact_range) wal_gate::end_switch();
    return rocksdb::WARN_LEVEL;
  }
  void LogHeader(const char*, va_list) override {}
  void Logv(const char* format, va_list values) override { write(log_level::warn, format, values); }
  void Logv(const rocksdb::InfoLogLevel level, const char* format, va_list values) override {
    if (level < rocksdb::WARN_LEVEL || level >= rocksdb::HEADER_LEVEL) return;
    write(level >= rocksdb::ERROR_LEVEL ? log_level::error : log_level::warn, format, values);
  }

 private:
  static void write(log_level level, const char* format, va_list values) {
    char line[1024];
    std::vsnprintf(line, sizeof line, format, values);
    log_event(level, "rocksdb", "the store says", {{"text", line}});
  }
};

// ---- recovery check -------------------------------------------------------------------------------------------------

/// Fails recovery when the WAL has a hole: a record whose sequence number doesn't follow the one before. RocksDB checks
/// the sequence only in point-in-time mode; in ours a lost block of zeros between good records, or the cut tail of a
/// log that isn't the last, would be skipped in silence and later writes kept.
class gap_check final : public rocksdb::WalFilter {
 public:
  const char* Name() const override { return "waggle.gap_check"; }
  WalProcessingOption LogRecordFound(unsigned long long, const std::string&, const rocksdb::WriteBatch& batch,
                                     rocksdb::WriteBatch*, bool*) override {
    std::uint64_t sequence = 0;  // a batch begins with the sequence of its first write (fixed64, little endian)
    if (batch.GetDataSize() < sizeof sequence) return WalProcessingOption::kCorruptedRecord;
    std::memcpy(&sequence, batch.Data().data(), sizeof sequence);
    const bool follows = next_ == 0 || sequence == next_;
    next_ = sequence + batch.Count();
    return follows ? WalProcessingOption::kContinueProcessing : WalProcessingOption::kCorruptedRecord;
  }

 private:
  std::uint64_t next_ = 0;
};

// ---- time slices ----------------------------------------------------------------------------------------------------

// Flushes, compactions and large batches take milliseconds in one call. These two are asked about each of their keys, decide nothing, and
// let the scheduler see that a slice is over (ADR 0045).

void look_now_and_then() {
  constexpr unsigned keys_between = 16;
  thread_local unsigned keys = 0;
  if (++keys % keys_between == 0) end_slice_if_over();
}

class while_files_are_written final : public rocksdb::TablePropertiesCollectorFactory {
  struct collector final : rocksdb::TablePropertiesCollector {
    rocksdb::Status AddUserKey(const rocksdb::Slice&, const rocksdb::Slice&, rocksdb::EntryType, rocksdb::SequenceNumber, std::uint64_t) override {
      look_now_and_then();
      return rocksdb::Status::OK();
    }
    rocksdb::Status Finish(rocksdb::UserCollectedProperties*) override { return rocksdb::Status::OK(); }
    rocksdb::UserCollectedProperties GetReadableProperties() const override { return {}; }
    const char* Name() const override { return "waggle.time_slices"; }
  };

 public:
  rocksdb::TablePropertiesCollector* CreateTablePropertiesCollector(Context) override { return new collector; }
  const char* Name() const override { return "waggle.time_slices"; }
};

class while_batches_are_inserted final : public rocksdb::SliceTransform {
 public:
  bool InDomain(const rocksdb::Slice&) const override {
    look_now_and_then();
    return false;  // no key has a hint
  }
  rocksdb::Slice Transform(const rocksdb::Slice& key) const override { return key; }
  const char* Name() const override { return "waggle.time_slices"; }
};

// ---- tuning ---------------------------------------------------------------------------------------------------------

rocksdb::CompressionType lz4_if_built_in() {
  const auto supported = rocksdb::GetSupportedCompressions();
  const bool lz4 = std::find(supported.begin(), supported.end(), rocksdb::kLZ4Compression) != supported.end();
  return lz4 ? rocksdb::kLZ4Compression : rocksdb::kNoCompression;
}

rocksdb::ColumnFamilyOptions tune_family(kv_family family, const kv_store::options& opts,
                                         const rocks_database::shared_parts& parts) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = parts.cache;
  table.block_size = 16 * 1024;  // vectors are 0.5–6 KB: 4 KB blocks would hold one row and index every one
  table.format_version = 5;
  // Index and filter blocks live in the block cache, so memory doesn't grow with the data; those of level 0, which
  // every lookup asks, stay.
  table.cache_index_and_filter_blocks = true;
  table.cache_index_and_filter_blocks_with_high_priority = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  // In parts of a block's size. Whole, a file's filter and index have a megabyte and more: where they don't stay in the cache, each
  // look-up reads and checks all of it.
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.metadata_block_size = table.block_size;

  rocksdb::ColumnFamilyOptions cf;
  cf.write_buffer_size = std::max<std::size_t>(opts.write_buffer_bytes / 2, 1u << 20);
  cf.max_write_buffer_number = 3;  // one filling, one flushing, one spare before writers stall
  if (parts.tenants_memory) {
    cf.write_buffer_size = 4u << 20;
    cf.max_write_buffer_number = 2;
    cf.arena_block_size = 32u << 10;  // what an open database takes as soon as it is written to
  }
  cf.table_properties_collector_factories.push_back(std::make_shared<while_files_are_written>());
  cf.memtable_insert_with_hint_prefix_extractor = std::make_shared<while_batches_are_inserted>();
  cf.level_compaction_dynamic_level_bytes = true;
  cf.compression = lz4_if_built_in();
  if (family == kv_family::raft_log) {
    // Entries are LZ4 frames, written once, read at start in order, erased by range: no filter, no second compression.
    cf.compression = rocksdb::kNoCompression;
  } else {
    table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));  // 1 % false positives for lookups by point id
    table.whole_key_filtering = true;
    table.partition_filters = true;
    cf.optimize_filters_for_hits = false;  // upserts of new ids look up keys that aren't there
  }
  cf.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return cf;
}

rocksdb::DBOptions tune_database(const kv_store::options& opts, const rocks_database::shared_parts& parts) {
  rocksdb::DBOptions db;
  db.create_if_missing = true;
  db.create_missing_column_families = true;
  db.paranoid_checks = true;
  // kTolerateCorruptedTailRecords: a record cut off at the end of the file (the node died while appending, so nobody
  // was told that it is durable) is dropped; any other damage makes open fail. kPointInTimeRecovery would drop all that
  // follows a flipped bit without a word, acked writes among it; kAbsoluteConsistency would refuse every torn tail.
  // `gap_check` adds what this mode doesn't look at. What remains: a flipped *length* in the last 32 KiB block of the
  // last log looks like a torn tail.
  db.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  db.track_and_verify_wals_in_manifest = true;  // a closed log that was lost or shortened is an error too
  // recycle_log_file_num is forced to 0 by RocksDB 7.8 in this mode, and blocks allocated with the file size extended
  // would make a torn tail look like damage; so logs are pre-allocated but grow (FALLOC_FL_KEEP_SIZE, its default).
  db.allow_fallocate = true;
  db.use_fsync = false;  // fdatasync: size and data, no timestamps
  // Several groups commit from several pool threads: the next group's log write may begin while the last one's memtable
  // inserts go on. unordered_write would break snapshots.
  db.enable_pipelined_write = true;
  // A manifest names the first and last key of every sorted file it ever knew. A new one with each change of the files knows
  // only those that are left, so that erased keys leave the disk.
  db.max_manifest_file_size = 1;
  db.manifest_preallocation_size = 0;
  db.max_total_wal_size = 256u << 20;                 // bounds replay time; a quiet family can't pin old logs for ever
  db.db_write_buffer_size = opts.write_buffer_bytes;  // all families together
  db.avoid_flush_during_shutdown = true;              // the log has it; stopping stays quick
  db.max_background_jobs = std::max(opts.background_jobs, 1);
  db.max_open_files = 1024;
  db.bytes_per_sync = 1u << 20;  // sorted files reach the disk evenly, not in one burst that delays the next WAL fsync
  db.max_bgerror_resume_count = 0;  // leaving the failed state is the owner's decision: resume()
  if (parts.tenants_memory) {
    db.db_write_buffer_size = 0;
    db.write_buffer_manager = parts.tenants_memory;
    db.max_total_wal_size = 16u << 20;
    db.max_open_files = 64;
    db.allow_fallocate = false;  // a few MiB each add up
  }
  db.statistics = parts.statistics;
  db.listeners.push_back(parts.listener ? parts.listener : parts.watch);
  db.info_log = std::make_shared<node_log>();
  db.stats_dump_period_sec = 0;
  db.stats_persist_period_sec = 0;
  return db;
}

/// There is no memtable to switch, and a flush or compaction would wait for those that are being flushed.
bool has_only_sealed_memtables(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family) {
  std::uint64_t entries = 0, sealed = 0;
  db.GetIntProperty(family, rocksdb::DB::Properties::kNumEntriesActiveMemTable, &entries);
  db.GetIntProperty(family, rocksdb::DB::Properties::kNumImmutableMemTable, &sealed);
  return entries == 0 && sealed > 0;
}

}  // namespace

result<std::shared_ptr<rocks_database>> rocks_database::open(const kv_store::options& opts, const shared_parts& parts,
                                                             mode how) {
  if (auto whole = check_essential_files(opts.directory); !whole) return whole.error();
  const auto wal = active_wal(opts.directory);
  auto env = env_of(opts.directory);
  if (!env) return env.error();
  auto opened = std::make_shared<rocks_database>();
  opened->rewritten_bytes = parts.rewritten_bytes;
  const auto directory = opts.directory.string();
  const auto files = std::make_shared<missing_wals>((*env ? **env : *rocksdb::Env::Default()).GetFileSystem(), directory);
  opened->env = opened->gate.watching(*rocksdb::NewCompositeEnv(files));
  auto db_options = tune_database(opts, parts);
  db_options.env = opened->env.get();
  db_options.listeners.push_back(opened->gate.listener());
  db_options.listeners.push_back(background_cpu_listener());
  gap_check gaps;  // asked only while DB::Open replays
  db_options.wal_filter = &gaps;
  // `meta` is RocksDB's default family: that one always exists and would otherwise lie idle. Names are on disk.
  std::vector<rocksdb::ColumnFamilyDescriptor> families = {
      {rocksdb::kDefaultColumnFamilyName, tune_family(kv_family::meta, opts, parts)},
      {"raft_log", tune_family(kv_family::raft_log, opts, parts)},
      {"points", tune_family(kv_family::points, opts, parts)}};
  families.back().options.compaction_filter_factory = opened->rewriter;
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  const auto s = files->open([&] {
    return how == mode::read_write ? rocksdb::DB::Open(db_options, directory, families, &handles, &opened->db)
                                   : rocksdb::DB::OpenForReadOnly(db_options, directory, families, &handles, &opened->db);
  });
  if (!s.ok()) return to_failure(with_damaged_table(*opened->env, directory, s), "open");
  opened->families[slot(kv_family::meta)] = handles[0];
  opened->families[slot(kv_family::raft_log)] = handles[1];
  opened->families[slot(kv_family::points)] = handles[2];
  if (opts.marks_syncs && how == mode::read_write) {
    if (opened->db->GetLatestSequenceNumber() < sync_mark::read(opts.directory))
      return to_failure(rocksdb::Status::Corruption("synced writes are missing from the end of the WAL", wal.string()), "open");
    opened->synced.open(opts.directory);
  }
  opened->other_vectors = opts.other_vectors;
  opened->links.open(opts.directory, parts.damage);
  return opened;
}

rocksdb::Status rocks_database::sync_wal() {
  const auto written = db->GetLatestSequenceNumber();
  auto s = gate.sync(*db);
  if (s.ok()) synced.write(written);
  return s;
}

rocksdb::Status rocks_database::flush() {
  rocksdb::FlushOptions how;
  how.allow_write_stall = true;  // or it would wait before its switch, while the gate holds writes back
  std::uint64_t held = 0;
  db->GetIntProperty(of(kv_family::points), rocksdb::DB::Properties::kCurSizeAllMemTables, &held);
  for (auto* family : families)
    if (auto s = gate.switching([&] { return db->Flush(how, family); }, [&] { return has_only_sealed_memtables(*db, family); }); !s.ok()) return s;
  *rewritten_bytes += held;
  return {};
}

rocksdb::Status rocks_database::compact(kv_family family, std::string_view begin, std::string_view end, std::atomic<bool>* stop,
                                        const value_rewrite* rewrite) {
  rocksdb::CompactRangeOptions how;
  how.exclusive_manual_compaction = false;
  // An automatic compaction may have carried values to the last level meanwhile, without the rewrite.
  how.bottommost_level_compaction = rewrite ? rocksdb::BottommostLevelCompaction::kForce : rocksdb::BottommostLevelCompaction::kForceOptimized;
  how.allow_write_stall = true;
  how.canceled = stop;
  const rocksdb::Slice from(begin.data(), begin.size()), to(end.data(), end.size());
  const auto run = [&] {
    inside_compact_range = true;
    auto done = db->CompactRange(how, of(family), end.empty() ? nullptr : &from, end.empty() ? nullptr : &to);
    inside_compact_range = false;
    return done;
  };
  return rewriter->compact_with(rewrite, [&] { return gate.switching(run, [&] { return has_only_sealed_memtables(*db, of(family)); }); });
}

rocks_database::~rocks_database() {
  if (!db) return;
  for (auto* family : families) db->DestroyColumnFamilyHandle(family);
  db->Close().PermitUncheckedError();
  delete db;
}

}  // namespace waggle
