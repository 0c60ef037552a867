#pragma once
// What operators and HiveHub do with a whole tenant: suspend, put to sleep, limit, erase. Coroutines; any worker's. One per
// node; stopped before the runtime is.
//
//   erase: standing `deleting` (nobody gets in) ─▶ tenant barred ─▶ reads written down ─▶ erase_tenant in the log
//          ─▶ actor ended ─▶ log forgotten ─▶ files removed, keys purged from the disk ─▶ standing `deleted`, receipt
//          (a tenant's own database that is damaged takes no entry: it is removed first, then the entry erases the account)
//
// Each step may be done twice: what a crash interrupts, whoever leads the tenant goes on with. A node that stood still meanwhile
// ends at its next step: each is of the n-th erasure, and of the collections that there were.
#include <boost/asio/awaitable.hpp>
#include <filesystem>
#include <functional>
#include <map>
#include <vector>

#include "actors/client/node_records.hpp"
#include "actors/client/tenant_grants.hpp"
#include "actors/client/tenant_roll.hpp"
#include "actors/jobs/job_runner.hpp"
#include "actors/metering/usage_writer.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/tenancy/standing_book.hpp"
#include "actors/tenancy/tenant_registry.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/seal/key_ring.hpp"

namespace waggle {

class tenant_keeper {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// All of it outlives the keeper.
  struct parts {
    node_services& node;
    tenant_directory_actor directory;
    const group_set& groups;
    ledger& book;
    node_records& records;
    standing_book& standings;
    tenant_roll& roll;
    usage_writer& reads;
    std::string node_id;
    job_supervisor& jobs;
    const tenant_grants& grants;
    std::filesystem::path exports;  ///< of all tenants on this node
  };
  explicit tenant_keeper(parts with) : with_(std::move(with)) {}

  const standing_book& standings() const { return with_.standings; }
  tenant_registry registry() const { return {with_.node, with_.book, with_.records, with_.standings, with_.roll}; }
  /// Its own database can't be used.
  bool quarantined(const tenant_id& tenant) const { return with_.node.kv.quarantined(tenant); }

  /// Who was suspended stays so until resumed; TENANT_NOT_FOUND for one that is being erased.
  reply<void> suspend(tenant_id tenant);
  reply<void> resume(tenant_id tenant);
  /// `rewrite` turns the present overrides into the new ones. It runs again after a concurrent change.
  using limits_edit = std::function<result<std::optional<limits_override>>(const std::optional<limits_override>&)>;
  reply<void> limit(tenant_id tenant, limits_edit rewrite);
  /// False while a request of the tenant or its index is at work.
  reply<bool> hibernate(tenant_id tenant);
  reply<void> wake(tenant_id tenant);
  /// Which of them have an actor now.
  reply<std::vector<bool>> awake(std::vector<tenant_id> tenants);
  /// When nothing can serve its data any more and no file has it. TENANT_NOT_FOUND; DEADLINE_EXCEEDED: it goes on.
  /// With the `request_key` of the last one, it is that one.
  reply<tenant_standing> erase(tenant_id tenant, bool delete_backups, std::string request_key, int deadline_ms);
  /// The same, for HiveHub: begins at that time on the node that leads the tenant, and nobody waits.
  reply<void> erase_at(tenant_id tenant, std::int64_t unix_ms, bool delete_backups = false);

  /// The data is encrypted: who is erased loses the key first.
  bool shreds() const;
  /// `tenancy.encryption` names another key than before: all data keys are wrapped with that one. CONFLICT: nothing is encrypted.
  reply<key_ring::rotation> change_operator_key();

  /// Another state takes the place of what this node has of a group: `how` blocks, and is repeated until it succeeds. The group's tenants are
  /// away meanwhile, all others are served. `only_dismissed`: not if the node has a part in the group.
  boost::asio::awaitable<void> exchange_state(group_id group, std::function<result<void>()> how, bool only_dismissed = false);

  /// Whom to tell of a tenant that was erased; called on a worker.
  void when_erased(std::function<void(const tenant_id&, const tenant_standing&)> tell) { tell_ = std::move(tell); }
  /// Takes an erased tenant out of what this node has in memory; on every node. Before `start`.
  void forget_by(std::function<void(const tenant_id&)> how) { forget_ = std::move(how); }
  /// Deletes the keys and users that the node itself has given a tenant. Before `start`.
  void end_access_by(std::function<reply<void>(tenant_id)> how) { end_access_ = std::move(how); }
  /// Ends what is at work on a tenant's backups, and deletes them if they go with it: nothing else begins while what is given back lives.
  /// Before `start`. `record_count` gets their number before the first is deleted.
  using backup_count = std::function<reply<void>(std::size_t)>;
  using backup_end = std::function<reply<std::shared_ptr<void>>(tenant_context, bool delete_them, const backup_count& record_count)>;
  void end_backups_by(backup_end how) { end_backups_ = std::move(how); }
  /// Deletes this node's files of backups that are not on record, and were written before that moment. Before `start`.
  using backup_sweep = std::function<reply<void>(tenant_id, std::int64_t unix_ms)>;
  void sweep_backups_by(backup_sweep how) { sweep_backups_ = std::move(how); }
  /// The last step of a key rotation. Before `start`.
  void publish_key_links_by(std::function<reply<void>()> how) { publish_key_links_ = std::move(how); }
  /// Drops the shards that a tenant has in other groups; their annexes are erased after that, like tenants. Before `start`.
  void drop_shards_by(std::function<reply<void>(tenant_context)> how) { drop_shards_ = std::move(how); }
  /// Deletes an erased tenant's objects from the offload bucket. Before `start`.
  void delete_objects_by(std::function<reply<void>(tenant_id)> how) { delete_objects_ = std::move(how); }
  /// Makes a generation of a tenant unreadable in the archive, and says whether that is done. Before `start`.
  using archive_erasure = std::function<boost::asio::awaitable<bool>(tenant_id, std::uint64_t generation)>;
  void erase_archived_by(archive_erasure how) { erase_archived_ = std::move(how); }
  /// Reads the standings. Blocking: before anybody is let in.
  result<void> open();
  /// Goes on with what was interrupted, and begins what is due.
  void start();
  void stop();

 private:
  /// `edit` changes what stands now, or refuses.
  reply<tenant_standing> change(tenant_id tenant, std::function<result<void>(tenant_standing&)> edit);
  template <class Message>
  reply<bool> tell_directory(Message message) {
    return ask<bool>(with_.node.rt, with_.directory, std::move(message), limits::ask_deadline_ms_max);
  }
  /// The job's output is the tenant's standing.
  reply<void> run_erasure(durable_job& job);
  /// `before`: how many erasures the tenant has had. TENANT_NOT_FOUND: the next one is not due, or over. CONFLICT: begin again.
  reply<tenant_standing> carry_out(durable_job& job, tenant_context who, std::uint64_t before);
  reply<void> record_erased_backups(tenant_id tenant, std::uint64_t before, std::size_t count);
  reply<void> erase_annexes(tenant_context who, std::uint64_t in_groups);
  reply<write_outcome> enter_erasure(tenant_id tenant, collection_id last);
  reply<tenant_standing> finish_erasure(tenant_id tenant, std::uint64_t before, bool done_with_backups, std::optional<bool> archive_erased);
  reply<void> drop_unusable(tenant_context who);
  /// What the tenant had up to that entry of its group leaves the log and the store; its directory, too, while it `is_barred`.
  reply<void> remove_from_disk(tenant_context who, log_index erased_at, bool is_barred = true);
  /// This node's exports of the tenant that were begun before that moment.
  reply<void> remove_exports(tenant_id tenant, std::int64_t unix_ms);
  /// When nobody reads the store as it was before `position` any more.
  boost::asio::awaitable<void> purge_again(tenant_id tenant, std::uint64_t position);
  void resume_purges();
  /// Until the node that leads the tenant has done it.
  reply<tenant_standing> wait_for_erasure(tenant_id tenant, std::uint64_t before, std::int64_t until_us);
  boost::asio::awaitable<void> clean_up();
  reply<void> clean_up_after(tenant_id tenant, standing_book::entry erased);
  /// In a cluster: this node's disk has nothing left of the tenant's n-th erasure.
  reply<void> note_cleaned(tenant_id tenant, std::uint64_t deletion);
  boost::asio::awaitable<void> stir(group_id group);

  parts with_;
  std::function<void(const tenant_id&, const tenant_standing&)> tell_ = [](const tenant_id&, const tenant_standing&) {};
  std::function<void(const tenant_id&)> forget_ = [](const tenant_id&) {};
  std::function<reply<void>(tenant_id)> end_access_;  ///< none where it gives none
  std::function<reply<void>(tenant_context)> drop_shards_;  ///< none on a node that is alone
  std::function<reply<void>(tenant_id)> delete_objects_;
  archive_erasure erase_archived_;  ///< none without an archive
  backup_end end_backups_;  ///< none where there are no backups
  const job_body erasure_ = [this](durable_job& job) { return run_erasure(job); };
  const task_group tasks_{with_.node.rt, "tenant_cleanup"};
  async_event exchanged_;  ///< a group's state was replaced, or the keeper stops
  /// Erasures of a tenant are counted by its standing. Only `clean_up` uses this.
  struct cleaning {
    std::uint64_t done = 0;    ///< the one of which nothing is left here
    std::uint64_t seen = 0;    ///< the newest one
    std::int64_t seen_us = 0;  ///< when
  };
  std::map<tenant_id, cleaning> cleaned_;
  std::function<reply<void>()> publish_key_links_;
  backup_sweep sweep_backups_;  ///< none where there are no backups
};

}  // namespace waggle
