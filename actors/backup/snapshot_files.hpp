#pragma once
// Collection snapshots as files: native backups of one collection that never touch the node's disk. Owned by
// `backup_service`. Coroutines; any worker's.
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>

#include "base/tenant_context.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/log/precondition.hpp"

namespace waggle {

struct archived_collection;
struct backup_context;
struct backup_work;
class backup_jobs;

/// One download. Between pieces it holds no thread, and no view of this node's store.
class snapshot_download {
 public:
  virtual ~snapshot_download() = default;
  /// Never empty. Not to be called once `finished`.
  virtual boost::asio::awaitable<result<std::string>> next_piece() = 0;
  virtual bool finished() const = 0;
};

struct snapshot_upload {
  std::string_view file;
  std::shared_ptr<const void> holder;         ///< keeps `file` alive, also after the request's deadline
  std::string checksum;                       ///< SHA-256 that the file must have, in lower case; "" = any
  std::string name;                           ///< bare, and no alias
  std::optional<collection_record> replaced;  ///< the collection that has this name
  std::vector<snapshot_record> stored;        ///< its snapshots
  precondition_op unchanged = {};             ///< fails once that collection is written to
  std::shared_ptr<void> expiry_paused = {};   ///< deleting an expired point would count as a write
};

class snapshot_files {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  snapshot_files(backup_context& with, backup_jobs& journal) : with_(with), journal_(journal) {}

  std::unique_ptr<snapshot_download> download(const tenant_context& who, collection_record of,
                                              snapshot_record snapshot) const;
  /// From now on, a write to the collection `given.name` makes the upload fail with PRECONDITION_FAILED.
  reply<void> watch_target(tenant_context who, snapshot_upload& given);
  /// Checks the whole file, builds its collection aside, swaps that in and returns "". A swap would delete stored
  /// snapshots, so with any it changes nothing: it returns the id of the one that equals the file, for the caller to
  /// restore, or else CONFLICT. After DEADLINE_EXCEEDED the work goes on.
  reply<std::string> upload(tenant_context who, snapshot_upload given, int deadline_ms);

 private:
  reply<std::string> run_upload(const snapshot_upload& given, backup_work& mine);
  reply<void> check_quota(const snapshot_upload& given, const archived_collection& saved, const tenant_context& who);
  reply<void> build_and_swap(const snapshot_upload& given, const archived_collection& saved, backup_work& mine);

  backup_context& with_;
  backup_jobs& journal_;
};

}  // namespace waggle
