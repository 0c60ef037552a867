#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>

#include "actors/runtime/async_event.hpp"
#include "actors/runtime/handler_ticket.hpp"
#include "actors/runtime/lanes.hpp"
#include "fixture.hpp"

using namespace waggle;
using namespace runtime_test;

namespace {

enum class handler_place : std::uint8_t { session, run_queue, pool };

constexpr std::size_t moderate_bytes = 20'000;

template <class T>
boost::asio::awaitable<T> as_handler(runtime& rt, std::size_t input_bytes, boost::asio::awaitable<T> handler) {
  const auto* home = worker::current();
  const handler_ticket ticket(rt, tenant(1), "search", input_bytes);
  auto running = ticket.run(std::move(handler));
  T value = co_await std::move(running);
  CHECK((worker::current() == home && running_strand() == nullptr));
  co_return value;
}

void add_neighbour(runtime& rt) { rt.activity().note(tenant(2), waggle::system_clock().steady_us()); }

boost::asio::awaitable<handler_place> place_of_turn(int burn_ms) {
  burn(std::chrono::milliseconds(burn_ms));
  if (running_strand() == nullptr) co_return handler_place::session;
  co_return worker::current() != nullptr ? handler_place::run_queue : handler_place::pool;
}

}  // namespace

TEST_CASE("request cost: the function and the size decide, and an unknown function is heavy") {
  CHECK((cost_of_handler("search", 1000) == handler_cost::light));
  CHECK((cost_of_handler("search", moderate_bytes) == handler_cost::moderate));
  CHECK((cost_of_handler("search", 100'000) == handler_cost::heavy));
  CHECK((cost_of_handler("search", large_input_bytes + 1) == handler_cost::huge));
  CHECK((cost_of_handler("a new function", 0) == handler_cost::heavy));
}

TEST_CASE("tenant activity: a node is shared for a minute after a second tenant has used it") {
  constexpr std::int64_t start_us = 1'000'000'000;
  tenant_activity activity;
  activity.note(tenant(1), start_us);
  activity.note({}, start_us);
  activity.note(tenant(1), start_us);
  CHECK_FALSE(activity.is_shared(start_us));
  activity.note(tenant(2), start_us);
  CHECK(activity.is_shared(start_us + 59'000'000));
  activity.note(tenant(2), start_us + 59'000'000);
  CHECK_FALSE(activity.is_shared(start_us + 61'000'000));
}

TEST_CASE("slice timer: it ticks beside a busy thread, unless it is unwanted") {
  const waggle::slice_timer wanted([] { return true; }), unwanted([] { return false; });
  const waggle::slice_timer::watched_thread watched;
  const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(2);
  while (wanted.ticks() < 10 && std::chrono::steady_clock::now() < until) {
  }
  CHECK(wanted.ticks() >= 10);
  CHECK(unwanted.ticks() == 0);
}

TEST_CASE("tenant strand: beside a neighbour a handler runs where its size says, and is charged but not metered") {
  runtime rt(small(1));
  const auto place = [&rt](std::size_t bytes) { return on_worker(rt, 0, as_handler(rt, bytes, place_of_turn(30))); };
  CHECK((place(100'000) == handler_place::session));
  add_neighbour(rt);
  CHECK((place(0) == handler_place::session));
  CHECK((place(moderate_bytes) == handler_place::run_queue));
  CHECK((place(100'000) == handler_place::pool));
  CHECK(eventually([&rt] { return rt.spent(tenant(1)).total_cpu_us >= 60'000; }));
  CHECK(rt.spent(tenant(1)).cpu_us == 0);
}

TEST_CASE("round budget: a tenant's sessions go on in order, and another's passes them") {
  runtime rt(small(1));
  std::vector<int> arrivals{0, 1, 2, 3, 4, 5, -1}, served;
  const auto session = [&served](int n) -> boost::asio::awaitable<void> {
    const auto owner = tenant(n < 0 ? 2 : 1);
    if (!fits_round(owner)) co_await next_round(owner);
    burn(std::chrono::milliseconds(1));
    CHECK(crowds_round(owner) == (n > 0));
    served.push_back(n);
  };
  const auto all = [&]() -> boost::asio::awaitable<bool> {
    const auto home = co_await boost::asio::this_coro::executor;
    for (const int n : arrivals) boost::asio::co_spawn(home, session(n), boost::asio::detached);
    while (served.size() < arrivals.size()) co_await waggle::sleep_for(std::chrono::milliseconds(1));
    co_return fits_round(tenant(3));
  };
  CHECK(on_worker(rt, 0, all()));
  CHECK((served == std::vector{0, -1, 1, 2, 3, 4, 5}));
}

TEST_CASE("tenant strand: its coroutines never overlap, and can await actors, jobs and pools") {
  runtime rt(small(2));
  add_neighbour(rt);
  auto adder = rt.system().spawn(counter);
  rt.adopt(adder);
  std::atomic<int> inside{0};
  int steps = 0;
  const auto nothing = [] {};
  const auto lane = [&]() -> boost::asio::awaitable<void> {
    for (int i = 0; i < 25; ++i) {
      const add one{1};
      const auto asked = co_await ask<std::int64_t>(rt, adder, one, 30'000);
      const auto computed = co_await run_job(rt, tenant(1), nothing);
      const auto fetched = co_await run_blocking(rt, nothing);
      if (++inside == 1 && asked && computed && fetched) ++steps;
      burn(std::chrono::microseconds(50));
      --inside;
    }
  };
  const auto handler = [&]() -> boost::asio::awaitable<int> {
    co_await run_lanes(8, lane);
    co_return std::exchange(steps, 0);
  };
  CHECK(on_worker(rt, 0, as_handler(rt, moderate_bytes, handler())) == 200);
  CHECK(on_worker(rt, 1, as_handler(rt, large_input_bytes + 1, handler())) == 200);
}

TEST_CASE("tenant strand: a heavy handler's blocking work stays in the bulk class") {
  runtime rt(small(1));
  add_neighbour(rt);
  const auto count = [&rt] { return rt.stats()[work_class::read].running; };
  const auto handler = [&]() -> boost::asio::awaitable<std::size_t> { co_return *co_await run_blocking(rt, count); };
  CHECK(on_worker(rt, 0, as_handler(rt, 100'000, handler())) == 0);
  CHECK(on_worker(rt, 0, handler()) == 1);
}

TEST_CASE("tenant strand: a coroutine that the handler has spawned outlives the request") {
  async_event changed;
  std::atomic<bool> released{false}, ended{false};
  const auto background = [&]() -> boost::asio::awaitable<void> {
    auto waiting = changed.wait([&released] { return released.load(); }, no_timeout);
    co_await std::move(waiting);
    ended = running_strand() != nullptr && running_strand()->tenant == tenant(1);
  };
  const auto handler = [&]() -> boost::asio::awaitable<bool> {
    const auto executor = co_await boost::asio::this_coro::executor;
    boost::asio::co_spawn(executor, background(), boost::asio::detached);
    co_return true;
  };
  runtime rt(small(2));
  CHECK(on_worker(rt, 0, as_handler(rt, large_input_bytes + 1, handler())));
  released = true;
  changed.notify();
  CHECK(eventually([&ended] { return ended.load(); }));
}

TEST_CASE("tenant strand: a handler that no queue takes still runs, and its exception reaches the session") {
  auto options = small(1);
  options.jobs_per_tenant_max = 0;
  runtime rt(options);
  add_neighbour(rt);
  const auto handler = []() -> boost::asio::awaitable<int> {
    co_await waggle::sleep_for(wait_time(1));
    throw std::runtime_error("bad");
  };
  // Caught on the worker: ThreadSanitizer does not see the reference count of an exception that changes threads.
  const auto session = [&]() -> boost::asio::awaitable<std::string> {
    try {
      auto handling = as_handler(rt, moderate_bytes, handler());
      co_await std::move(handling);
    } catch (const std::runtime_error& thrown) {
      co_return thrown.what();
    }
    co_return "nothing was thrown";
  };
  CHECK(on_worker(rt, 0, session()) == "bad");
}

TEST_CASE("tenant strand: a handler that still waits is destroyed with the other coroutines") {
  const auto token = std::make_shared<int>();
  runtime rt(small(1));
  const auto handler = [&token]() -> boost::asio::awaitable<int> {
    const std::shared_ptr<const int> held = token;
    co_await waggle::sleep_for(std::chrono::hours(1));
    co_return *held;
  };
  boost::asio::co_spawn(rt.context(0), as_handler(rt, large_input_bytes + 1, handler()), boost::asio::detached);
  CHECK(eventually([&token] { return token.use_count() == 2; }));
  rt.stop();
  rt.drop_coroutines();
  CHECK(token.use_count() == 1);
}

TEST_CASE("long jobs: a spare thread serves other tenants, but not the one that holds the pool") {
  auto options = small(1);
  options.spare_slots = 1;
  std::atomic<int> started{0};
  runtime rt(options);
  std::promise<void> release;
  const auto hold = [&started, released = release.get_future().share()] {
    ++started;
    released.wait();
  };
  for (int i = 0; i < 3; ++i) REQUIRE(rt.submit(work_class::query, tenant(1), hold).has_value());
  CHECK(eventually([&started] { return started > 0; }));
  for (int i = 0; i < 5; ++i) CHECK(on_worker(rt, 0, run_in(rt, work_class::query, tenant(2), [] {})).has_value());
  CHECK(started.load() == 1);
  release.set_value();
  CHECK(eventually([&started] { return started == 3; }));
}
