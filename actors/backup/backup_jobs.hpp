#pragma once
// The job records of backups and restores, and the record that fences a deposed leader. Coroutines; any worker's.
#include "actors/backup/backup_context.hpp"
#include "storage/backup/backup_job.hpp"

namespace waggle {

/// A backup or restore on this node.
struct backup_work {
  durable_job& run;
  const tenant_context who;
  const std::atomic<bool>& stop = run.stop_flag();
  std::atomic<std::uint64_t>& points = run.done;  ///< that were looked at, in all its passes
  std::filesystem::path part = {};                ///< a backup's file, until it has its place; "": it has it
  std::string sign = {};                          ///< what stands for it in `backup_jobs_space`
  std::uint64_t claim = 0;                        ///< version of that record
  std::string suspension = {};  ///< what that record becomes if the job is suspended; "": it cannot be
};

inline failure another_leads() { return failure(ec::shutting_down, "The tenant's leader has changed; retry"); }

inline failure job_handed_over() {
  return failure(ec::deadline_exceeded,
                 "The job continues on the tenant's next leader; repeat the request to keep waiting for it");
}

class backup_jobs {
 public:
  explicit backup_jobs(backup_context& with) : with_(with) {}

  /// Those at work, and the last ones that ended; newest first.
  backup_reply<std::vector<backup_job>> jobs(tenant_id user);
  /// JOB_NOT_FOUND.
  backup_reply<backup_job> find_job(tenant_id user, std::string id);
  /// Answers when it has ended, or the deadline has passed. It may have come to another end just then.
  backup_reply<backup_job> cancel(tenant_id user, std::string id, int deadline_ms);

  // The caller of these holds the tenant's backup slot.
  /// `job`: what is shown of it from then on; null: nothing.
  backup_reply<void> begin_job(tenant_id user, const backup_job* job, backup_work& mine);
  /// `mine`: null: whoever's it is.
  backup_reply<void> end_job(tenant_id user, std::optional<backup_record> made, const backup_job* job,
                             backup_work* mine);
  /// Begins the user's work on record, and later writes only while that is still this one. SHUTTING_DOWN: whoever leads
  /// the user now has cleared it away.
  backup_reply<void> write_as(tenant_id user, backup_work& mine, std::vector<operation> changes, bool grows,
                              bool ends = false);
  /// True if the job was stopped for a handover, and is now left to the next leader.
  boost::asio::awaitable<bool> leave_suspended(tenant_id user, backup_work& mine);
  backup_reply<void> forget_jobs(tenant_id user);
  boost::asio::awaitable<bool> still_leads(tenant_id user);

 private:
  backup_reply<std::vector<operation>> job_changes(tenant_id user, const backup_job* now);

  backup_context& with_;
};

}  // namespace waggle
