#include "storage/kv/wal_gate.hpp"

#include <rocksdb/file_system.h>

namespace waggle {

class wal_gate::watched_log final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  watched_log(std::unique_ptr<rocksdb::FSWritableFile> file, wal_gate& gate) : FSWritableFileOwnerWrapper(std::move(file)), gate_(gate) {}
  rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options, rocksdb::IODebugContext* context) override {
    return gate_.close_if_failed(target()->Append(data, options, context));
  }
  rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options, const rocksdb::DataVerificationInfo& checksum,
                           rocksdb::IODebugContext* context) override {
    return gate_.close_if_failed(target()->Append(data, options, checksum, context));
  }

 private:
  wal_gate& gate_;
};

class wal_gate::watched_files final : public rocksdb::FileSystemWrapper {
 public:
  watched_files(const std::shared_ptr<rocksdb::FileSystem>& beneath, wal_gate& gate) : FileSystemWrapper(beneath), gate_(gate) {}
  const char* Name() const override { return "waggle.wal_gate"; }
  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options, std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* context) override {
    auto made = target()->NewWritableFile(name, options, file, context);
    if (made.ok() && name.ends_with(".log")) *file = std::make_unique<watched_log>(std::move(*file), gate_);
    return made;
  }

 private:
  wal_gate& gate_;
};

std::unique_ptr<rocksdb::Env> wal_gate::watching(const rocksdb::Env& beneath) {
  return rocksdb::NewCompositeEnv(std::make_shared<watched_files>(beneath.GetFileSystem(), *this));
}

rocksdb::Status wal_gate::sync(rocksdb::DB& db) {
  std::unique_lock lock(mutex_);
  if (!closed_by_.ok()) return closed_by_;
  ++syncs_;
  lock.unlock();
  auto synced = db.SyncWAL();
  lock.lock();
  if (--syncs_ == 0) no_syncs_.notify_all();
  return synced;
}

// RocksDB appends to a log without any lock that a sync needs.
rocksdb::IOStatus wal_gate::close_if_failed(rocksdb::IOStatus appended) {
  if (appended.ok()) return appended;
  std::unique_lock lock(mutex_);
  closed_by_ = appended;
  no_syncs_.wait(lock, [this] { return syncs_ == 0; });
  return appended;
}

}  // namespace waggle
