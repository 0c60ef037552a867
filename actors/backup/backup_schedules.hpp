#pragma once
// Makes users' backups when their schedules say so. One per node; the node that leads a user makes that user's, a few at a time. Coroutines; any
// worker's. Ends before the keeper does.
//
//   record ─▶ a time has come? ─▶ backup_keeper::create ─▶ how it ended: record, metric, `when_run` ─▶ those beyond `keep` go
//
// What a crash or a change of the lead interrupts is begun again under the same id, and so is made once.
#include <functional>
#include <map>
#include <mutex>

#include "actors/backup/backup_keeper.hpp"
#include "storage/backup/backup_schedule.hpp"

namespace waggle {

class backup_schedules {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// All of it outlives them.
  struct parts {
    node_services& node;
    ledger& book;
    node_records& records;
    backup_keeper& keeper;
    metric_registry& metrics;
    std::function<void(const backup_schedule&)> when_run;  ///< `last` says how
    std::function<void(const tenant_id&, const std::string& backup)> when_removed;  ///< one beyond `keep`
    std::function<bool()> paused;  ///< none is made: the users' data are still on their way here
  };
  explicit backup_schedules(parts with);

  reply<std::optional<backup_schedule>> find(tenant_id user);
  /// What the one before has done stays known.
  reply<backup_schedule> set(backup_schedule fresh);
  /// Ok when there is none.
  reply<void> remove(tenant_id user);

  void start();
  void stop() { stopping_ = true; }

 private:
  boost::asio::awaitable<void> beat();
  boost::asio::awaitable<void> look();
  boost::asio::awaitable<void> run(backup_schedule one, std::int64_t due_ms);
  struct ending {
    backup_schedule::outcome how;
    bool full = false;
  };
  /// None: it could not be now, and is tried again.
  boost::asio::awaitable<std::optional<ending>> make(const backup_schedule& one, std::int64_t due_ms);
  reply<void> write_down(backup_schedule one);
  boost::asio::awaitable<void> thin_out(tenant_id user);

  const parts with_;
  metric_family& runs_;
  std::atomic<bool> stopping_{false};
  struct idle {
    std::uint64_t version = 0;  ///< of its record
    std::int64_t until_ms = 0;
  };
  std::map<std::string, idle> idle_;  ///< what need not be read again yet, by user; `look` alone has it
  std::mutex lock_;
  std::set<tenant_id> at_work_;
  std::size_t looks_ = 0;
  std::map<tenant_id, std::int64_t> put_off_us_;  ///< since when others' work, or a node that can't write, is in the way
};

}  // namespace waggle
