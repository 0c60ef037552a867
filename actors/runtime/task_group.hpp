#pragma once
// The background coroutines of one service. They all run on one worker, so state that only they touch needs no lock.
// An exception that leaves a task is logged and counted. Copies of a `task_group` refer to the same group; any thread.
//
// Cancellation is cooperative: `sleep` and `wait` return false, and nothing else is interrupted, because a job on a
// pool may refer to the frame that awaits it. What a task uses must live until the group is idle or the runtime has
// stopped.
#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>

#include "actors/runtime/async_event.hpp"

namespace waggle {

class runtime;

/// Delays that double from `first` to `longest`.
struct backoff {
  wait_time first = std::chrono::milliseconds(100);
  wait_time longest = std::chrono::seconds(10);
};

class task_group {
 public:
  using task = boost::asio::awaitable<void>;

  /// `service` names the group in the log, in `waggle_task_failures_total` and in the fault `throw <service>`. It is
  /// one of a fixed set of words, never a tenant's id. Groups take the workers in turn, unless `context` names one.
  task_group(runtime& rt, std::string service, boost::asio::io_context* context = nullptr);

  /// Runs a task once, also after `cancel`, so that its clean-up runs. It never starts inside this call.
  void spawn(task work) const;
  /// Runs `make()` until it returns. After an exception it is restarted with backoff. `make` outlives its coroutines.
  void supervise(std::function<task()> make) const;
  /// A supervised loop that sleeps for `interval`, then awaits `step()`.
  void every(wait_time interval, std::function<task()> step) const;

  /// These three return false once the group is cancelled, and throw an injected fault.
  boost::asio::awaitable<bool> sleep(wait_time duration) const;
  /// Sleeps until `condition()` holds (see `async_event::wait`) or `timeout` has passed; true in both cases.
  boost::asio::awaitable<bool> wait(async_event& event, std::function<bool()> condition,
                                    wait_time timeout = no_timeout) const;
  /// Repeats `attempt()` until it yields true.
  boost::asio::awaitable<bool> retry(backoff delays, std::function<boost::asio::awaitable<bool>()> attempt) const;

  void cancel() const;
  bool cancelled() const;
  /// Returns when no task is left. Not for a task of this group.
  task join() const;
  /// Cancels, and blocks until no task is left; false if `limit` passes first. Not on a worker.
  bool stop(wait_time limit) const;
  boost::asio::io_context& context() const;

 private:
  struct state;
  std::shared_ptr<state> state_;
};

/// Runs a part of a request that may outlive it, such as the loser of a race, on the request's own executor. `make`
/// outlives its coroutine and must own what it uses. An exception is logged.
void spawn_logged(const boost::asio::any_io_executor& executor, const char* component,
                  std::function<task_group::task()> make);

}  // namespace waggle
