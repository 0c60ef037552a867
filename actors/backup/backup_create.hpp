#pragma once
// Writes backup files, from a view of the store or by merging an incremental chain. Coroutines; any worker's.
#include "actors/backup/backup_publisher.hpp"
#include "actors/backup/backup_replicas.hpp"

namespace waggle {

class backup_creator {
 public:
  backup_creator(backup_context& with, backup_catalog& catalog, backup_files& files, backup_jobs& journal,
                 backup_publisher& publisher, backup_replicas* replicas)
      : with_(with), catalog_(catalog), files_(files), journal_(journal), publisher_(publisher), replicas_(replicas) {}

  /// Goes on when the deadline has passed, or when it has begun and that is enough: then its status is `creating`. Its
  /// job has its id.
  backup_reply<backup_record> create(tenant_id user, backup_wish wish, int deadline_ms, bool begun_is_enough = false);
  /// An incremental one and all that it adds to become a full one at the same position, as `create` makes one. One that
  /// is full already is given back. BACKUP_CORRUPT.
  backup_reply<backup_record> consolidate(backup_record top, std::string request_key, spared_backups spared,
                                          int deadline_ms, bool begun_is_enough = false);
  /// For the node that leads the user: the file of a backup of what this one has, in its place.
  backup_reply<backup_record> write_for(backup_order order, std::shared_ptr<const kv_snapshot> at,
                                        std::shared_ptr<backup_replicas::errand> mine);

 private:
  backup_reply<backup_record> make(backup_record about, backup_wish wish, backup_work& mine, begun_answer begun);
  /// By a replica; `about` then says what is in the file, which is here, too. False: nobody could.
  boost::asio::awaitable<bool> is_written_elsewhere(backup_record& about, const backup_wish& wish, std::int64_t now_ms,
                                                    backup_work& mine);
  backup_reply<backup_record> join_chain(backup_record about, backup_record top, backup_work& mine, begun_answer begun);

  backup_context& with_;
  backup_catalog& catalog_;
  backup_files& files_;
  backup_jobs& journal_;
  backup_publisher& publisher_;
  backup_replicas* replicas_;
};

}  // namespace waggle
