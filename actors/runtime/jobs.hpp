#pragma once
// Functions that a coroutine awaits: `run_job` as CPU work of a tenant, queued behind what that tenant already asked for;
// `run_in` in a scheduling class. Call from a coroutine on a worker's context; it goes on there.
#include <boost/asio/awaitable.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "actors/runtime/completion.hpp"
#include "actors/runtime/runtime.hpp"
#include "actors/runtime/tenant_strand.hpp"
#include "base/work_refused.hpp"

namespace waggle {

namespace job_detail {

template <class R>
struct as_result {
  using type = result<R>;
  using value = R;
};
template <class T>
struct as_result<result<T>> {
  using type = result<T>;
  using value = T;
};
template <class F>
using outcome = as_result<std::invoke_result_t<F&>>;

/// Calls a function and answers with what it returned or threw.
template <class F>
struct answering {
  using value = typename outcome<F>::value;
  F fn;
  owed_answer<value> owed;

  void operator()() { owed.give(call()); }

 private:
  result<value> call() {
    try {
      if constexpr (std::is_void_v<std::invoke_result_t<F&>>) {
        fn();
        return {};
      } else {
        return fn();
      }
    } catch (const work_refused& refused) {
      return refused.why;
    } catch (const std::exception& e) {
      return failure::internal(e.what());
    } catch (...) {
      return failure::internal("a job threw what is no exception");
    }
  }
};

template <class F>
answering(F, owed_answer<typename outcome<F>::value>) -> answering<F>;

}  // namespace job_detail

/// Runs `fn()`, which returns `result<T>` or a plain T, in `tenant`'s queue. ec::queue_full, ec::shutting_down,
/// ec::internal_error when it threw.
template <class F>
boost::asio::awaitable<typename job_detail::outcome<F>::type> run_job(runtime& rt, tenant_id tenant, F fn) {
  using value = typename job_detail::outcome<F>::value;
  auto set = std::make_shared<answers<value>>(1);
  {
    std::optional<scheduler::batch> then_run;
    if (!rt.internal_scheduler().puts_off_job()) then_run.emplace(rt.internal_scheduler());
    auto queued =
        rt.submit(tenant, job_detail::answering{std::move(fn), owed_answer<value>(set, 0, ec::shutting_down)});
    if (!queued) co_return queued.error();
  }
  if (!set->ready()) co_await completion::wait(set, completion::no_deadline);
  co_return set->take_one(ec::shutting_down);
}

/// The same in a scheduling class. `owner` is nil for the node's own work.
template <class F>
boost::asio::awaitable<typename job_detail::outcome<F>::type> run_in(runtime& rt, work_class in, tenant_id owner, F fn) {
  using value = typename job_detail::outcome<F>::value;
  auto set = std::make_shared<answers<value>>(1);
  auto queued = rt.submit(in, owner, job_detail::answering{std::move(fn), owed_answer<value>(set, 0, ec::shutting_down)});
  if (!queued) co_return queued.error();
  co_await completion::wait(set, completion::no_deadline);
  co_return set->take_one(ec::shutting_down);
}

/// A short call that may block. That of a heavy handler stays in its class.
template <class F>
auto run_blocking(runtime& rt, const tenant_id& owner, F fn) {
  const auto* turn = running_strand();
  return run_in(rt, turn != nullptr && turn->in_bulk ? work_class::bulk : work_class::read, owner, std::move(fn));
}
/// For the tenant whose handler is running, if it is queued; else for the node.
template <class F>
auto run_blocking(runtime& rt, F fn) {
  const auto* turn = running_strand();
  return run_blocking(rt, turn != nullptr ? turn->tenant : tenant_id{}, std::move(fn));
}

/// Decodes a large input. Unlike other bulk work, it is part of `cpu_us`.
template <class F>
auto run_decoding(runtime& rt, const tenant_id& tenant, F fn) {
  return run_in(rt, work_class::bulk, tenant, [&rt, tenant, fn = std::move(fn)]() mutable {
    const auto began_ns = thread_cpu_ns();
    auto decoded = fn();
    rt.internal_scheduler().meter(tenant, thread_cpu_ns() - began_ns);
    return decoded;
  });
}

}  // namespace waggle
