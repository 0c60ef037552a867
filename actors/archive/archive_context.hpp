#pragma once
// What all parts of the archive service share. Owned by `archive_service`; any thread.
#include "actors/archive/archive_registry.hpp"
#include "actors/client/node_records.hpp"
#include "actors/client/tenant_roll.hpp"
#include "actors/jobs/job_runner.hpp"
#include "actors/protocol/object_store.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/runtime/lanes.hpp"
#include "actors/tenancy/standing_book.hpp"
#include "metrics/metrics.hpp"
#include "storage/archive/state_tree.hpp"
#include "storage/archive/stream_snapshot.hpp"
#include "storage/audit/audit_verify.hpp"

namespace waggle {

template <class T>
using archive_reply = boost::asio::awaitable<result<T>>;

/// This node's audit log.
struct archived_audit_log {
  std::filesystem::path directory;
  int retain_days = 0;               ///< 0: for ever
  std::function<chain_mark()> last;  ///< the last record that is synced
};

/// What the node provides. All of it outlives the service.
struct archive_dependencies {
  node_services& node;
  ledger& book;
  node_records& records;
  tenant_roll& roll;
  const standing_book& standings;
  const archive_registry& registry;
  job_supervisor& jobs;
  metric_registry& metrics;
  small_object_store* store;  ///< null: no archive is configured
  std::string location;       ///< for operators
  std::int64_t interval_ms, retention_ms;
  bool shares_backups;  ///< backup.shared: the files of tenants' backups outlive the nodes
  bool is_multi_tenant;
  std::optional<archived_audit_log> audit;
};

struct archive_context : archive_dependencies {
  explicit archive_context(archive_dependencies given) : archive_dependencies(std::move(given)) {}

  using listed_object = small_object_store::listed_object;
  /// These take and give names that are relative to the archive's root.
  archive_reply<small_object_store::listing> list_page(std::string prefix, std::string after) const;
  archive_reply<std::vector<listed_object>> list_all(std::string prefix) const;
  archive_reply<std::optional<std::string>> get(std::string name, std::uint64_t offset, std::uint64_t bytes) const;
  archive_reply<void> put(std::string name, std::string content) const;
  archive_reply<void> remove(std::string name) const;
  archive_reply<state_tree> list_checkpoints(stream_name name) const;

  archive_reply<void> enter(archive_stream stream, archive_step step) const;
  archive_reply<void> write_records(std::vector<operation> changes) const;
  /// Blocking. Of the stream's group on this node.
  result<stream_snapshot> snapshot_of(const archive_stream& stream) const;
  /// The work is the node's: a tenant's would change its account, which would have to be archived again.
  template <class Work>
  auto run(Work work) const {
    return run_in(node.rt, work_class::bulk, tenant_id(), std::move(work));
  }

  bool leads(const archive_stream& stream) const { return groups.leads(stream.owner); }
  /// Ask after a snapshot: that of a deposed leader is older than its time says.
  bool still_leads(const group_set::group& group) const;
  /// The present generation.
  stream_name name_of(const archive_stream& stream) const;
  /// Its erasure has begun.
  bool is_erased(const stream_name& name) const;
  /// The stream goes to the archive under this mark.
  bool is_current(const std::optional<archive_mark>& mark, const stream_name& name) const;

  const group_set& groups = book.groups();
  const task_group tasks{node.rt, "archive"};
  /// For so long a stream's changes may be in batches only, which a restore must all read.
  const std::int64_t checkpoint_interval_ms = std::min<std::int64_t>(600'000, retention_ms / 4);
};

/// Runs `work(one)`, a coroutine, for each of `all`, some at a time, until one fails.
template <class All, class Work>
archive_reply<void> for_each_in_lanes(const All& all, Work work) {
  constexpr std::size_t lanes = 16;
  result<void> outcome;
  std::size_t finished = 0;
  auto next = all.begin();
  const auto lane = [&]() -> boost::asio::awaitable<void> {
    while (outcome && next != all.end()) {
      const auto& one = *next++;
      auto done = co_await work(one);
      ++finished;
      if (!done) outcome = done.error();
    }
  };
  co_await run_lanes(std::min(lanes, all.size()), lane);
  if (outcome && finished != all.size()) co_return failure::internal("an exception ended a part of the work");
  co_return outcome;
}

}  // namespace waggle
