#pragma once
// Client-side encryption of the objects in a bucket. Without encryption at rest, it
// writes plaintext. It reads both. Coroutines on the caller's worker; any thread.
#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include "actors/protocol/object_store.hpp"
#include "actors/runtime/runtime.hpp"
#include "storage/seal/backup_keys.hpp"

namespace waggle {

class encrypted_bucket {
 public:
  template <class T>
  using reply = object_store::reply<T>;
  /// The state of reading one object from its start.
  struct download {
    std::string key;
    std::optional<position_cipher> cipher;
  };

  /// Objects are encrypted if the files in `directory` are.
  encrypted_bucket(runtime& rt, object_store& bucket, std::filesystem::path directory)
      : rt_(rt), bucket_(bucket), directory_(std::move(directory)) {}

  reply<void> put(std::string key, std::uint64_t bytes, object_store::source from, const std::atomic<bool>& stop);
  reply<void> put_small(std::string key, std::string content);
  /// Plaintext from `offset` on, which is 0 in the first call. BACKUP_CORRUPT if the object is missing.
  reply<std::string> get(download& object, std::uint64_t offset);
  /// Uploads the key links through which the current master key opens older objects.
  reply<void> put_key_links();

 private:
  /// None without encryption.
  reply<std::optional<backup_keys>> load_keys();
  reply<position_cipher> open(std::string header);
  std::string link_object(const std::string& name) const;

  runtime& rt_;
  object_store& bucket_;
  const std::filesystem::path directory_;
};

}  // namespace waggle
