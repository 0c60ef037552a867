#include "storage/kv/wal_gate.hpp"

#include <chrono>
#include <rocksdb/file_system.h>

#include <algorithm>
#include <thread>
#include <utility>

namespace waggle {
namespace {
thread_local bool inside_sync_wal = false;
thread_local wal_gate* held_gate = nullptr;  ///< whose writes wait for this thread's switch

/// RocksDB reserves 35 MiB for a new log and up to 70 MiB for a sorted file: on a nearly full disk, the room that a compaction needs.
class sparing_file : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  explicit sparing_file(std::unique_ptr<rocksdb::FSWritableFile> file) : FSWritableFileOwnerWrapper(std::move(file)) {}
  void SetPreallocationBlockSize(std::size_t bytes) override { target()->SetPreallocationBlockSize(std::min<std::size_t>(bytes, 2u << 20)); }
};
}  // namespace

class wal_gate::watched_log final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  watched_log(std::unique_ptr<rocksdb::FSWritableFile> file, wal_gate& gate) : FSWritableFileOwnerWrapper(std::move(file)), gate_(gate) {}
  rocksdb::IOStatus Sync(const rocksdb::IOOptions& options, rocksdb::IODebugContext* context) override {
    return gate_.note_sync(target()->Sync(options, context));
  }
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

class wal_gate::watched_directory final : public rocksdb::FSDirectoryWrapper {
 public:
  watched_directory(std::unique_ptr<rocksdb::FSDirectory> directory, wal_gate& gate) : FSDirectoryWrapper(std::move(directory)), gate_(gate) {}
  rocksdb::IOStatus FsyncWithDirOptions(const rocksdb::IOOptions& options, rocksdb::IODebugContext* context,
                                        const rocksdb::DirFsyncOptions& why) override {
    if (auto error = gate_.sync_error(); !error.ok() && why.reason == rocksdb::DirFsyncOptions::FsyncReason::kNewFileSynced) return error;
    return FSDirectoryWrapper::FsyncWithDirOptions(options, context, why);
  }

 private:
  wal_gate& gate_;
};

class wal_gate::events final : public rocksdb::EventListener {
 public:
  explicit events(wal_gate& gate) : gate_(gate) {}
  void OnMemTableSealed(const rocksdb::MemTableInfo&) override { end_switch(); }
  void OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* s) override {
    const std::lock_guard lock(gate_.mutex_);
    if (s && !s->ok()) gate_.stopped_by_ = *s;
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
    if (made.ok()) *file = std::make_unique<sparing_file>(std::move(*file));
    if (made.ok() && name.ends_with(".log")) *file = std::make_unique<watched_log>(std::move(*file), gate_);
    return made;
  }
  rocksdb::IOStatus NewDirectory(const std::string& name, const rocksdb::IOOptions& options, std::unique_ptr<rocksdb::FSDirectory>* directory,
                                 rocksdb::IODebugContext* context) override {
    auto made = target()->NewDirectory(name, options, directory, context);
    if (made.ok()) *directory = std::make_unique<watched_directory>(std::move(*directory), gate_);
    return made;
  }

 private:
  wal_gate& gate_;
};

std::unique_ptr<rocksdb::Env> wal_gate::watching(const rocksdb::Env& beneath) {
  return rocksdb::NewCompositeEnv(std::make_shared<watched_files>(beneath.GetFileSystem(), *this));
}

std::shared_ptr<rocksdb::EventListener> wal_gate::listener() { return std::make_shared<events>(*this); }

rocksdb::Status wal_gate::sync(rocksdb::DB& db) {
  std::unique_lock lock(mutex_);
  if (!closed_by_.ok()) return closed_by_;
  ++syncs_;
  lock.unlock();
  inside_sync_wal = true;
  auto synced = db.SyncWAL();
  inside_sync_wal = false;
  lock.lock();
  if (--syncs_ == 0) no_syncs_.notify_all();
  return synced;
}

// Only SyncWAL may hear that a log's sync has failed. A flush syncs the closed logs, too, but after its failure the next sync of that log
// asserts. It syncs the directory before it counts them as synced, so it gets the error there. No later sync succeeds.
rocksdb::IOStatus wal_gate::note_sync(const rocksdb::IOStatus& synced) {
  const std::lock_guard lock(mutex_);
  if (!synced.ok()) {
    sync_error_ = synced;
    closed_by_ = synced;
  }
  if (inside_sync_wal) return sync_error_;
  return rocksdb::IOStatus::OK();
}

rocksdb::IOStatus wal_gate::sync_error() {
  const std::lock_guard lock(mutex_);
  return sync_error_;
}

rocksdb::Status wal_gate::write(function_ref<rocksdb::Status()> call) {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return !held_; });
  ++writes_;
  lock.unlock();
  auto written = call();
  lock.lock();
  if (written.IsIOError()) stopped_by_ = written;
  if (--writes_ == 0 && held_) changed_.notify_all();
  return written;
}

rocksdb::Status wal_gate::switching(function_ref<rocksdb::Status()> call, function_ref<bool()> would_wait) {
  struct release {
    ~release() { end_switch(); }
  };
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(5))) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return !held_; });
    held_ = true;
    held_gate = this;
    changed_.wait(lock, [this] { return writes_ == 0; });
    auto failed = closed_by_.ok() ? stopped_by_ : closed_by_;
    lock.unlock();
    const release at_the_latest;
    if (!failed.ok()) return failed;
    if (!would_wait()) return call();
  }
}

void wal_gate::end_switch() {
  auto* gate = std::exchange(held_gate, nullptr);
  if (!gate) return;
  const std::lock_guard lock(gate->mutex_);
  gate->held_ = false;
  gate->changed_.notify_all();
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
