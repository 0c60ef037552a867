#pragma once
// Tells HiveHub what tenants asked for (hub.logs.enabled, contract hub.md §1), in the background: a request leaves a record in a
// bounded buffer and never waits. While HiveHub does not take them, the oldest make room for new ones and are counted.
//
//   request ─▶ add ─▶ buffer (1000) ─▶ a batch ─▶ POST ─▶ taken
//                        ▲ └ full: the oldest goes    └ not taken: back to its place, tried again later
//
// Owned by the node; `add`: any thread.
#include "actors/metering/operation_record.hpp"
#include "actors/metering/outbox.hpp"
#include "actors/protocol/hub_api.hpp"
#include "actors/runtime/task_group.hpp"

namespace waggle {

class operation_log {
 public:
  operation_log(runtime& rt, hub_api& hub, std::string service_id, metric_registry& metrics);

  /// Gives the record its id.
  void add(operation_record record);
  void start() { tasks_.supervise([this] { return run(); }); }
  /// Sends what waits, for three seconds at most. Blocking, not on a worker.
  void stop();

 private:
  using batch = std::vector<operation_record>;
  boost::asio::awaitable<void> run();
  boost::asio::awaitable<bool> send(const batch& records);

  hub_api& hub_;
  const std::string service_id_;
  counter_cell& taken_;
  outbox<operation_record> records_;
  const task_group tasks_;
};

}  // namespace waggle
