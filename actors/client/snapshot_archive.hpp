#pragma once
// What operations need for the snapshots of deleted collections; actors/backup implements it. Coroutines; any worker's.
#include <boost/asio/awaitable.hpp>
#include <memory>

#include "base/tenant_context.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/backup/backup_record.hpp"
#include "storage/log/precondition.hpp"

namespace waggle {

class snapshot_download;

struct archived_snapshot {
  snapshot_record snapshot;
  backup_record file;
};

/// It checks no permissions. Names are bare, and no aliases. After DEADLINE_EXCEEDED the work goes on.
class snapshot_archive {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  virtual ~snapshot_archive() = default;

  /// Saves the collection's snapshots as those of `keeper`. Returns the condition that it still has exactly these.
  virtual reply<precondition_op> save_all(tenant_context who, std::string collection, tenant_id keeper,
                                          int deadline_ms) = 0;
  /// Of all collections that have had this name.
  virtual reply<std::vector<archived_snapshot>> list(tenant_id owner, std::string collection) = 0;
  /// Creates the collection, or replaces the one that has its name now.
  virtual reply<void> restore(archived_snapshot saved, int deadline_ms) = 0;
  virtual reply<void> remove(archived_snapshot saved) = 0;
  virtual std::unique_ptr<snapshot_download> download(archived_snapshot saved) = 0;
};

}  // namespace waggle
