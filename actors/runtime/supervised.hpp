#pragma once
// An actor that is restarted when it fails. Each incarnation gets a task group of its own. When the actor terminates,
// that group is cancelled, and the next incarnation starts only after its last task has ended, so two never overlap.
// An actor that quits normally is not restarted. Copies refer to the same actor; any thread.
#include <caf/actor_cast.hpp>
#include <functional>
#include <memory>
#include <string>

#include "actors/runtime/ask.hpp"
#include "actors/runtime/task_group.hpp"

namespace waggle {

class supervised_actor {
 public:
  using factory = std::function<caf::strong_actor_ptr(const task_group&)>;

  /// `name` also names the task group and the fault `kill <name>`. `spawn` first runs inside `start`, later on a
  /// worker.
  supervised_actor(runtime& rt, std::string name, factory spawn);

  void start() const;
  /// Cancels the tasks and terminates the actor for good. Blocks up to `limit` for the tasks; 0 on a worker.
  void stop(wait_time limit) const;

 protected:
  caf::strong_actor_ptr current() const;
  /// Waits while the actor is being started or restarted. Null after `timeout`, or when it has ended for good.
  boost::asio::awaitable<caf::strong_actor_ptr> await_current(wait_time timeout) const;
  runtime& owner() const;

 private:
  struct state;
  std::shared_ptr<state> state_;
};

template <class Handle>
class supervised : public supervised_actor {
 public:
  supervised(runtime& rt, std::string name, std::function<Handle(const task_group&)> spawn)
      : supervised_actor(rt, std::move(name), [spawn = std::move(spawn)](const task_group& tasks) {
          return caf::actor_cast<caf::strong_actor_ptr>(spawn(tasks));
        }) {}

  /// Null while it is not running.
  Handle get() const { return caf::actor_cast<Handle>(current()); }

  /// `waggle::ask`, after waiting for a restart. A request that the actor dies with fails and is not sent again.
  template <class Reply, class Request>
  boost::asio::awaitable<result<Reply>> ask(Request request, int deadline_ms) const {
    auto actor = co_await await_current(std::chrono::milliseconds(deadline_ms));
    auto asking = waggle::ask<Reply>(owner(), caf::actor_cast<Handle>(actor), std::move(request), deadline_ms);
    co_return co_await std::move(asking);
  }
};

}  // namespace waggle
