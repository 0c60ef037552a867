#pragma once
// The job around every new backup, whether it is created, consolidated or uploaded: admits it, hands it to the job
// runner, and commits its file or rolls it back. Coroutines; any worker's.
#include "actors/backup/backup_jobs.hpp"
#include "actors/backup/backup_retention.hpp"

namespace waggle {

/// Whoever wants to know that it has begun; none: nobody.
using begun_answer = std::shared_ptr<answers<backup_record>>;
/// One attempt to produce the file. It ends with `finish_job`, unless it never began.
using making = std::function<backup_reply<backup_record>(backup_record, backup_work&, begun_answer)>;

/// Runs both at once, so that the log and the files are synced at the same time. Returns when both have ended, with the
/// failure of `first`, or else that of `second`.
backup_reply<void> run_both(backup_reply<void> first, backup_reply<void> second);

class backup_publisher {
 public:
  backup_publisher(backup_context& with, backup_catalog& catalog, backup_jobs& journal, backup_retention& retention,
                   backup_offsite& offsite)
      : with_(with), catalog_(catalog), journal_(journal), retention_(retention), offsite_(offsite) {}

  /// `collections`: those that it is known to hold; none: all.
  backup_reply<backup_record> begin_making(backup_record about, making how, spared_backups spared,
                                           std::optional<std::vector<std::string>> collections, bool may_be_there,
                                           int deadline_ms, bool begun_is_enough);
  backup_reply<backup_record> finish_job(backup_record about, result<file_facts> facts, backup_work& mine,
                                         backup_job& job);

 private:
  task_group::task report(backup_record about, job_handle job, std::shared_ptr<answers<backup_record>> waiting);
  backup_reply<backup_record> keep_file(backup_record about, file_facts facts, backup_work& mine, backup_job& job);

  backup_context& with_;
  backup_catalog& catalog_;
  backup_jobs& journal_;
  backup_retention& retention_;
  backup_offsite& offsite_;
};

}  // namespace waggle
