#pragma once
// Tells HiveHub each hour what tenants hold that did nothing in it (contract hub.md §6). Goes through them by id, a page at a time,
// from the store: nobody is woken, and nothing is remembered but the place, which is in the log, too. So a restart goes on there;
// what it sends again has the same bytes and the same key. Those that failed are tried again in further passes.
//
// Owned by `usage_rounds` and run between its rounds: a tenant's reports come one after the other.
#include "actors/client/node_records.hpp"
#include "actors/metering/usage_reporter.hpp"

namespace waggle {

class gauge_reports {
 public:
  gauge_reports(const reporting_services& with, node_records& records) : with_(with), records_(records) {}

  /// Reads the place. Blocking: before the first `go_on`.
  result<void> open();
  /// Until all were told in this hour, the time (`clock::steady_us`) is over, or `tasks` is cancelled.
  boost::asio::awaitable<void> go_on(std::int64_t until_us, const task_group& tasks);
  /// Another node repeats the reports now.
  void forget_failures();

 private:
  struct place {
    std::int64_t hour_ms = 0;        ///< when the hour began whose reports these are
    std::optional<tenant_id> after;  ///< told, and all before it
    bool done = true;
    bool retrying = false;  ///< this pass is only for those that failed, and is not kept in the log
  };
  struct page {
    std::vector<tenant_roll::idle> tenants;
    std::size_t next = 0;
  };
  boost::asio::awaitable<void> tell_next(std::shared_ptr<page> queue, const task_group& tasks);
  hub_api::reply<void> tell(const tenant_roll::idle& one);
  boost::asio::awaitable<void> keep_place();

  const reporting_services& with_;
  node_records& records_;
  place place_;
  std::int64_t restored_ms_ = 0;
  std::set<tenant_id> failed_, failed_before_;  ///< in this pass, and in the one before
};

}  // namespace waggle
