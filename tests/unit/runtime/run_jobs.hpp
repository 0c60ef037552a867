#pragma once
// Queues several jobs in one batch, to test how the scheduler shares them out.
#include <memory>
#include <vector>

#include "actors/runtime/jobs.hpp"

namespace waggle {

/// Several at once, one result each in the same order; idle workers help. A full queue fails those that didn't fit.
template <class F>
boost::asio::awaitable<std::vector<typename job_detail::outcome<F>::type>> run_jobs(runtime& rt, tenant_id tenant,
                                                                                    std::vector<F> fns) {
  using value = typename job_detail::outcome<F>::value;
  if (fns.empty()) co_return std::vector<result<value>>{};
  auto set = std::make_shared<answers<value>>(fns.size());
  {
    scheduler::batch then_run(rt.internal_scheduler());
    for (std::size_t i = 0; i < fns.size(); ++i) {
      auto fn = job_detail::answering{std::move(fns[i]), owed_answer<value>(set, i, ec::shutting_down)};
      std::unique_ptr<job> what = std::make_unique<job_of<decltype(fn)>>(std::move(fn));
      auto queued = rt.internal_scheduler().submit(tenant, what);
      if (!queued) set->put(i, queued.error());
    }
  }
  if (!set->ready()) co_await completion::wait(set, completion::no_deadline);
  co_return set->take(failure(ec::shutting_down));
}

}  // namespace waggle
