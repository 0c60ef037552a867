#pragma once
// Collections over several groups (ADR 0046): the parts together, and the upkeep of those whose tenants this node leads. It spreads what is to be spread,
// drops the shards of what is gone, and counts what no writer has: points that ended, writes whose leader died. Owned by the node; any thread.
#include <set>

#include "actors/client/tenant_grants.hpp"
#include "actors/jobs/job_runner.hpp"
#include "actors/sharding/shard_lines.hpp"
#include "actors/sharding/split_policy.hpp"
#include "actors/sharding/spreader.hpp"

namespace waggle {

class spread_collections final : public spread_access {
 public:
  struct parts {
    node_services& node;
    database& db;
    ledger& book;
    const tenant_grants& grants;
    job_supervisor& jobs;
    peer_rpc& lines;
    metric_registry& metrics;
    shard_host::front_end qdrant;
    split_policy split;                ///< a collection with more is spread, whatever it was made with
    std::function<bool()> may_spread;  ///< there are other nodes, and all understand it
    std::function<bool(const tenant_id&)> is_left_alone;  ///< it is being erased, or restored
    std::function<bool(const collection_record&)> stays_at_home;  ///< something fills or reads it past the front door
    bool keeps_history = false;  ///< point-in-time recovery is configured
  };
  explicit spread_collections(parts with);

  void start();
  /// Not from a worker.
  void stop();

  /// For another node.
  reply<std::string> answer(std::string question) { return host_.answer(std::move(question)); }
  result<std::shared_ptr<const shard_line>> pin(const collection_record& of) { return lines_.pin(of); }
  /// Drops all shards of a tenant that is being erased.
  reply<void> drop_all(tenant_context who);
  /// On a group's thread.
  void take(const std::vector<catalog_change>& changes);

  std::shared_ptr<const shard_line> line_to(call_context& scope, const collection_record& of) override { return lines_.line_to(scope, of); }
  reply<void> run_waiting(call_context& scope, const std::function<void()>& work) override { return lines_.run_waiting(scope, work); }
  reply<write_outcome> write(call_context& scope, const collection_record& to, std::shared_ptr<write_command> command) override {
    return writer_.write(scope, to, std::move(command));
  }
  reply<bool> flush(call_context& scope, const collection_record& of) override;
  reply<void> recall(tenant_id owner, std::int64_t until_us) override { return writer_.recall(owner, until_us); }
  boost::asio::awaitable<void> made(call_context& scope, const collection_record& record) override;
  boost::asio::awaitable<void> changed(call_context& scope, const collection_record& record) override;

 private:
  /// What there is to do for a tenant.
  struct chores {
    tenant_context who;
    std::vector<spread_state> states;
    std::vector<collection_record> spread;
    std::vector<std::pair<collection_record, std::uint32_t>> to_spread;  ///< over so many shards
    shard_retention::plan retention = {};
  };
  result<chores> find_chores(const tenant_context& who) const;
  reply<chores> load_chores(tenant_id tenant) const;
  /// All whom this node leads, after the lead has changed.
  reply<void> find_tenants();
  std::uint64_t leadership() const;
  boost::asio::awaitable<void> run();
  /// False: there is nothing.
  boost::asio::awaitable<bool> tend(tenant_id tenant);
  /// The collection's job, which may be an earlier one.
  job_handle start_spreading(const tenant_context& who, const collection_record& record, std::uint32_t shards);
  reply<void> spread(tenant_context who, collection_record record, std::uint32_t shards);
  /// How many shards a distributed collection should have.
  std::uint32_t shards_for(const spread_state& state) const;
  /// Its last attempt has failed a short while ago.
  bool is_resting(const tenant_id& tenant);
  void note(const tenant_id& tenant);
  bool may_spread() const { return with_.book.groups().size() > 2 && with_.may_spread(); }

  const parts with_;
  task_group tasks_{with_.node.rt, "distributed_collections"};
  shard_host host_;
  shard_calls calls_;
  shard_lines lines_;
  spread_writer writer_;
  shard_retention retention_;
  spreader spreader_;
  counter_cell &completed_, &failed_;
  std::mutex lock_;
  std::set<tenant_id> noted_;  ///< who may have chores
  std::map<tenant_id, std::int64_t> not_before_us_;  ///< after it has failed
  // The upkeep's own:
  job_handle last_job_;
  std::size_t turn_ = 0;
};

}  // namespace waggle
