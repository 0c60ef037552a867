#pragma once
// Converts the lists of floats in a graph of format 1 into embeddings, once the graph is loaded on its leader. Each
// step is a commit that changes no value, so a crash or a failover only delays the rest. Owned by the node.
#include "actors/client/ledger.hpp"
#include "actors/operations/context.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/task_group.hpp"

namespace waggle {

class graph_migration final : ops::gate {
 public:
  graph_migration(node_services& node, ledger& book, database& db, request_settings config)
      : node_(node), book_(book), db_(db), config_(std::move(config)) {}

  void start();
  void stop() { tasks_.cancel(); }

 private:
  boost::asio::awaitable<void> convert_loaded_graphs();
  boost::asio::awaitable<bool> convert_some(tenant_context who);

  result<void> authorize(const principal&, char, std::string_view) const override { return failure(ec::forbidden); }
  growth_adviser* adviser() const override { return nullptr; }

  node_services& node_;
  ledger& book_;
  database& db_;
  const request_settings config_;
  const task_group tasks_{node_.rt, "graph_migration"};
};

}  // namespace waggle
