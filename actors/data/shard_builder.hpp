#pragma once
// Takes a shard's segment builds, one at a time, through the build pool and into the manifest. The shard actor gets
// `segment_built`, then `manifest_recorded`. Owned by that actor, on its thread.
#include <memory>
#include <stop_token>

#include "actors/data/collection_reader.hpp"
#include "actors/data/shard_loader.hpp"
#include "actors/protocol/interfaces.hpp"

namespace waggle {

struct finished_build {
  seq_range range;
  job_kind kind;
  result<built_segment> outcome;
};

class shard_builder {
 public:
  shard_builder(node_services& node, const shard_key& key);

  /// Limits merges to what the memory budget can build.
  void fit_to_budget(shard_config& config) const;
  /// From the start of a build until `finish` or its withdrawal.
  bool busy() const { return order_ != nullptr; }
  /// Shows in the cell whether a build is running or about to.
  void show_due(view_cell& cell, bool starts, bool is_deferred) const;
  void start(const shard_core& core, build_job next, const std::shared_ptr<view_cell>& cell, const shard_actor& shard);
  /// Logs a failure, or what became of a backup's graph.
  void report(const finished_build& build) const;
  /// Finishes at once if the pool refuses.
  void record(manifest_update update, const shard_actor& shard);
  void finish() { order_.reset(); }

  /// Ends a build that has not begun, without a message. The core must be discarded afterwards.
  void withdraw();
  /// The same, and a running build fails as soon as it can.
  void cancel();

 private:
  struct order;
  /// False if the pool refuses.
  bool start_upkeep(const shard_actor& shard);
  std::uint64_t working_bytes(const shard_core& core, const build_job& job) const;

  node_services& node_;
  const shard_key key_;
  const bool encrypted_;
  std::shared_ptr<order> order_;
};

}  // namespace waggle
