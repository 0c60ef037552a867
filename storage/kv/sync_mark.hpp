#pragma once
// The file SYNCED in a database's directory: a sequence number that was durable. RocksDB takes an active WAL that has
// lost its end for a torn write; this shows the loss. The file is never synced, so it may lag, but is never ahead.
// Inside of storage/kv only. Owned by its rocks_database; any thread.
#include <cstdint>
#include <filesystem>

namespace waggle {

class sync_mark {
 public:
  sync_mark() = default;
  ~sync_mark();
  sync_mark(const sync_mark&) = delete;
  sync_mark& operator=(const sync_mark&) = delete;

  /// 0 if the file is missing or damaged.
  static std::uint64_t read(const std::filesystem::path& directory);
  /// Once. Without it, `write` does nothing.
  void open(const std::filesystem::path& directory);
  void write(std::uint64_t sequence) const;

 private:
  int file_ = -1;
};

}  // namespace waggle
