#pragma once
// Copies a collection's snapshots into the staging collection that is to replace it (ADR 0097). Lives in one job's
// coroutine.
#include <map>
#include <optional>
#include <string>

#include "actors/backup/backup_context.hpp"

namespace waggle {

struct stored_snapshots;

class snapshot_carrier {
 public:
  /// `name`: of the collection to replace, which need not exist.
  snapshot_carrier(backup_context& with, const tenant_context& who, const std::atomic<bool>& stop,
                   collection_record staged, std::string name)
      : with_(with), who_(who), stop_(stop), staged_(std::move(staged)), name_(std::move(name)) {}

  /// Afterwards both have the same snapshots. CONFLICT if the staging collection cannot hold one.
  backup_reply<void> catch_up();
  /// Catches up and swaps the staging collection in, until no snapshot has come or gone in between.
  backup_reply<write_outcome> replace(tenant_entries::belongings with);
  std::size_t carried() const { return copies_.size(); }

 private:
  backup_reply<void> copy_missing(const stored_snapshots& from);
  backup_reply<void> copy(const stored_snapshots& from, const snapshot_record& snapshot);
  backup_reply<void> remove(std::string id);

  backup_context& with_;
  const tenant_context who_;
  const std::atomic<bool>& stop_;
  const collection_record staged_;
  const std::string name_;
  std::map<std::string, std::optional<std::int64_t>> copies_;  ///< by id: the creation time, once the copy is complete
  std::string digest_;                                         ///< of the source's snapshots at the last catch-up
};

}  // namespace waggle
