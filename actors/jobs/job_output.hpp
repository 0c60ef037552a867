#pragma once
// Passes a typed result from a job's body to the requests that wait for it. Any thread.
#include "actors/jobs/durable_job.hpp"

namespace waggle {

/// Gives what the body returns.
template <class T>
result<void> set_output(durable_job& job, result<T> outcome) {
  if (!outcome) return outcome.error();
  job.output = std::move(*outcome);
  return {};
}

/// DEADLINE_EXCEEDED after `timeout`, with the message `late` if there is one; the job goes on.
template <class T>
boost::asio::awaitable<result<T>> output_of(job_handle job, wait_time timeout, const char* late = nullptr) {
  const auto outcome = co_await job->wait(timeout);
  if (!outcome && late != nullptr) co_return failure(ec::deadline_exceeded, late);
  if (!outcome) co_return failure(ec::deadline_exceeded);
  if (!*outcome) co_return outcome->error();
  co_return std::any_cast<T>(job->output);
}

}  // namespace waggle
