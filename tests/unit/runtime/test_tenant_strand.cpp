#include "actors/runtime/async_event.hpp"
#include "actors/runtime/handler_ticket.hpp"
#include "actors/runtime/lanes.hpp"
#include "fixture.hpp"

using namespace waggle;
using namespace runtime_test;

namespace {

constexpr std::int64_t start_us = 1'000'000'000;

template <class T>
boost::asio::awaitable<T> as_handler(runtime& rt, std::size_t input_bytes, boost::asio::awaitable<T> handler) {
  const auto* home = worker::current();
  const handler_ticket ticket(rt, tenant(1), "search", input_bytes);
  auto running = ticket.run(std::move(handler));
  T value = co_await std::move(running);
  CHECK((worker::current() == home && strand_tenant() == nullptr));
  co_return value;
}

void add_neighbour(runtime& rt) { rt.handlers().record_request(tenant(2), 0, 1, waggle::system_clock().steady_us()); }

void mark_busy(runtime& rt) {
  add_neighbour(rt);
  const auto slot = handler_history::slot_of(tenant(1), "search");
  rt.handlers().record_request(tenant(1), slot, 1'000'000, waggle::system_clock().steady_us());
}

boost::asio::awaitable<handler_place> place_of_turn(int burn_ms) {
  burn(std::chrono::milliseconds(burn_ms));
  if (strand_tenant() == nullptr) co_return handler_place::session;
  co_return worker::current() != nullptr ? handler_place::run_queue : handler_place::pool;
}

}  // namespace

TEST_CASE("handler history: only a tenant that is busy beside others is queued, and only for a while") {
  handler_history history;
  for (int i = 0; i < 100; ++i) history.record_request(tenant(1), 1, 100, start_us);
  CHECK((history.place(1, start_us) == handler_place::session));
  auto now_us = start_us;
  for (int i = 0; i < 1000; ++i, now_us += 100) {
    history.record_request(tenant(1), 1, 100, now_us);
    if (i % 100 == 0) history.record_request(tenant(2), 2, 500, now_us);
  }
  CHECK((history.place(1, now_us) == handler_place::run_queue));
  CHECK((history.place(2, now_us) == handler_place::session));
  history.record_turn(1, 100, now_us);
  CHECK((history.place(1, now_us) == handler_place::run_queue));
  history.record_turn(1, 5'000'000, now_us);
  CHECK((history.place(1, now_us) == handler_place::pool));
  CHECK((history.place(1, now_us + 61'000'000) == handler_place::session));
}

TEST_CASE("handler history: bulk requests do not move small ones of the same function") {
  handler_history history;
  const auto slot = [](std::size_t bytes) { return handler_history::slot_of(tenant(1), "execute_cypher", bytes); };
  history.record_turn(slot(500'000), 20'000, 1);
  CHECK((history.place(slot(400'000), 2) == handler_place::pool));
  CHECK((history.place(slot(100), 2) == handler_place::session));
}

TEST_CASE("handler history: a lone tenant whose requests only wait leaves the queue") {
  handler_history history;
  history.record_request(tenant(1), 1, 20'000, start_us);
  history.record_turn(1, 50, start_us);
  CHECK((history.place(1, start_us) == handler_place::session));
}

TEST_CASE("handler history: a stall is soon forgotten if the tenant has no neighbour") {
  handler_history history;
  for (int i = 0; i < 64; ++i) history.record_request(tenant(1), 1, 20'000, start_us);
  CHECK((history.place(1, start_us) == handler_place::run_queue));
  CHECK((history.place(1, start_us + 100'000) == handler_place::session));
}

TEST_CASE("handler history: a flood of trivial requests is queued, with or without a tenant") {
  for (const auto& sender : {tenant(1), waggle::tenant_id{}}) {
    handler_history history;
    history.record_request(tenant(2), 2, 100, start_us);
    auto now_us = start_us;
    for (int i = 0; i < 1000; ++i, now_us += 40) history.record_request(sender, 1, 1, now_us);
    CHECK((history.place(1, now_us) == handler_place::run_queue));
    CHECK(history.is_shared(now_us) == !sender.is_nil());
  }
}

TEST_CASE("handler history: a slow probe does not queue the next one") {
  handler_history history;
  history.record_request(tenant(2), 2, 100, start_us);
  history.record_request({}, 1, 5'000'000, start_us);
  CHECK((history.place(1, start_us) == handler_place::session));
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

TEST_CASE("tenant strand: a costly handler moves to the run queue, then to the pool, and is not metered") {
  runtime rt(small(1));
  add_neighbour(rt);
  for (const auto expected : {handler_place::session, handler_place::run_queue, handler_place::pool}) {
    const auto place = on_worker(rt, 0, as_handler(rt, 0, place_of_turn(30)));
    CHECK((place == expected));
  }
  CHECK(rt.spent(tenant(1)).cpu_us == 0);
}

TEST_CASE("tenant strand: its coroutines never overlap, and can await actors, jobs and pools") {
  runtime rt(small(2));
  mark_busy(rt);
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
  CHECK(on_worker(rt, 0, as_handler(rt, 0, handler())) == 200);
  CHECK(on_worker(rt, 1, as_handler(rt, large_input_bytes + 1, handler())) == 200);
}

TEST_CASE("tenant strand: a handler's blocking work does not take the blocking pool") {
  runtime rt(small(1));
  mark_busy(rt);
  const auto count = [&rt] { return rt.stats().blocking_running; };
  CHECK(*on_worker(rt, 0, as_handler(rt, 0, run_blocking(rt, count))) == 0);
  CHECK(*on_worker(rt, 0, run_blocking(rt, count)) == 1);
}

TEST_CASE("tenant strand: a full tenant queue refuses neither actors' blocking work nor long work") {
  auto options = small(1);
  options.jobs_per_tenant_max = 0;
  runtime rt(options);
  mark_busy(rt);
  const auto nothing = [] {};
  const auto handler = [&]() -> boost::asio::awaitable<bool> {
    co_return rt.submit_blocking(nothing).has_value() && rt.submit_to(pool_kind::long_work, nothing).has_value();
  };
  CHECK(on_worker(rt, 0, as_handler(rt, 0, handler())));
}

TEST_CASE("tenant strand: a coroutine that the handler has spawned outlives the request") {
  async_event changed;
  std::atomic<bool> released{false}, ended{false};
  const auto background = [&]() -> boost::asio::awaitable<void> {
    auto waiting = changed.wait([&released] { return released.load(); }, no_timeout);
    co_await std::move(waiting);
    ended = strand_tenant() != nullptr && *strand_tenant() == tenant(1);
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
  mark_busy(rt);
  const auto handler = []() -> boost::asio::awaitable<int> {
    co_await waggle::sleep_for(wait_time(1));
    throw std::runtime_error("bad");
  };
  // Caught on the worker: ThreadSanitizer does not see the reference count of an exception that changes threads.
  const auto session = [&]() -> boost::asio::awaitable<std::string> {
    try {
      auto handling = as_handler(rt, 0, handler());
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
  options.spare_threads = 1;
  std::atomic<int> started{0};
  runtime rt(options);
  std::promise<void> release;
  const auto hold = [&started, released = release.get_future().share()] {
    ++started;
    released.wait();
  };
  for (int i = 0; i < 3; ++i) REQUIRE(rt.submit_long(tenant(1), hold).has_value());
  CHECK(eventually([&started] { return started > 0; }));
  for (int i = 0; i < 5; ++i) CHECK(on_worker(rt, 0, run_long_job(rt, tenant(2), [] {})).has_value());
  CHECK(started.load() == 1);
  release.set_value();
  CHECK(eventually([&started] { return started == 3; }));
}
