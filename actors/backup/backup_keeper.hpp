#pragma once
// Tenants' backups: made, kept, checked, brought back (contract backup.md). Coroutines; any worker's. One per node; ends before the runtime does.
// The node that leads a tenant does all of it.
//
//   create:  view of the store ─▶ `.part` ─▶ read back ─▶ `.backup.gz` ─▶ on a second node, too ─▶ record in the log: now it is there
//   restore: file checked ─▶ collections built aside, through the log ─▶ compared ─▶ each takes its place in one entry
//
// What is begun is on record (`backup_jobs`): what a crash interrupts, whoever leads the tenant then clears away. Each backup and restore is
// also a job that can be asked for and cancelled.
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <mutex>
#include <set>

#include "actors/backup/backup_copies.hpp"
#include "actors/backup/backup_replicas.hpp"
#include "actors/backup/backup_threads.hpp"
#include "actors/backup/backup_wishes.hpp"
#include "actors/backup/remote_copies.hpp"
#include "actors/backup/saved_points.hpp"
#include "actors/backup/tenant_entries.hpp"
#include "actors/client/node_records.hpp"
#include "metrics/metrics.hpp"
#include "storage/backup/archive_reader.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/backup/backup_job.hpp"
#include "storage/backup/native_writer.hpp"
#include "storage/backup/restore_points.hpp"
#include "storage/backup/work_watch.hpp"

namespace waggle {

class backup_schedules;

class backup_keeper {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// All of it outlives the keeper.
  struct parts {
    node_services& node;
    ledger& book;
    node_records& records;
    limits_source& limits;
    backup_settings backup;
    archive_reader::bounds bounds;
    backup_copies* others;  ///< none: this node is alone, or all have the same directory
    metric_registry& metrics;
    std::function<bool()> all_understand;  ///< no node of an earlier version is left
    std::function<void(const backup_record&)> when_retired;  ///< it was deleted without being asked for
    remote_copies* remote = nullptr;                         ///< none without backup.s3
    backup_replicas* replicas = nullptr;                     ///< none: this node is alone
  };
  explicit backup_keeper(parts with);
  /// Tenants with an upload to the bucket, or a delete from it, that failed and has not succeeded since. Any thread.
  std::size_t bucket_failures();

  /// Newest first.
  reply<std::vector<backup_record>> list(tenant_id user);
  /// BACKUP_NOT_FOUND.
  reply<backup_record> find(tenant_id user, std::string id);
  /// Goes on when the deadline has passed, or when it has begun and that is enough: then its status is `creating`. Its job has its id.
  reply<backup_record> create(tenant_id user, backup_wish wish, int deadline_ms, bool begun_is_enough = false);
  /// The piece is on the disk when it is answered; none: more has to come. With the last one the file is checked and becomes a backup, which
  /// goes on as `create` does. CONFLICT: what comes before it is not there, with details{received}. INVALID_BACKUP.
  reply<std::optional<backup_record>> upload(tenant_id user, upload_piece piece, upload_wish wish, int deadline_ms, bool begun_is_enough = false);
  reply<void> remove(tenant_id user, std::string id);
  /// An incremental one and all that it adds to become a full one at the same position, as `create` makes one. One that is full already
  /// is given back. BACKUP_CORRUPT.
  reply<backup_record> consolidate(backup_record top, std::string request_key, spared_backups spared, int deadline_ms, bool begun_is_enough = false);
  /// Ends what is at work for a user who is being erased, and deletes all backups if they go, too. Nothing else begins while what is given back
  /// lives. CONFLICT: it did not end in time.
  reply<std::shared_ptr<void>> end_all(tenant_id user, bool delete_them);
  /// Whoever needs its file next reads all of it, however lately somebody has: a file rots without a new time.
  void doubt(const backup_record& backup);
  /// Bytes of the file, which was found to be whole. BACKUP_CORRUPT.
  reply<std::string> read(backup_record backup, std::uint64_t offset, std::size_t length);
  reply<backup_verdict> verify(backup_record backup);
  /// DEADLINE_EXCEEDED: it goes on, and the same wish waits for it again. CONFLICT: another restore is at work.
  reply<restore_report> restore(tenant_id user, restore_wish wish, int deadline_ms);
  /// The same, answered when it has begun. `request_key`: the client's idempotency key; "" = none.
  reply<backup_job> begin_restore(tenant_id user, restore_wish wish, std::string request_key, int deadline_ms);

  /// For the node that leads the user: the file of a backup of what this one has, in its place.
  reply<backup_record> write_for(backup_order order, std::shared_ptr<const kv_snapshot> at, std::shared_ptr<backup_replicas::errand> mine);

  /// Where in its past a tenant can go back to.
  reply<restore_points> points_in_past(tenant_id user);
  /// VALIDATION_ERROR: nothing is kept of that.
  reply<past_contents> look_back(tenant_id user, restore_point to);

  /// Those at work, and the last ones that ended; newest first.
  reply<std::vector<backup_job>> jobs(tenant_id user);
  /// JOB_NOT_FOUND.
  reply<backup_job> find_job(tenant_id user, std::string id);
  /// Answers when it has ended, or the deadline has passed. It may have come to another end just then.
  reply<backup_job> cancel(tenant_id user, std::string id, int deadline_ms);

  void start();
  /// Deletes the user's files here that have no record and were written before that moment: this node was away when they were deleted.
  boost::asio::awaitable<result<void>> sweep(tenant_id user, std::int64_t unix_ms);
  void stop();
  /// Whoever asks for backups by themselves; before `start`.
  void take_schedules(backup_schedules& by) { schedules_ = &by; }
  backup_schedules& schedules() { return *schedules_; }

 private:
  /// One at a time changes what a tenant has.
  struct work {
    const std::string job;  ///< its id on record; "" = nobody can ask for it
    const bool last;        ///< no other one may begin while it waits or is at work
    std::atomic<bool> stop{false};  ///< it should end soon
    std::atomic<bool> cancelled{false};
    bool settled = false;  ///< too late for that; under the lock of `busy_tenants`
    std::atomic<std::uint64_t> points{0};  ///< that were looked at, in all its passes
    std::filesystem::path part = {};       ///< a backup's file, until it has its place; "": it has it
    std::string sign = {};                 ///< what stands for it in `backup_jobs_space`
    std::uint64_t claim = 0;               ///< version of that record
  };
  using turn = std::shared_ptr<work>;
  /// Null: not in time, or a last one is there. A last one ends whoever is at work.
  boost::asio::awaitable<turn> take_turn(tenant_id user, std::int64_t until_us, std::string_view job = {}, bool last = false);
  /// From now on it comes to its own end. False: somebody wants it to stop.
  bool settle(work& mine);
  reply<std::uint64_t> bytes_of(tenant_id user);
  reply<void> hold(tenant_id user, std::uint64_t more);
  /// `job`: what is shown of it from then on; null: nothing.
  reply<void> begin_job(tenant_id user, const backup_job* job, work& mine);
  /// `mine`: null: whoever's it is.
  reply<void> end_job(tenant_id user, std::optional<backup_record> made, const backup_job* job, work* mine);
  boost::asio::awaitable<bool> still_leads(tenant_id user);
  static failure another_leads() { return failure(ec::shutting_down, "Another node leads the tenant now"); }
  /// Begins the user's work on record, and later writes only while that is still this one. SHUTTING_DOWN: whoever leads the user now has cleared it away.
  reply<void> write_as(tenant_id user, work& mine, std::vector<operation> changes, bool grows, bool ends = false);
  reply<std::vector<operation>> job_changes(tenant_id user, const backup_job* now);
  reply<void> forget_jobs(tenant_id user);
  reply<void> write_down(backup_record backup);

  /// Whoever wants to know that it has begun; none: nobody.
  using begun_answer = std::shared_ptr<answers<backup_record>>;
  using making = std::function<reply<backup_record>(backup_record, turn, begun_answer)>;
  reply<backup_record> begin_making(backup_record about, making how, spared_backups spared, bool may_be_there, int deadline_ms, bool begun_is_enough);
  /// FORBIDDEN: one more would be the end of one of `spared`.
  reply<void> check_room(tenant_id user, const spared_backups& spared);
  reply<backup_record> find_made(tenant_id user, std::string id);
  reply<backup_record> make(backup_record about, backup_wish wish, turn mine, begun_answer begun);
  /// By a replica; `about` then says what is in the file, which is here, too. False: nobody could.
  boost::asio::awaitable<bool> is_written_elsewhere(backup_record& about, const backup_wish& wish, std::int64_t now_ms, work& mine);
  boost::asio::awaitable<std::shared_ptr<void>> take_upload(tenant_id user, std::string id, bool begins, std::string& there);
  reply<backup_record> take_in(backup_record about, std::string checksum, turn mine, begun_answer begun);
  reply<backup_record> finish_job(backup_record about, result<file_facts> facts, work& mine, backup_job& job);
  reply<backup_record> keep_file(backup_record about, file_facts facts, work& mine, backup_job& job);
  reply<void> forget(const backup_record& backup);
  boost::asio::awaitable<void> retire(tenant_id user, std::string but);
  boost::asio::awaitable<void> have_two(backup_record backup);

  /// Checked against its checksum, now or a moment ago; brought here from another node if need be. `stop`: nobody needs it any more; null:
  /// somebody does until the node stops.
  reply<void> have_whole(backup_record backup, const std::atomic<bool>* stop = nullptr);
  boost::asio::awaitable<void> mark(backup_record backup, backup_status status);

  // Incremental backups and what they add to: native_chain.cpp.
  struct files {
    std::vector<std::filesystem::path> paths;  ///< the newest first
    std::uint64_t bytes = 0;                   ///< of all
  };
  /// Its file and those of all that it adds to, each checked just now.
  reply<files> whole_chain(backup_record backup, const std::atomic<bool>* stop = nullptr);
  /// What the new backup adds to, which it then says; null: it is to have everything.
  reply<std::shared_ptr<const native_base>> base_of(backup_record& about, const backup_kind& kind);
  /// The part that was uploaded, and the files that it adds to. Says which kind of backup it is.
  reply<files> files_of_upload(backup_record& about, const std::atomic<bool>& stop);
  /// CONFLICT: another one adds to it.
  reply<void> forget_unneeded(const backup_record& backup);

  // The copies in a bucket: backup_offsite.cpp.
  boost::asio::awaitable<void> send_away();
  void send_soon(tenant_id user);
  void note_bucket_failure(tenant_id user);
  /// Whose backups are not all there, of those that this node leads.
  boost::asio::awaitable<void> find_unsent();
  /// False: something is left to do.
  boost::asio::awaitable<bool> send_all_of(tenant_id user);
  boost::asio::awaitable<bool> clear_bucket(tenant_id user);
  std::optional<tenant_id> next_unsent(const tenant_id& last);

  reply<backup_record> join_chain(backup_record about, backup_record top, turn mine, begun_answer begun);

  struct running_restore {
    restore_wish wish;
    std::string job;     ///< its id
    bool begun = false;  ///< it is on record
    bool alone = false;  ///< nobody waits for its outcome, which is on record
    std::optional<result<restore_report>> outcome = {};  ///< until somebody has heard it
    std::int64_t ended_us = 0;
  };
  result<std::shared_ptr<running_restore>> join_restore(const tenant_id& user, restore_wish wish, std::string job, bool alone);
  boost::asio::awaitable<void> run_restore(tenant_id user, std::shared_ptr<running_restore> running);
  reply<restore_report> carry_out(tenant_id user, running_restore& running, work& mine);
  reply<saved_points> find_saved(tenant_id user, const restore_wish& wish, const std::atomic<bool>& stop);
  reply<restore_report> bring_all_back(tenant_id user, saved_points& from, const restore_wish& wish, work& mine);
  /// Without a name, and as it was saved.
  reply<collection_record> build(tenant_id user, archive_reader& reader, const archived_collection& saved, work& mine);

  boost::asio::awaitable<void> beat();
  boost::asio::awaitable<void> clear_up();
  boost::asio::awaitable<void> look_after_files();
  boost::asio::awaitable<void> look_after(tenant_id user, const std::set<std::string>& files);

  const parts with_;
  backup_schedules* schedules_ = nullptr;
  const backup_folder folder_;
  std::atomic<bool> stopping_{false};
  tenant_entries entries_;
  counter_cell& corrupt_;
  reading_pace pace_;
  struct busy_tenants {
    std::mutex lock;
    std::map<tenant_id, work*> at_work;
    std::set<tenant_id> closed;  ///< to all but the last one
    struct upload {
      std::string id;
      bool busy = false;  ///< a piece of it comes, or it is being checked
    };
    std::map<tenant_id, upload> uploads;
  };
  /// Coroutines that a stop has cut off give their turns back when the keeper is gone.
  const std::shared_ptr<busy_tenants> busy_ = std::make_shared<busy_tenants>();
  std::mutex lock_;
  std::map<std::string, backup_record> unwritten_;  ///< those that are being made, and those that failed of late; by id
  std::map<tenant_id, std::shared_ptr<running_restore>> restores_;
  struct check {
    std::filesystem::file_time_type written;
    std::int64_t at_us = 0;
  };
  std::map<std::string, check> checked_;  ///< files found whole, by id
  std::map<std::string, std::int64_t> scrubbed_us_;  ///< when they were last looked through
  std::set<tenant_id> unsent_;                       ///< who may have backups that are not in the bucket yet
  std::set<tenant_id> bucket_failures_;
  std::optional<tenant_id> sending_;                 ///< whose go there now
  backup_threads threads_;  ///< what runs on them has to do with all of the above
};

}  // namespace waggle
