#pragma once
// Copies of backups in a bucket (backup.s3): `{prefix}/{user}/{id}.wgb` or `.backup.gz`, and `.meta.json` beside it. Owned by the node;
// coroutines on its contexts. Memory is bounded by a few parts.
#include <atomic>

#include "actors/protocol/object_store.hpp"
#include "actors/runtime/runtime.hpp"
#include "storage/backup/backup_file.hpp"

namespace waggle {

class remote_copies {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  remote_copies(runtime& rt, object_store& bucket, backup_folder folder) : rt_(rt), bucket_(bucket), folder_(std::move(folder)) {}

  /// Its file, which is whole on this node, and then what tells people of it. `stop` ends it between two parts.
  reply<void> put(backup_record backup, const std::atomic<bool>& stop);
  /// Brings the file here. BACKUP_CORRUPT: it is not there, or not whole; NOT_READY: nobody answers.
  reply<void> fetch(backup_record backup);
  /// Ok when there is nothing.
  reply<void> remove(backup_record backup);

 private:
  std::string key_of(const std::filesystem::path& file, const tenant_id& user) const;
  runtime& rt_;
  object_store& bucket_;
  const backup_folder folder_;
};

}  // namespace waggle
