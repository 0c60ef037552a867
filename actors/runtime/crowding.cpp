#include "actors/runtime/crowding.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <vector>

#include "actors/runtime/scheduler.hpp"
#include "base/clock.hpp"

namespace waggle {
namespace {

struct round_watch {
  struct sender {
    tenant_id tenant;
    int requests = 0;  ///< in this round
    std::int64_t crowds_until_us = 0;
  };
  std::vector<sender> senders;
  std::int64_t began_us = 0;  ///< 0: between rounds

  void end_round(std::int64_t now_us) {
    constexpr std::int64_t long_round_us = 1500, crowds_us = 1'000'000;
    constexpr int many_requests = 8;
    for (auto& one : senders)
      if (std::exchange(one.requests, 0) >= many_requests && now_us - began_us > long_round_us)
        one.crowds_until_us = now_us + crowds_us;
    std::erase_if(senders, [now_us](const sender& one) { return one.crowds_until_us <= now_us; });
    began_us = 0;
  }
};

}  // namespace

bool crowds_worker(const tenant_id& tenant, std::int64_t now_us) {
  thread_local round_watch watch;
  auto* self = worker::current();
  if (self == nullptr) return false;
  auto own = std::ranges::find(watch.senders, tenant, &round_watch::sender::tenant);
  if (own == watch.senders.end()) own = watch.senders.insert(own, {tenant});
  if (own->crowds_until_us > now_us) return true;
  ++own->requests;
  if (watch.began_us == 0) {
    watch.began_us = now_us;
    // It runs behind everything that is ready now.
    boost::asio::post(self->context(), [] { watch.end_round(system_clock().steady_us()); });
  }
  return false;
}

}  // namespace waggle
