#pragma once
// The SHA-256 of snapshot files. A file is made anew for each download, with the collection's present settings, so its
// checksum is computed and cached, not stored. One per node; any thread.
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "actors/backup/snapshot_files.hpp"

namespace waggle::qdrant {

class snapshot_checksums {
 public:
  /// "" until the file has been read to its end.
  std::string find(const collection_record& of, const snapshot_record& snapshot) const;
  /// The same file, which leaves its checksum here. It must not outlive this object.
  std::unique_ptr<snapshot_download> observe(std::unique_ptr<snapshot_download> file, const collection_record& of,
                                             const snapshot_record& snapshot);

 private:
  class hashed_download;
  void keep(const std::string& key, std::string checksum);

  mutable std::mutex mutex_;
  std::map<std::string, std::string> known_;  ///< by a digest of all that the file is made from
};

}  // namespace waggle::qdrant
