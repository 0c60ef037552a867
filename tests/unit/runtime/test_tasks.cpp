#include "actors/runtime/async_semaphore.hpp"
#include "actors/runtime/fault_injection.hpp"
#include "actors/runtime/supervised.hpp"
#include "fixture.hpp"

using namespace waggle;
using namespace runtime_test;
using boost::asio::awaitable;

namespace {

struct task_fixture {
  runtime_options options() {
    fault_injection::enable();
    auto made = small(2);
    made.on_task_failure = [this](const std::string&) { ++failures; };
    return made;
  }
  std::atomic<int> failures{0}, count{0};
  runtime rt{options()};
  task_group tasks{rt, "tested"}, others{rt, "other"};
};

awaitable<void> throw_until(std::atomic<int>& runs, int last) {
  if (++runs < last) throw std::runtime_error("bug");
  co_return;
}

}  // namespace

TEST_CASE_FIXTURE(task_fixture, "task_group: a supervised task is restarted until it returns, a spawned one is not") {
  tasks.spawn(throw_until(count, 4));
  CHECK(eventually([&] { return failures == 1; }));
  tasks.supervise([&] { return throw_until(count, 4); });
  CHECK(eventually([&] { return count == 4; }));
  REQUIRE(tasks.stop(patience));
  CHECK(count == 4);
  CHECK(failures == 3);
}

TEST_CASE_FIXTURE(task_fixture, "task_group: a periodic task survives an injected fault, and stop ends its sleep") {
  others.every(std::chrono::hours(1), [&] { return throw_until(count, 0); });
  tasks.every(std::chrono::milliseconds(1), [&] { return throw_until(count, 0); });
  CHECK(fault_injection::inject("throw tested") == 1);
  REQUIRE(eventually([&] { return failures == 1; }));
  CHECK(eventually([&, before = count.load()] { return count > before + 3; }));
  CHECK(tasks.stop(patience));
  CHECK(others.stop(patience));
  CHECK(failures == 1);
}

TEST_CASE_FIXTURE(task_fixture, "task_group: retry ends with the first success, or when cancelled") {
  const auto third_time = [&]() -> awaitable<bool> { co_return ++count == 3; };
  CHECK(on_worker(rt, 0, tasks.retry({std::chrono::milliseconds(1), std::chrono::milliseconds(2)}, third_time)));
  tasks.cancel();
  CHECK_FALSE(on_worker(rt, 0, tasks.retry({std::chrono::milliseconds(1), std::chrono::milliseconds(2)}, third_time)));
  CHECK(count == 3);
}

TEST_CASE_FIXTURE(task_fixture, "async_event: two workers that take turns lose no notification") {
  constexpr int turns = 4000;
  async_event event;
  const auto player = [&](int first) -> awaitable<void> {
    for (int turn = first; turn < turns; turn += 2) {
      auto waiting = event.wait([&] { return count == turn; }, no_timeout);
      co_await std::move(waiting);
      ++count;
      event.notify();
    }
  };
  REQUIRE(&tasks.context() != &others.context());
  tasks.spawn(player(0));
  others.spawn(player(1));
  REQUIRE((tasks.stop(patience) && others.stop(patience)));
  CHECK(count == turns);
  CHECK_FALSE(on_worker(rt, 0, event.wait([] { return false; }, std::chrono::milliseconds(2))));
}

TEST_CASE_FIXTURE(task_fixture, "async_semaphore: holders never outnumber the permits, and all permits come back") {
  async_semaphore semaphore(2);
  const auto hold = [&]() -> awaitable<void> {
    const auto permit = co_await semaphore.acquire();
    if (!permit || ++count > 2) throw std::logic_error("too many");
    co_await sleep_for(std::chrono::milliseconds(1));
    --count;
  };
  for (int i = 0; i < 40; ++i) (i % 2 == 0 ? tasks : others).spawn(hold());
  REQUIRE((tasks.stop(patience) && others.stop(patience)));
  CHECK(failures == 0);
  const auto first = semaphore.try_acquire(), second = semaphore.try_acquire();
  CHECK((first && second));
  CHECK(!on_worker(rt, 0, semaphore.acquire(std::chrono::milliseconds(2))));
}

TEST_CASE_FIXTURE(task_fixture, "supervised: a killed actor restarts with fresh state, after its tasks have ended") {
  std::atomic<int> overlaps{0};
  const auto linger = [&](task_group group) -> awaitable<void> {
    co_await group.sleep(std::chrono::hours(1));
    co_await sleep_for(std::chrono::milliseconds(80));
    --count;
  };
  const supervised<counter_actor> actor(rt, "counter", [&](const task_group& group) {
    overlaps += count++;
    group.spawn(linger(group));
    return rt.system().spawn(counter);
  });
  actor.start();
  for (int kills = 1; kills <= 3; ++kills) {
    CHECK(*on_worker(rt, 0, actor.ask<std::int64_t>(add{5}, 20'000)) == 5);
    CHECK(fault_injection::inject("kill counter") == 1);
    REQUIRE(eventually([&] { return failures == kills; }));
  }
  CHECK(*on_worker(rt, 0, actor.ask<std::int64_t>(read_total{}, 20'000)) == 0);
  actor.stop(patience);
  CHECK(rt.stop().actors_left == 0);
  CHECK(overlaps == 0);
  CHECK(count == 0);
  CHECK(failures == 3);
}
