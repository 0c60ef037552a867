#pragma once
// Makes users' backups when their schedules say so. One per node; the node that leads a user makes that user's, a few at a time. Coroutines; any
// worker's.
//
//   record ─▶ a time has come? ─▶ backup_creator::create ─▶ how it ended: record, metric, `when_run` ─▶ those beyond `keep` go
//
// What a crash or a change of the lead interrupts is begun again under the same id, and so is made once.
#include "actors/backup/backup_create.hpp"
#include "storage/backup/backup_schedule.hpp"

namespace waggle {

class backup_schedules {
 public:
  backup_schedules(backup_context& with, backup_catalog& catalog, backup_jobs& journal, backup_creator& creator, backup_retention& retention);

  backup_reply<std::optional<backup_schedule>> find(tenant_id user);
  /// What the one before has done stays known.
  backup_reply<backup_schedule> set(backup_schedule fresh);
  /// Ok when there is none.
  backup_reply<void> remove(tenant_id user);

  void start();

 private:
  boost::asio::awaitable<void> look();
  boost::asio::awaitable<void> run(backup_schedule one, std::int64_t due_ms);
  struct ending {
    backup_schedule::outcome how;
    bool full = false;
  };
  /// None: it could not be now, and is tried again.
  boost::asio::awaitable<std::optional<ending>> make(const backup_schedule& one, std::int64_t due_ms);
  backup_reply<void> write_down(backup_schedule one);
  boost::asio::awaitable<void> thin_out(tenant_id user);

  backup_context& with_;
  backup_catalog& catalog_;
  backup_jobs& journal_;
  backup_creator& creator_;
  backup_retention& retention_;
  metric_family& runs_;
  // Only the service's tasks use the rest.
  struct idle {
    std::uint64_t version = 0;  ///< of its record
    std::int64_t until_ms = 0;
  };
  std::map<std::string, idle> idle_;  ///< what need not be read again yet, by user; `look` alone has it
  std::set<tenant_id> at_work_;
  std::size_t looks_ = 0;
  std::map<tenant_id, std::int64_t> put_off_us_;  ///< since when others' work, or a node that can't write, is in the way
};

}  // namespace waggle
