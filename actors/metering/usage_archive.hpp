#pragma once
// The usage history of any tenant, read where the tenant is led. Also records the reports that this node sends, and
// deletes once a day what has expired (ADR 0133). Owned by `metering`; coroutines of any worker.
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "actors/runtime/task_group.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/apply/usage_history.hpp"

namespace waggle {

class ledger;
class peer_rpc;
class tenant_roll;
class usage_writer;
struct node_services;

class usage_archive {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  /// How many days before today each history reaches back.
  struct kept_days {
    int usage = 0, reports = 0;
  };

  /// `peers` is null on a single node.
  usage_archive(const node_services& node, peer_rpc* peers, ledger& book, tenant_roll& roll, usage_writer& writer,
                kept_days kept);
  void start();
  void stop() { tasks_.cancel(); }

  std::int64_t today() const;
  /// These two leave out what has expired. NOT_READY while the tenant has no leader.
  reply<usage_history::statement> days(tenant_id tenant, usage_history::day_range range);
  reply<usage_history::report_page> reports(tenant_id tenant, usage_history::day_range range,
                                            std::optional<usage_history::report_id> after, std::size_t most);
  /// The peer call `usage`.
  reply<std::string> answer(std::string question);

  /// Stores an attempt at a report, unless it has failed like the last one. `taken` is what HiveHub said.
  reply<void> record(tenant_id tenant, usage_history::sent_report report, result<void> taken);

 private:
  usage_history::retention retention() const;
  reply<std::string> ask_leader(tenant_id tenant, std::string question);
  reply<void> enter(tenant_id tenant, put_record_op step);
  task_group::task run();
  reply<void> trim_all();
  reply<void> trim(tenant_id tenant, usage_history::retention kept);

  const node_services& node_;
  peer_rpc* const peers_;
  ledger& book_;
  tenant_roll& roll_;
  usage_writer& writer_;
  const kept_days kept_;
  const task_group tasks_;
};

}  // namespace waggle
