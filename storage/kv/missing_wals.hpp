#pragma once
// Tells a lost WAL from an obsolete one that the manifest still lists (ADR 0056). Internal to storage/kv.
//
// RocksDB 7.8 can record a WAL in a new manifest after a flush has retired it, and then refuses to open without it.
// This file system lists such a WAL as present but fails every attempt to read it. Recovery skips obsolete WALs and
// reads all others, so it succeeds only if nothing was lost.
#include <rocksdb/file_system.h>

#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

namespace waggle {

/// Serves one database, which owns it through its Env. Any thread.
class missing_wals final : public rocksdb::FileSystemWrapper {
 public:
  missing_wals(const std::shared_ptr<rocksdb::FileSystem>& base, std::string directory);

  /// Calls `open_database`, and again for each WAL that it reports missing.
  rocksdb::Status open(const std::function<rocksdb::Status()>& open_database);

  const char* Name() const override { return "waggle.missing_wals"; }
  rocksdb::IOStatus GetChildren(const std::string& directory, const rocksdb::IOOptions& options,
                                std::vector<std::string>* names, rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus GetFileSize(const std::string& path, const rocksdb::IOOptions& options, std::uint64_t* size,
                                rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus NewSequentialFile(const std::string& path, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSSequentialFile>* file,
                                      rocksdb::IODebugContext* context) override;

 private:
  bool add_placeholder(const rocksdb::Status& refusal);
  bool is_placeholder(const std::string& path);

  const std::string directory_;
  std::mutex mutex_;
  std::set<std::string> placeholders_;  ///< file names; empty outside of `open`
};

}  // namespace waggle
