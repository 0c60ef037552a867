#include "actors/jobs/job_runner.hpp"
#include "actors/runtime/fault_injection.hpp"
#include "tests/unit/runtime/fixture.hpp"

using namespace waggle;
using namespace runtime_test;

namespace {

using attempt = boost::asio::awaitable<result<void>>;

struct runner_fixture {
  runner_fixture() { fault_injection::enable(); }
  ~runner_fixture() {
    jobs.stop();
    CHECK(rt.stop().actors_left == 0);
    CHECK_FALSE(overlapped);
  }

  /// Runs until `finish` is set, and is slow to stop.
  attempt work(durable_job& job) {
    if (++running > 1) overlapped = true;
    const std::shared_ptr<void> counted(nullptr, [this](void*) { --running; });
    ++attempts;
    while (!finish && !job.stopped()) co_await job.sleep(std::chrono::milliseconds(1));
    co_await sleep_for(std::chrono::milliseconds(30));
    if (!job.commit()) co_return failure(ec::shutting_down);
    co_return result<void>();
  }
  job_claim claim(wait_time limit = {}) { return on_worker(rt, 0, jobs.claim(slot, limit)); }
  bool succeeds(const job_handle& job) { return on_worker(rt, 0, job->wait(patience)).value().has_value(); }
  void reach(int attempt_number) {
    REQUIRE(eventually([&] { return attempts == attempt_number; }));
  }
  static void inject(const std::string& fault) {
    REQUIRE(eventually([&] { return fault_injection::inject(fault) > 0; }));
  }

  std::atomic<int> attempts{0}, running{0};
  std::atomic<bool> finish{false}, overlapped{false};
  const job_slot slot{job_class::backup, tenant(1)};
  const job_body body = [this](durable_job& job) { return work(job); };
  runtime rt{small(2)};
  job_supervisor jobs{rt};
};

}  // namespace

TEST_CASE_FIXTURE(runner_fixture, "job_runner: a slot has one holder, also across a restart") {
  auto held = claim();
  REQUIRE(held);
  inject("kill job_runner");
  CHECK_FALSE(claim());
  CHECK(on_worker(rt, 0, jobs.claim({job_class::copy, tenant(1)}, {})));
  CHECK(on_worker(rt, 0, jobs.claim({job_class::backup, tenant(2)}, {})));
  held.reset();
  CHECK(claim());
  CHECK(eventually([&] { return rt.stats().actors == 0; }));
}

TEST_CASE_FIXTURE(runner_fixture, "job_runner: a job finishes after kills and exceptions, one attempt at a time") {
  const auto job = jobs.run(claim(), body);
  for (int n = 1; n <= 4; ++n) {
    reach(n);
    inject(n % 2 == 0 ? "throw job_runner" : "kill job_runner");
    CHECK(jobs.join_or_run(slot, body).get() == job.get());
  }
  reach(5);
  finish = true;
  CHECK(succeeds(job));
  CHECK(attempts == 5);
  CHECK_FALSE(jobs.find(slot));
}

TEST_CASE_FIXTURE(runner_fixture, "job_runner: a cancellation during a restart is kept") {
  const auto job = jobs.join_or_run(slot, body);
  reach(1);
  inject("kill job_runner");
  job->cancel();
  CHECK_FALSE(succeeds(job));
}

TEST_CASE_FIXTURE(runner_fixture, "job_runner: a committed job is neither cancelled nor repeated") {
  const auto job = jobs.join_or_run(slot, [this](durable_job& self) {
    self.commit();
    return work(self);
  });
  reach(1);
  job->cancel();
  inject("kill job_runner");
  finish = true;
  CHECK(succeeds(job));
  CHECK(attempts == 1);
}

TEST_CASE_FIXTURE(runner_fixture, "job_runner: preemption ends the job and refuses claims") {
  const auto job = jobs.join_or_run(slot, body);
  reach(1);
  const auto held = on_worker(rt, 0, jobs.preempt(slot, patience));
  REQUIRE(held);
  CHECK(running == 0);
  CHECK_FALSE(succeeds(job));
  CHECK_FALSE(claim(no_timeout));
}

TEST_CASE_FIXTURE(runner_fixture, "job_runner: a job that waits to preempt does not block its runner's restart") {
  auto held = claim();
  const auto job = jobs.join_or_run({job_class::erasure, slot.owner}, [this](durable_job&) -> attempt {
    ++attempts;
    if (const auto mine = co_await jobs.preempt(slot, no_timeout); !mine) co_return failure(ec::conflict);
    co_return result<void>();
  });
  reach(1);
  inject("kill job_runner");
  reach(2);
  held.reset();
  CHECK(succeeds(job));
}
