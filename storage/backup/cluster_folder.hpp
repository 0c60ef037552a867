#pragma once
// Backups of the whole cluster on this node's disk: `{cluster_dir}/{id}/`, with manifest.json, control.wgc and tenants/{uuid}.wgb; a
// directory `{id}.part` while one is made. Names are built from ids only. Everything blocks; any thread.
#include <filesystem>
#include <vector>

#include "storage/backup/cluster_manifest.hpp"

namespace waggle {

enum class cluster_file_kind : std::uint8_t { manifest, control, tenant };
struct cluster_file {
  std::string backup;  ///< a UUID
  cluster_file_kind kind = cluster_file_kind::manifest;
  tenant_id tenant{};
  bool unfinished = false;  ///< of a backup that is being made
  /// As it is below the backup's directory.
  std::string name() const;
};

class cluster_folder {
 public:
  explicit cluster_folder(std::filesystem::path root) : root_(std::move(root)) {}
  std::filesystem::path path(const cluster_file& file) const;
  const std::filesystem::path& root() const { return root_; }

  /// Makes its directory, for nobody else's eyes. `first`: also removes what crashes have left of others.
  result<void> begin(const std::string& backup, bool first) const;
  /// From now on it is one: durably, whole.
  result<void> finish(const std::string& backup) const;
  /// Ok when there is nothing. `only_unfinished`: one that is finished stays.
  result<void> remove(const std::string& backup, bool only_unfinished) const;
  /// Ids of those that are finished.
  std::vector<std::string> all() const;

 private:
  std::filesystem::path unfinished(const std::string& backup) const { return root_ / (backup + ".part"); }
  std::filesystem::path root_;
};

}  // namespace waggle
