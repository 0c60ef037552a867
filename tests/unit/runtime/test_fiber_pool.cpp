#include <boost/asio/use_future.hpp>

#include "actors/runtime/fiber_pool.hpp"
#include "base/work_limit.hpp"
#include "fixture.hpp"

using namespace waggle;
using namespace runtime_test;

namespace {
struct pool_fixture {
  ~pool_fixture() {
    pool.stop();
    rt.stop();
  }

  std::future<result<void>> start(std::uint8_t owner, std::function<void()> work, wait_time timeout = patience) {
    auto running = pool.run(tenant(owner), timeout, [work = std::move(work)] {
      work();
      return result<void>();
    });
    return boost::asio::co_spawn(rt.next_context(), std::move(running), boost::asio::use_future);
  }
  void wait_for_release() {
    fiber_pool::await([this]() -> boost::asio::awaitable<void> {
      ++waiting;
      auto wait = changed.wait([this] { return released.load(); }, patience);
      co_await std::move(wait);
    });
  }
  void release() {
    released = true;
    changed.notify();
  }

  runtime rt{small(2)};
  fiber_pool pool{rt, 2, 101, 4};
  std::atomic<int> waiting{0};
  std::atomic<bool> released{false};
  async_event changed;
  std::vector<std::future<result<void>>> started;
};
}  // namespace

TEST_CASE_FIXTURE(pool_fixture, "fibers: waiting holds no thread, within the limits of tenant and pool") {
  const auto wait = [this] {
    const auto thread = gettid();
    wait_for_release();
    CHECK(thread == gettid());
  };
  for (int i = 0; i < 200; ++i) started.push_back(start(1 + i % 25, wait));
  REQUIRE(eventually([&] { return waiting >= 100; }));
  CHECK(start(99, [] {}).get().has_value());
  CHECK(waiting == 100);
  for (int i = 0; i < 4; ++i) started.push_back(start(99, wait));
  CHECK(eventually([&] { return waiting == 101; }));
  release();
  for (auto& one : started) CHECK(one.get().has_value());
}

TEST_CASE_FIXTURE(pool_fixture, "fibers: a tenant that computes leaves threads to the others, and is charged") {
  const auto compute = [this] {
    burn(std::chrono::milliseconds(5));
    ++waiting;
    eventually([this] { return released.load(); });
  };
  for (int i = 0; i < 4; ++i) started.push_back(start(1, compute));
  REQUIRE(eventually([&] { return waiting > 0; }));
  CHECK(start(2, [] {}).get().has_value());
  CHECK(waiting == 1);
  release();
  CHECK(eventually([&] { return rt.spent(tenant(1)).cpu_us >= 20'000; }));
}

TEST_CASE_FIXTURE(pool_fixture, "fibers: each keeps its own deadline across a wait") {
  const auto work = [this] {
    wait_for_release();
    work_limit::check();
  };
  auto late = start(1, work, wait_time(0)), timely = start(1, work);
  REQUIRE(eventually([&] { return waiting == 2; }));
  release();
  CHECK(late.get().error().code == ec::deadline_exceeded);
  CHECK(timely.get().has_value());
}

TEST_CASE_FIXTURE(pool_fixture, "fibers: an operation's exception fails the call") {
  const auto operation = []() -> boost::asio::awaitable<void> { throw 1; };
  CHECK(start(1, [&] { fiber_pool::await(operation); }).get().error().code == ec::internal_error);
}

TEST_CASE_FIXTURE(pool_fixture, "fibers: stop unwinds those that wait and refuses the rest") {
  const auto resource = std::make_shared<int>();
  const auto hold = [&] {
    const std::shared_ptr<void> held = resource;
    wait_for_release();
  };
  for (int i = 0; i < 8; ++i) started.push_back(start(1, hold));
  REQUIRE(eventually([&] { return waiting == 4; }));
  pool.stop();
  CHECK(resource.use_count() == 1);
  for (auto& one : started) CHECK(one.get().error().code == ec::shutting_down);
  release();
}
