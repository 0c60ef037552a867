#pragma once
// Takes a collection's points from its home, or from its present shards (ADR 0073), to new shards in other groups, while it is read and written.
//
//   begin ─▶ found the shards ─▶ copy by the change index, until little is left ─▶ graphs ─▶ hold writes, copy the rest ─▶ finish
//
// Nothing has changed for anybody until the last entry. What breaks off leaves a state that is `filling`, which the upkeep drops.
// Owned by the node; coroutines on any worker.
#include "actors/sharding/shard_lines.hpp"
#include "actors/sharding/shard_retention.hpp"
#include "actors/sharding/spread_writer.hpp"

namespace waggle {

class collection_store;

class spreader {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  spreader(node_services& node, database& db, const group_set& groups, shard_calls& calls, shard_lines& lines, spread_writer& writer, shard_retention& retention)
      : node_(node), db_(db), groups_(groups), calls_(calls), lines_(lines), writer_(writer), retention_(retention) {}

  /// Over `shards`, no fewer than it has. On the node that leads its tenant; it fails when that ends.
  reply<void> spread(tenant_context who, collection_record record, std::uint32_t shards);
  /// Its shards go, and its state unless it is serving: then its tenant is being erased.
  /// `fenced`: the collection whose shards it was to replace; they take writes again.
  reply<void> drop(tenant_id owner, spread_state state, const collection_record* fenced = nullptr);

 private:
  struct copying;
  reply<void> measure(copying& work);
  /// Sends `fence` or `unfence` to the collection's present shards.
  reply<void> fence(const collection_record& of, spread_step::kind what, collection_id attempt, const copying* work = nullptr);
  /// The collection's record as it is now.
  reply<collection_record> current_record(const copying& work);
  reply<void> found_shards(copying& work);
  /// Gives the new shards the collection's notes, if those have changed: they say how to index texts and payloads.
  reply<void> send_notes(copying& work);
  /// Until none is left, or about `most` were copied; tells how many.
  reply<std::size_t> copy_changes(copying& work, std::size_t most, work_class where);
  /// Runs `read` on the collection's present shards.
  reply<void> read_source(copying& work, work_class where, const std::function<result<void>(const collection_store&)>& read);
  reply<void> write_shards(const copying& work, std::vector<shard_ops> parts, work_class where);
  /// Until the new shards have the collection's snapshots, and no others.
  reply<void> copy_snapshots(copying& work);
  /// CONFLICT: that is no longer so.
  reply<void> check_snapshots(copying& work);
  reply<void> build_graphs(const copying& work);
  /// CONFLICT: the writes did not wait for long enough.
  reply<void> cut_over(copying& work);
  reply<void> cut_over_shards(copying& work);
  /// While writes wait: the last changes, then the entry with which the new shards take over.
  reply<void> switch_over(copying& work);
  boost::asio::awaitable<std::vector<result<shard_reply>>> call_shards(shard_call::kind what, tenant_id owner, const spread_state& state, const spread_step* step);

  node_services& node_;
  database& db_;
  const group_set& groups_;
  shard_calls& calls_;
  shard_lines& lines_;
  spread_writer& writer_;
  shard_retention& retention_;
};

}  // namespace waggle
