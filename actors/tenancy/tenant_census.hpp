#pragma once
// How many tenants there are in each state (contract tenancy.md §4), for the metrics. Counted in the background as /cluster/tenants
// lists them, a page at a time, and so seldom that it takes no more than a hundredth of a thread: a scrape only reads. Any thread;
// owned by the node.
#include <array>
#include <atomic>
#include <boost/asio/awaitable.hpp>

#include "actors/client/tenant_roll.hpp"
#include "actors/runtime/task_group.hpp"
#include "actors/tenancy/tenant_keeper.hpp"
#include "base/clock.hpp"

namespace waggle::rest {

/// "active", "hibernated", "suspended", "quarantined", "deleting", "deleted": what keeps a tenant out wins over what it does.
std::string_view state_name(const tenant_keeper& keeper, bool suspended_by_hub, const tenant_id& tenant, bool awake,
                            std::uint64_t collections);

class tenant_census {
 public:
  /// Who moves with his shard is served meanwhile: of `moving` there are none.
  static constexpr std::array<std::string_view, 7> states = {"active", "hibernated", "suspended", "moving", "quarantined",
                                                             "deleting", "deleted"};
  tenant_census(runtime& rt, tenant_roll& roll, tenant_keeper& keeper, std::function<bool(const tenant_id&)> suspended_by_hub, const clock& time)
      : tasks_(rt, "tenant_census"), roll_(roll), keeper_(keeper), suspended_by_hub_(std::move(suspended_by_hub)), time_(time) {}

  void start() { tasks_.supervise([this] { return beat(); }); }
  void stop() { tasks_.cancel(); }
  /// By the last count; `state` is a place in `states`.
  std::uint64_t in_state(std::size_t state) const { return counted_[state]; }

 private:
  boost::asio::awaitable<void> beat();
  /// What can't be read leaves the last count as it is.
  boost::asio::awaitable<void> count();

  const task_group tasks_;
  tenant_roll& roll_;
  tenant_keeper& keeper_;
  const std::function<bool(const tenant_id&)> suspended_by_hub_;
  const clock& time_;
  std::array<std::atomic<std::uint64_t>, states.size()> counted_{};
};

}  // namespace waggle::rest
