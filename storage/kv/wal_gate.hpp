#pragma once
// Keeps RocksDB from using a write-ahead log or a memtable switch that has failed. It answers that with assertions, which the packaged library
// has compiled in (ADR 0012). Writes and syncs go on side by side. Inside of storage/kv only.
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/listener.h>

#include <condition_variable>
#include <memory>
#include <mutex>

#include "base/function_ref.hpp"

namespace waggle {

/// One for each opening of a database, which it outlives. Any thread.
class wal_gate {
 public:
  /// What to open the database with: the files of `beneath`, with the logs among them watched, and the listener.
  std::unique_ptr<rocksdb::Env> watching(const rocksdb::Env& beneath);
  std::shared_ptr<rocksdb::EventListener> listener();
  /// `DB::SyncWAL`, or the error of an append or sync that has failed.
  rocksdb::Status sync(rocksdb::DB& db);
  /// Around every write.
  rocksdb::Status write(function_ref<rocksdb::Status()> call);
  /// Around a manual flush or compaction of one family. Unlike a write, these switch the memtable even after a failure. So the call begins
  /// when no write is running and none has failed, and new writes wait until it is past its switch.
  /// It is put off while `would_wait`, which says that it would wait for another flush before that.
  rocksdb::Status switching(function_ref<rocksdb::Status()> call, function_ref<bool()> would_wait);
  /// Releases the writes that wait for this thread, if any.
  static void end_switch();

 private:
  class watched_log;
  class watched_directory;
  class watched_files;
  class events;
  rocksdb::IOStatus close_if_failed(rocksdb::IOStatus appended);
  rocksdb::IOStatus note_sync(const rocksdb::IOStatus& synced);
  rocksdb::IOStatus sync_error();

  std::mutex mutex_;
  std::condition_variable no_syncs_, changed_;
  int syncs_ = 0, writes_ = 0;
  rocksdb::Status closed_by_;    ///< no sync may follow
  rocksdb::Status stopped_by_;   ///< no manual switch may follow
  rocksdb::IOStatus sync_error_;
  bool held_ = false;  ///< a manual switch is due
};

}  // namespace waggle
