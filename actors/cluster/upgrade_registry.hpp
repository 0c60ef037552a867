#pragma once
// This node's copy of the upgrade state. It moves the gate, and keeps `_node/format_version` up to date. Owned by the
// node, which makes it before anything else touches the data directory. Any thread.
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <vector>

#include "cluster/control/upgrade_state.hpp"
#include "storage/apply/record_change.hpp"
#include "storage/kv/format_version.hpp"

namespace waggle {

class upgrade_registry {
 public:
  struct entry {
    upgrade_state state;
    std::uint64_t version = 0;  ///< of the record; 0: there is none
  };

  upgrade_registry(std::filesystem::path data_dir, std::int64_t now_ms);

  /// CONFLICT if a later release has finalized the data.
  static result<void> check_supported();
  /// The file is missing, or names a version below `format_gate::oldest`.
  bool may_be_below_floor() const;
  /// For a node that has joined a cluster: its new directory follows that cluster, and is not finalized by being new.
  void follow_cluster();
  /// From the store and the log; other spaces are ignored.
  void take(const std::vector<record_change>& changes);
  /// Writes the file if it is out of date. It blocks, and has one caller at a time. A failure is only logged, because
  /// a node must start on a full disk.
  void save();

  bool is_saved() const;
  entry current() const;
  std::int64_t upgraded_ms() const { return upgraded_ms_; }

 private:
  format_version to_save() const;

  const std::filesystem::path data_dir_;
  mutable std::mutex mutex_;
  format_version saved_;
  const std::int64_t upgraded_ms_;
  bool has_warned_ = false;
  entry current_;
};

}  // namespace waggle
