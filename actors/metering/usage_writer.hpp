#pragma once
// Writes down every second what the meter has counted: one log entry for many tenants. What is not confirmed yet is written
// again under the same request id, so it counts once. Also forgets tenants that ask for nothing, when nothing of them waits.
// Any thread; owned by the node, ends before the runtime does.
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <mutex>
#include <vector>

#include "actors/client/ledger.hpp"
#include "actors/metering/quota_ledgers.hpp"
#include "actors/runtime/task_group.hpp"

namespace waggle {

class usage_writer {
 public:
  /// `idle_seconds`: a tenant is forgotten after once to twice that time.
  usage_writer(runtime& rt, ledger& book, usage_meter& meter, quota_ledgers& ledgers, account_board& accounts, std::int64_t idle_seconds)
      : rt_(rt), book_(book), meter_(meter), ledgers_(ledgers), accounts_(accounts), idle_seconds_(idle_seconds) {}

  /// Begins the beat on a worker.
  void start();
  /// Writes what is counted by now. False: some of it has to wait.
  boost::asio::awaitable<bool> flush();
  /// The same of one tenant: afterwards its account says all that it used, and the time it took says nothing about others.
  boost::asio::awaitable<bool> flush(tenant_id tenant);
  /// Ends the beat and flushes. Blocking, not on a worker.
  void stop();

 private:
  struct unconfirmed {
    request_id id;
    group_id group;  ///< all its tenants' home
    count_reads_op op;
  };
  using entry = std::shared_ptr<const unconfirmed>;
  boost::asio::awaitable<void> beat();
  /// One for each group that has some; empty when nothing was counted.
  std::vector<entry> take_some();
  void find_payer(const tenant_id& annex);
  std::vector<entry> take_one(const tenant_id& tenant);
  std::vector<entry> keep(std::vector<count_reads_op::line> lines);
  std::vector<entry> kept() const;
  boost::asio::awaitable<bool> write(entry what);
  boost::asio::awaitable<bool> write_all(std::vector<entry> list);

  runtime& rt_;
  ledger& book_;
  usage_meter& meter_;
  quota_ledgers& ledgers_;
  account_board& accounts_;
  const std::int64_t idle_seconds_;
  std::int64_t seconds_ = 0;  ///< since the last look for idle tenants
  const task_group tasks_{rt_, "usage_writer"};
  mutable std::mutex lock_;  ///< whatever was counted is in the meter or in `unconfirmed_`, never between them
  std::vector<entry> unconfirmed_;
};

}  // namespace waggle
