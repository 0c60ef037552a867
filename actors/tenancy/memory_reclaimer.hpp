#pragma once
// Samples the memory that no owner charges, and has collections sealed and unloaded under pressure (ADR 0066). It has a
// thread of its own, because pressure comes when the pools are busiest. Owned by the node, and ends before the runtime.
#include <map>
#include <stop_token>
#include <thread>
#include <utility>

#include "actors/data/reclaim_plan.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/services.hpp"

namespace waggle {

class memory_reclaimer {
 public:
  memory_reclaimer(node_services& node, const group_set& groups, tenant_directory_actor directory);

 private:
  void run(const std::stop_token& stop);
  void step(bool full);
  /// True if the process as a whole is near its limit, whatever has been charged.
  bool sample_resident();
  void note_use(std::int64_t now_ms);
  void reclaim(memory_demand demand, std::int64_t now_ms);

  node_services& node_;
  memory_budget& budget_;
  const group_set& groups_;
  const tenant_directory_actor directory_;
  memory_charge store_, raft_log_, other_;
  std::map<std::pair<tenant_id, collection_id>, std::int64_t> unloaded_ms_;  ///< when it last asked for that
  std::jthread thread_;  ///< last, so that it starts after the rest and is joined first
};

}  // namespace waggle
