#pragma once
// Checks all records of a graph import against each other and against the graph, before any is written. It keeps the
// ids of the nodes in memory. One thread at a time.
#include <cstdint>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "tools/wagglectl/graph/graph_client.hpp"

namespace waggle::ctl {

class graph_check {
 public:
  /// With `create_nodes`, an end that no record defines is a node to create.
  explicit graph_check(bool create_nodes) : create_nodes_(create_nodes) {}

  /// Call it for each record, in the order in which the nodes will be written.
  void see(const graph_record& record);
  /// Looks the ids up, after the last record. `graph` is null if the graph has no nodes.
  outcome<void> compare(graph_client* graph);

  /// Why a record is rejected; "" if it is not.
  std::string problem_of(const graph_record& record) const;
  bool has_rejects() const { return rejects_seen_ || !missing_.empty(); }
  /// The ids of the nodes to create, in an order that does not depend on the graph.
  const std::set<std::string>& implied_nodes() const { return implied_; }
  /// Nodes that the import would add to the graph.
  std::uint64_t new_nodes() const { return nodes_ + implied_.size() - existing_; }

  struct node_entry {
    record_place place;
    std::uint64_t number = 0;  ///< among the nodes that are written, from 0
    bool in_graph = false;
  };
  struct node_match {
    std::uint64_t count = 0;
    std::string first;  ///< its id and place
  };
  /// The nodes with a number in [begin, end) that the graph has, or lacks.
  node_match find_nodes(std::uint64_t begin, std::uint64_t end, bool in_graph) const;

 private:
  bool create_nodes_;
  bool rejects_seen_ = false;
  std::uint64_t nodes_ = 0;
  std::uint64_t existing_ = 0;
  std::unordered_map<std::string, node_entry> ids_;
  std::set<std::string> implied_;
  std::unordered_set<std::string> missing_;  ///< ends that no record defines, and after compare() no node either
};

}  // namespace waggle::ctl
