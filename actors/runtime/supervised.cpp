#include "actors/runtime/supervised.hpp"

#include <algorithm>
#include <caf/send.hpp>

#include "actors/runtime/fault_injection.hpp"
#include "base/log.hpp"

namespace waggle {

struct supervised_actor::state : std::enable_shared_from_this<state> {
  state(runtime& owner, std::string its_name, factory its_factory)
      : rt(owner), name(std::move(its_name)), spawn(std::move(its_factory)), restarts(rt, "supervisor") {}

  /// Holds no lock while it calls the factory or CAF, which may run the actor's handlers at once.
  void launch() {
    const task_group group(rt, name);
    caf::strong_actor_ptr spawned;
    try {
      spawned = spawn(group);
    } catch (...) {
      group.cancel();
      throw;
    }
    {
      const std::lock_guard guard(lock);
      actor = spawned;
      tasks = group;
      fault = fault_injection::add_kill(name, spawned->address());
      launched = std::chrono::steady_clock::now();
    }
    spawned->get()->attach_functor(
        [self = shared_from_this(), group](const caf::error& why) { self->on_exit(group, why); });
    if (restarts.cancelled()) caf::anon_send_exit(spawned, caf::exit_reason::user_shutdown);
    changed.notify();
  }

  void on_exit(const task_group& group, const caf::error& why) {
    constexpr backoff delays{.first = std::chrono::milliseconds(10)};
    constexpr std::chrono::milliseconds stable_after{100};
    group.cancel();
    if (!why || rt.stopping()) restarts.cancel();
    {
      const std::lock_guard guard(lock);
      actor = nullptr;
      fault = nullptr;
      const bool crash_loop = std::chrono::steady_clock::now() - launched < delay + stable_after;
      delay = crash_loop ? std::clamp(2 * delay, delays.first, delays.longest) : delays.first;
    }
    changed.notify();
    if (restarts.cancelled()) return;
    log_event(log_level::error, "supervisor", "an actor failed and is restarted",
              {{"service", name}, {"why", rt.system().render(why)}});
    rt.count_task_failure(name);
    restarts.supervise([self = shared_from_this(), group] { return self->restart_after(group); });
  }

  task_group::task restart_after(task_group previous) {
    co_await previous.join();
    const bool wanted = co_await restarts.sleep(delay);
    if (wanted) launch();
  }

  runtime& rt;
  const std::string name;
  const factory spawn;
  const task_group restarts;  ///< cancelled when the actor has ended for good
  async_event changed;
  std::mutex lock;
  caf::strong_actor_ptr actor;
  std::optional<task_group> tasks;
  fault_injection::registration fault;
  std::chrono::steady_clock::time_point launched;
  wait_time delay{0};
};

supervised_actor::supervised_actor(runtime& rt, std::string name, factory spawn)
    : state_(std::make_shared<state>(rt, std::move(name), std::move(spawn))) {}

void supervised_actor::start() const { state_->launch(); }

void supervised_actor::stop(wait_time limit) const {
  state_->restarts.cancel();
  state_->changed.notify();
  std::unique_lock guard(state_->lock);
  const auto tasks = state_->tasks;
  guard.unlock();
  if (tasks) tasks->stop(limit);  // first, because their last steps may need the actor
  if (const auto actor = current()) caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
}

caf::strong_actor_ptr supervised_actor::current() const {
  const std::lock_guard guard(state_->lock);
  return state_->actor;
}

boost::asio::awaitable<caf::strong_actor_ptr> supervised_actor::await_current(wait_time timeout) const {
  auto waiting = state_->changed.wait([this] { return current() || state_->restarts.cancelled(); }, timeout);
  co_await std::move(waiting);
  co_return current();
}

runtime& supervised_actor::owner() const { return state_->rt; }

}  // namespace waggle
