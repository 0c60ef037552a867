#include "actors/runtime/round_budget.hpp"

#include <algorithm>
#include <boost/asio/async_result.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <list>
#include <memory>

#include "actors/runtime/scheduler.hpp"
#include "actors/runtime/tenant_strand.hpp"
#include "base/clock.hpp"

namespace waggle {
namespace {

constexpr std::int64_t round_budget_us = 200;

/// It exists while its end is posted to the worker, whose context so destroys the sessions that wait.
class worker_round {
 public:
  struct sender {
    tenant_id tenant;
    std::int64_t began_us = 0;  ///< with its first session of this round
    bool crowds = false;
    std::list<std::unique_ptr<job>> waiting = {};
  };

  static worker_round& of(worker& self) {
    thread_local std::weak_ptr<worker_round> current;
    if (const auto running = current.lock()) return *running;
    const auto begun = std::make_shared<worker_round>();
    current = begun;
    post_end(self, begun);
    return *begun;
  }

  sender& sender_of(const tenant_id& tenant, std::int64_t now_us) {
    const auto found = std::ranges::find(senders_, tenant, &sender::tenant);
    return found != senders_.end() ? *found : senders_.emplace_back(sender{tenant, now_us});
  }

 private:
  /// It runs behind everything that is ready now.
  static void post_end(worker& self, std::shared_ptr<worker_round> round) {
    boost::asio::post(self.context(), [&self, round = std::move(round)] {
      std::erase_if(round->senders_, [](const sender& one) { return one.waiting.empty(); });
      if (round->senders_.empty()) return;
      post_end(self, round);  // first, because a session may throw
      for (auto& one : round->senders_) round->release(one);
    });
  }

  void release(sender& one) {
    one.began_us = system_clock().steady_us();
    for (bool fits = true; fits && !one.waiting.empty();) {
      const auto session = std::move(one.waiting.front());
      one.waiting.pop_front();
      session->resume(nullptr, 1);
      fits = system_clock().steady_us() - one.began_us < round_budget_us;
    }
  }

  std::list<sender> senders_;  ///< a released session may add one
};

}  // namespace

bool fits_round(const tenant_id& tenant) {
  auto* self = worker::current();
  if (self == nullptr || running_strand() != nullptr) return true;
  const auto now_us = system_clock().steady_us();
  const auto& own = worker_round::of(*self).sender_of(tenant, now_us);
  return own.waiting.empty() && now_us - own.began_us < round_budget_us;
}

bool crowds_round(const tenant_id& tenant) {
  auto* self = worker::current();
  return self != nullptr && worker_round::of(*self).sender_of(tenant, system_clock().steady_us()).crowds;
}

boost::asio::awaitable<void> next_round(const tenant_id& tenant) {
  const auto wait = [tenant](auto session) {
    auto& own = worker_round::of(*worker::current()).sender_of(tenant, system_clock().steady_us());
    own.crowds = true;
    own.waiting.push_back(std::make_unique<job_of<decltype(session)>>(std::move(session)));
  };
  return boost::asio::async_initiate<const boost::asio::use_awaitable_t<>&, void()>(wait, boost::asio::use_awaitable);
}

}  // namespace waggle
