#pragma once
// Writes to a collection that is spread, on the node that leads its tenant.
//
//   split ─▶ home: leases, where they seem to lack ─▶ shards, at once ─▶ home: what they hold now, and the outcome ─▶ answer
//                  ▲ others give theirs back if need be   │ one needs more room
//                  └──────────────────────────────────────┘
// Owned by the node; coroutines on any worker.
#include "actors/data/write_split.hpp"
#include "actors/sharding/shard_calls.hpp"
#include "actors/sharding/write_gate.hpp"

namespace waggle {

class spread_writer {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  spread_writer(node_services& node, ledger& book, shard_calls& calls, metric_registry& metrics);

  /// As `spread_access` says.
  reply<write_outcome> write(call_context& scope, const collection_record& opened, std::shared_ptr<write_command> command);
  reply<void> recall(tenant_id owner, std::int64_t until_us);
  /// The shards have the collection's settings, and its home knows what they hold.
  reply<void> catch_up(const collection_record& of, std::int64_t until_us);

  write_gate& gate() { return gate_; }
  /// A step at home. A refusal is a failure.
  reply<write_outcome> take_step(tenant_id owner, spread_step step, std::int64_t until_us);
  /// Under a request key of its own, unless it gets another.
  static shard_call write_call(shard_call to, std::vector<operation> ops, const shard_terms& terms, embedded_sizes embedded = {});

 private:
  struct at_home;
  struct part;
  /// `request_record`: the key of a request's remembered outcome, if that is wanted.
  /// With `catalog_record`, the key of the collection's record, it follows a resharding to the new shards.
  reply<at_home> look(const collection_record& of, std::string_view request_record = {}, std::string_view catalog_record = {});
  /// Takes out of `split` what an earlier attempt of the request applied in the shards of `old`, and adds its outcomes to `applied`.
  reply<void> skip_applied(call_context& scope, const spread_state& old, const write_command& command, sharded_write& split, std::vector<write_outcome>& applied);
  /// Until each has an answer that is not for want of room.
  reply<void> send(call_context& scope, const collection_record& to, const write_command& command, at_home home, std::vector<part>& parts);
  /// A refusal is the outcome.
  reply<write_outcome> offer(log_entry entry, spread_step step, std::int64_t until_us);
  /// What the replies tell, for the shards in `lines`.
  reply<void> settle(tenant_id owner, const spread_state& state, std::vector<spread_step::line> lines, const std::vector<result<shard_reply>>& replies,
                     std::int64_t until_us);

  node_services& node_;
  ledger& book_;
  shard_calls& calls_;
  write_gate gate_, snapshot_gate_;
  counter_cell &granted_, &recalled_;
};

}  // namespace waggle
