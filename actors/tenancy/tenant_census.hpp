#pragma once
// How many tenants there are in each state (contract tenancy.md §4), for the metrics. Counted in the background as /cluster/tenants
// lists them, a page at a time, and so seldom that it takes no more than a hundredth of a thread: a scrape only reads. Any thread;
// owned by the node, ends before the runtime does.
#include <array>
#include <atomic>
#include <boost/asio/awaitable.hpp>

#include "base/clock.hpp"
#include "net/identity/authenticator.hpp"
#include "net/rest/tenant_services.hpp"

namespace waggle::rest {

class tenant_census {
 public:
  /// Who moves with his shard is served meanwhile: of `moving` there are none.
  static constexpr std::array<std::string_view, 7> states = {"active", "hibernated", "suspended", "moving", "quarantined",
                                                             "deleting", "deleted"};
  tenant_census(runtime& rt, tenant_services& tenants, authenticator& door, const clock& time)
      : rt_(rt), tenants_(tenants), door_(door), time_(time) {}

  void start();
  void stop() { stopping_ = true; }
  /// By the last count; `state` is a place in `states`.
  std::uint64_t in_state(std::size_t state) const { return counted_[state]; }

 private:
  boost::asio::awaitable<void> beat();
  /// What can't be read leaves the last count as it is.
  boost::asio::awaitable<void> count();

  runtime& rt_;
  tenant_services& tenants_;
  authenticator& door_;
  const clock& time_;
  std::atomic<bool> stopping_{false};
  std::array<std::atomic<std::uint64_t>, states.size()> counted_{};
};

}  // namespace waggle::rest
