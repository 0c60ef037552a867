#pragma once
// Keeps the node's damage registry true: it ends the reports of damage that is gone, and carries the others over a
// restart. Owned by the node; any thread.
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "actors/protocol/groups.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/task_group.hpp"
#include "storage/kv/damage_registry.hpp"

namespace waggle {

class damage_monitor {
 public:
  damage_monitor(node_services& node, const group_set& groups) : node_(node), groups_(groups) {}

  /// Both block.
  void start();
  void stop();
  /// This node's part of `GET /cluster/damage`, as a JSON object.
  boost::asio::awaitable<result<std::string>> describe() const;

 private:
  /// The search for a lost point in one collection.
  struct verification {
    std::string witness;  ///< one that was lost at the last look
    std::string after;
    bool from_start = true;  ///< all ids up to `after` were sound in this pass
  };

  task_group::task step();
  void review();
  bool is_over(const damage_report& report);
  bool has_lost_points(const collection_record& of);
  void recall();
  void save();
  std::filesystem::path saved_file() const { return node_.data_dir / "_node" / "damage_reports"; }

  node_services& node_;
  const group_set& groups_;
  bool had_reports_ = false;

  std::mutex mutex_;  ///< of the next four
  std::map<std::pair<tenant_id, collection_id>, verification> verifications_;
  std::map<std::string, std::string> stamps_;  ///< of the reported files, when they were first seen
  std::set<std::string> relinking_;
  std::string saved_;
  task_group tasks_{node_.rt, "damage_monitor"};
};

}  // namespace waggle
