#pragma once
// The keys of the archive's streams. Each is one object, wrapped with the master key if the node has one. Destroying it
// makes all else of its stream noise. Coroutines; any worker.
#include "actors/archive/archive_context.hpp"

namespace waggle {

class stream_keys {
 public:
  explicit stream_keys(const archive_context& with) : with_(with) {}

  /// None: there is no such object. BACKUP_CORRUPT; CONFLICT if it needs another master key.
  archive_reply<std::optional<secret_key>> find(stream_name name);
  /// Gives the key of whoever was first.
  archive_reply<secret_key> create(stream_name name);
  archive_reply<void> destroy(stream_name name);
  /// Wraps a key that was stored before encryption was turned on. Does nothing without a master key.
  archive_reply<void> wrap(stream_name name);
  /// Uploads the links by which the present master key opens what earlier ones have wrapped.
  archive_reply<void> publish_links();

 private:
  /// Null without encryption at rest.
  archive_reply<std::shared_ptr<backup_keys>> master_keys();
  archive_reply<void> fetch_links();

  const archive_context& with_;
  std::mutex lock_;
  key_links links_;  ///< from the archive
};

}  // namespace waggle
