#pragma once
// Counts again what tenants hold that wrote of late, one after the other in the background, and says how far their accounts are from
// it: `waggle_usage_drift`, which must be 0. It rests a hundred times as long as it works, and remembers nobody whose account is
// right. Owned by the node; ends before the runtime does.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <map>

#include "actors/runtime/runtime.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/clock.hpp"
#include "metrics/metrics.hpp"
#include "storage/apply/account.hpp"

namespace waggle {

class usage_recount {
 public:
  usage_recount(runtime& rt, const kv_store& kv, const clock& time, metric_registry& metrics);

  void start() { tasks_.supervise([this] { return run(); }); }
  void stop() { tasks_.cancel(); }

 private:
  struct step {
    std::optional<tenant_id> next;  ///< none: nobody else has changed
    std::optional<recounted> drift;
  };
  boost::asio::awaitable<void> run();
  /// The first behind `after` that has changed since.
  boost::asio::awaitable<result<step>> count_next(std::optional<tenant_id> after, std::int64_t since_ms);
  void take(const tenant_id& tenant, const recounted& drift);

  runtime& rt_;
  const kv_store& kv_;
  const clock& time_;
  counter_cell& counted_;
  std::map<tenant_id, recounted> wrong_;
  std::atomic<std::uint64_t> collections_{0}, points_{0}, bytes_{0};  ///< their sums
  const task_group tasks_{rt_, "usage_recount"};
};

}  // namespace waggle
