#pragma once
// Restores a backup or a point in time. All collections are staged and compared before the first one is swapped in.
// Coroutines; any worker's.
#include "actors/backup/backup_files.hpp"
#include "actors/backup/backup_jobs.hpp"
#include "actors/backup/saved_points.hpp"
#include "storage/backup/restore_points.hpp"

namespace waggle {

class backup_restorer {
 public:
  backup_restorer(backup_context& with, backup_catalog& catalog, backup_files& files, backup_jobs& journal)
      : with_(with), catalog_(catalog), files_(files), journal_(journal) {}

  /// DEADLINE_EXCEEDED: it goes on, and the same wish waits for it again. CONFLICT: another restore is at work.
  backup_reply<restore_report> restore(tenant_id user, restore_wish wish, int deadline_ms);
  /// The same, answered when it has begun. `request_key`: the client's idempotency key; "" = none.
  backup_reply<backup_job> begin_restore(tenant_id user, restore_wish wish, std::string request_key, int deadline_ms);
  /// Likewise, under a given job id. Unless `detached`, its outcome is kept for a repetition of `restore`.
  backup_reply<backup_job> start(tenant_id user, restore_wish wish, std::string id, bool detached, int deadline_ms);
  /// Where in its past a tenant can go back to.
  backup_reply<restore_points> points_in_past(tenant_id user);
  /// VALIDATION_ERROR: nothing is kept of that.
  backup_reply<past_contents> look_back(tenant_id user, restore_point to);

 private:
  struct running_restore {
    restore_wish wish;
    std::string job;                                     ///< its id
    bool begun = false;                                  ///< it is on record
    bool alone = false;                                  ///< nobody waits for its outcome, which is on record
    std::optional<result<restore_report>> outcome = {};  ///< until somebody has heard it
    std::int64_t begun_ms = 0, ended_us = 0;
  };
  result<std::shared_ptr<running_restore>> join_restore(const tenant_id& user, restore_wish wish, std::string job,
                                                        bool alone);
  /// Waits for its outcome, or until it has begun if that is enough. False at the deadline.
  boost::asio::awaitable<bool> wait_for(const running_restore& running, bool begun_is_enough, int deadline_ms);
  boost::asio::awaitable<void> run_restore(tenant_id user, std::shared_ptr<running_restore> running);
  backup_reply<restore_report> carry_out(tenant_id user, running_restore& running, backup_work& mine);
  backup_reply<saved_points> find_saved(tenant_context who, const restore_wish& wish, const std::atomic<bool>& stop);
  backup_reply<restore_report> bring_all_back(tenant_id user, saved_points& from, const restore_wish& wish,
                                              backup_work& mine);
  /// Without a name, and as it was saved.
  backup_reply<collection_record> build(tenant_id user, archive_reader& reader, const archived_collection& saved,
                                        backup_work& mine);
  /// Builds the graph as a restore would, and drops it again.
  boost::asio::awaitable<graph_trial> try_graph(archive_reader& reader, const archived_collection& saved,
                                                backup_work& mine);

  backup_context& with_;
  backup_catalog& catalog_;
  backup_files& files_;
  backup_jobs& journal_;
  async_event changed_;
  std::mutex lock_;
  std::map<tenant_id, std::shared_ptr<running_restore>> restores_;
};

}  // namespace waggle
