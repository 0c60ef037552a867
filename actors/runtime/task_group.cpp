#include "actors/runtime/task_group.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <condition_variable>
#include <stdexcept>

#include "actors/runtime/fault_injection.hpp"
#include "actors/runtime/runtime.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {

void log_task_failure(std::string_view service, const std::exception_ptr& thrown) {
  std::string why;
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& error) {
    why = error.what();
  } catch (...) {
    why = "an exception of unknown type";
  }
  log_event(log_level::error, "tasks", "a background task failed", {{"service", service}, {"why", why}});
}

}  // namespace

struct task_group::state {
  state(runtime& owner, std::string name, boost::asio::io_context& worker)
      : rt(owner), service(std::move(name)), context(worker) {}

  void report(const std::exception_ptr& thrown) const {
    log_task_failure(service, thrown);
    rt.count_task_failure(service);
  }

  static task run_supervised(task_group group, std::function<task()> make) {
    constexpr backoff delays;
    auto& self = *group.state_;
    const std::function<bool()> cancelled = [&self] { return self.cancelled.load(); };
    for (auto delay = delays.first; !self.cancelled; delay = std::min(2 * delay, delays.longest)) {
      const auto started = std::chrono::steady_clock::now();
      try {
        co_await make();
        co_return;
      } catch (...) {
        self.report(std::current_exception());
      }
      if (std::chrono::steady_clock::now() - started > delay) delay = delays.first;
      co_await self.interrupted.wait(cancelled, delay);
    }
  }

  static task run_periodic(task_group group, wait_time interval, std::function<task()> step) {
    for (;;) {
      // GCC 12.2 miscompiles a coroutine that awaits in a condition and has no local variable (GCC bug 106188).
      const bool running = co_await group.sleep(interval);
      if (!running) co_return;
      co_await step();
    }
  }

  runtime& rt;
  const std::string service;
  boost::asio::io_context& context;
  std::atomic<bool> cancelled{false};
  async_event interrupted, drained;
  std::atomic<std::size_t> running{0};
  std::mutex lock;
  std::condition_variable idle;
  /// An injected fault is thrown by every task that sleeps, or else by the next one that does.
  std::atomic<std::uint64_t> faults_injected{0}, faults_thrown{0};
  fault_injection::registration fault;
};

task_group::task_group(runtime& rt, std::string service, boost::asio::io_context* context)
    : state_(std::make_shared<state>(rt, std::move(service), context != nullptr ? *context : rt.next_context())) {
  state_->fault = fault_injection::add("throw " + state_->service, [weak = std::weak_ptr(state_)] {
    if (const auto self = weak.lock()) {
      ++self->faults_injected;
      self->interrupted.notify();
    }
  });
}

void task_group::spawn(task work) const {
  ++state_->running;
  auto finished = [self = state_](const std::exception_ptr& thrown) {
    if (thrown) self->report(thrown);
    if (--self->running > 0) return;
    self->drained.notify();
    const std::lock_guard guard(self->lock);
    self->idle.notify_all();
  };
  boost::asio::post(context(), [on = &context(), work = std::move(work), finished = std::move(finished)]() mutable {
    boost::asio::co_spawn(*on, std::move(work), std::move(finished));
  });
}

void task_group::supervise(std::function<task()> make) const { spawn(state::run_supervised(*this, std::move(make))); }

void task_group::every(wait_time interval, std::function<task()> step) const {
  supervise([group = *this, interval, step = std::move(step)] { return state::run_periodic(group, interval, step); });
}

boost::asio::awaitable<bool> task_group::sleep(wait_time duration) const {
  return wait(state_->interrupted, [] { return false; }, duration);
}

boost::asio::awaitable<bool> task_group::wait(async_event& event, std::function<bool()> condition,
                                              wait_time timeout) const {
  const auto self = state_;
  const auto faults = self->faults_thrown.load();
  auto waiting = event.wait([&] { return self->cancelled || self->faults_injected != faults || condition(); }, timeout,
                            &self->interrupted);
  co_await std::move(waiting);
  if (self->faults_injected == faults) co_return !self->cancelled;
  self->faults_thrown = self->faults_injected.load();
  throw std::runtime_error("injected fault");
}

boost::asio::awaitable<bool> task_group::retry(backoff delays,
                                               std::function<boost::asio::awaitable<bool>()> attempt) const {
  for (auto delay = delays.first; !cancelled(); delay = std::min(2 * delay, delays.longest)) {
    if (co_await attempt()) co_return true;
    co_await sleep(delay);
  }
  co_return false;
}

void task_group::cancel() const {
  state_->cancelled = true;
  state_->interrupted.notify();
}

bool task_group::cancelled() const { return state_->cancelled; }

task_group::task task_group::join() const {
  const auto self = state_;
  auto waiting = self->drained.wait([&self] { return self->running == 0; }, no_timeout);
  co_await std::move(waiting);
}

bool task_group::stop(wait_time limit) const {
  cancel();
  std::unique_lock guard(state_->lock);
  return state_->idle.wait_for(guard, limit, [this] { return state_->running == 0; });
}

boost::asio::io_context& task_group::context() const { return state_->context; }

void spawn_logged(const boost::asio::any_io_executor& executor, const char* component,
                  std::function<task_group::task()> make) {
  boost::asio::co_spawn(executor, std::move(make), [component](const std::exception_ptr& thrown) {
    if (thrown) log_task_failure(component, thrown);
  });
}

}  // namespace waggle
