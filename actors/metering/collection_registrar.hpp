#pragma once
// Tells HiveHub of collections that were made and deleted (hub.paths.create_collection, delete_collection), in the background, and
// keeps the id that it gives one: reports name the collection by it from then on.
//
//   apply ─▶ collection_news (1000) ─▶ one after the other ─▶ POST, DELETE ─▶ the id ─▶ the log
//                ▲ └ full: the oldest goes                 └ HiveHub is silent: tried again
//
// Nobody waits for it. Owned by the node; ends before the runtime does.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <deque>
#include <mutex>

#include "actors/client/ledger.hpp"
#include "net/hub/hub_client.hpp"
#include "storage/apply/state_machine.hpp"

namespace waggle {

/// What HiveHub has not heard yet. Any thread.
class collection_news {
 public:
  static constexpr std::size_t news_max = 1000;
  /// Without it nothing is kept.
  void want() { wanted_ = true; }
  void take(const std::vector<catalog_change>& changes);
  std::optional<catalog_change> next();
  /// Not told: it is the next one again, if there is room.
  void put_back(catalog_change one);
  std::uint64_t dropped() const { return dropped_; }

 private:
  std::atomic<bool> wanted_{false};
  std::atomic<std::uint64_t> dropped_{0};
  std::mutex lock_;
  std::deque<catalog_change> waiting_;
};

class collection_registrar {
 public:
  collection_registrar(runtime& rt, hub_client& hub, ledger& book, collection_news& news, metric_registry& metrics);

  void start();
  void stop() { stopping_ = true; }

 private:
  boost::asio::awaitable<void> run();
  /// False: it has to be told again.
  boost::asio::awaitable<bool> tell(const catalog_change& change);
  boost::asio::awaitable<bool> tell_of_new(const collection_record& made);

  runtime& rt_;
  hub_client& hub_;
  ledger& book_;
  collection_news& news_;
  std::atomic<bool> stopping_{false};
};

}  // namespace waggle
