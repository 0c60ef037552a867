#pragma once
// What the node's actors share: threads, store, time, places on disk. Made by the node before the first actor, outlives
// the last. Members are thread-safe or constant.
#include <filesystem>
#include <functional>

#include "actors/protocol/build_pool.hpp"
#include "actors/protocol/index_figures.hpp"
#include "actors/protocol/loaded_shards.hpp"
#include "actors/protocol/open_graphs.hpp"
#include "actors/protocol/segment_registry.hpp"
#include "actors/runtime/async_event.hpp"
#include "actors/runtime/runtime.hpp"
#include "base/clock.hpp"
#include "base/limits.hpp"
#include "base/memory_budget.hpp"
#include "storage/apply/deltas.hpp"
#include "storage/apply/record_change.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/log/request_retention.hpp"
#include "storage/types.hpp"

namespace waggle {

class account_board;
class block_cache;
class peer_network;
class recall_sampler;
class shard_line;

/// A line to the shards of a collection that is spread, as each of them is now: they stay so while it lives. Blocks as the line does.
using shard_pinner = std::function<result<std::shared_ptr<const shard_line>>(const collection_record&)>;

/// This node's place in its replication group.
struct group_place {
  std::uint64_t member = 1;
  bool joins = false;  ///< has no state yet: waits until a leader brings it
  int election_timeout_ms = 1000;
  int heartbeat_ms = 100;
  /// Of a group that was added later, where they replace `joins`; else empty.
  std::function<std::vector<std::uint64_t>(group_id)> first_voters = nullptr;
};

/// What a replica of a group needs.
struct group_services {
  kv_store& kv;
  const clock& time;
  std::filesystem::path data_dir;
  account_board& accounts;
  int group_commit_us = limits::group_commit_us_default;
  std::size_t write_queue_max = limits::write_queue_entries_max_default;
  int queue_retry_seconds = 2;  ///< Retry-After of QUEUE_FULL
  group_place place = {};
  peer_network* peers = nullptr;  ///< none: this node is alone
  /// Who holds the records of the node in memory. Called on the group's thread, before the writer is answered.
  std::function<void(const std::vector<record_change>&)> take_records = [](const auto&) {};
  /// Who hears of collections that were made or deleted. Likewise.
  std::function<void(const std::vector<catalog_change>&)> take_catalog = [](const auto&) {};
  std::shared_ptr<memory_budget> memory = std::make_shared<memory_budget>();
};

/// Tenant actors that have ended, counted when the directory has forgotten them.
struct tenant_exits {
  std::atomic<std::uint64_t> count{0};
  async_event changed;
};

struct node_services : group_services {
  runtime& rt;
  build_pool& builds;
  index_figures& index;
  int idle_hibernate_seconds = limits::idle_hibernate_seconds_default;  ///< without a request; 0: tenants never sleep
  recall_sampler* recall = nullptr;  ///< may be missing
  /// Whether all nodes understand this protocol version (storage/format_gate.hpp), and the upgrade to it is finalized.
  std::function<bool(std::uint32_t)> all_speak = [](std::uint32_t) { return true; };
  /// How many nodes vote in the tenant's primary group.
  std::function<std::size_t(const tenant_id&)> replicas_of = [](const tenant_id&) { return std::size_t{1}; };
  shard_pinner pin_shards = nullptr;  ///< none on a node that is alone
  std::shared_ptr<tenant_exits> exits = std::make_shared<tenant_exits>();
  std::shared_ptr<segment_registry> segments = std::make_shared<segment_registry>();
  std::shared_ptr<loaded_shards> loaded = std::make_shared<loaded_shards>();
  std::shared_ptr<open_graphs> graphs = std::make_shared<open_graphs>();
  request_retention request_ids = {};  ///< as configured
  bool always_bounds_entries = false;  ///< durability.stage_writes
  std::shared_ptr<block_cache> blocks = nullptr;  ///< null: no shard is on disk

  /// Other tenants would wait for a large log entry.
  bool bounds_entries() const { return always_bounds_entries || rt.activity().is_shared(); }
};

/// Null for one that is at home.
inline result<std::shared_ptr<const shard_line>> line_to(const node_services& node, const collection_record& of) {
  return of.spread ? node.pin_shards(of) : nullptr;
}

/// {data_dir}/{tenant uuid}/{collection}/{shard}
inline std::filesystem::path shard_directory(const node_services& node, const shard_key& key) {
  return node.data_dir / to_string(key.owner) / to_string(key.collection) / std::to_string(key.shard.value);
}

}  // namespace waggle
