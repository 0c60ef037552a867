#pragma once
// Keeps the syncs of a database away from a write-ahead log that could not be appended to: RocksDB answers that with an assertion, which the
// packaged library has compiled in (ADR 0012). Writes and syncs go on side by side; only an append that has failed waits, for the syncs under
// way to end, before RocksDB hears of it. Inside of storage/kv only.
#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <condition_variable>
#include <memory>
#include <mutex>

namespace waggle {

/// One for each opening of a database, which it outlives. Any thread.
class wal_gate {
 public:
  /// What to open the database with: the files of `beneath`, with the logs among them watched.
  std::unique_ptr<rocksdb::Env> watching(const rocksdb::Env& beneath);
  /// `DB::SyncWAL`, or the error of an append that has failed.
  rocksdb::Status sync(rocksdb::DB& db);

 private:
  class watched_log;
  class watched_files;
  rocksdb::IOStatus close_if_failed(rocksdb::IOStatus appended);

  std::mutex mutex_;
  std::condition_variable no_syncs_;
  int syncs_ = 0;
  rocksdb::Status closed_by_;
};

}  // namespace waggle
