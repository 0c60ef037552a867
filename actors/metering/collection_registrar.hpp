#pragma once
// Tells HiveHub of collections that were made and deleted (hub.paths.create_collection, delete_collection), in the background, and
// keeps the id that it gives one: reports name the collection by it from then on.
//
//   apply ─▶ the outbox (1000 items) ─▶ one after the other ─▶ POST, DELETE ─▶ the id ─▶ the log
//                ▲ └ full: the oldest goes                 └ HiveHub is silent: tried again
//
// Nobody waits for it. Owned by the node; ends before the runtime does.
#include "actors/client/ledger.hpp"
#include "actors/metering/outbox.hpp"
#include "actors/protocol/hub_api.hpp"
#include "actors/runtime/task_group.hpp"

namespace waggle {

class collection_registrar {
 public:
  collection_registrar(runtime& rt, hub_api& hub, ledger& book, metric_registry& metrics);

  /// Any thread.
  void take(const std::vector<catalog_change>& changes);
  void start() { tasks_.supervise([this] { return run(); }); }
  void stop() { tasks_.cancel(); }

 private:
  boost::asio::awaitable<void> run();
  /// False: it has to be told again.
  boost::asio::awaitable<bool> tell(const catalog_change& change);
  boost::asio::awaitable<bool> tell_of_new(const collection_record& made);

  hub_api& hub_;
  ledger& book_;
  outbox<catalog_change> news_;
  async_event arrived_;
  const task_group tasks_;
};

}  // namespace waggle
