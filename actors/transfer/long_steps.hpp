#pragma once
// Long work in steps, so that whatever else is long finds a thread between them.
#include <chrono>

#include "actors/jobs/durable_job.hpp"
#include "actors/runtime/jobs.hpp"

namespace waggle {

/// Runs one step, which returns a `result`, beside the workers; waits while too much is queued there. `step` outlives the call.
template <class Step>
boost::asio::awaitable<std::invoke_result_t<Step&>> run_patiently(runtime& rt, durable_job& job, Step& step) {
  while (true) {
    auto once = [&step] { return step(); };
    auto done = co_await run_in(rt, work_class::maintenance, job.slot.owner, std::move(once));
    if (done || done.error().code != ec::queue_full || job.stopped()) co_return done;
    co_await job.sleep(std::chrono::seconds(1));
  }
}

}  // namespace waggle
