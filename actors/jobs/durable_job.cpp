#include "actors/jobs/durable_job.hpp"

namespace waggle {

bool durable_job::commit() {
  const std::lock_guard guard(lock_);
  return committed_ = committed_ || !stop_;
}

bool durable_job::commit_anyway() {
  const std::lock_guard guard(lock_);
  interrupted_ = false;
  stop_ = cancelled_ || aborted_;
  return committed_ = committed_ || !stop_;
}

void durable_job::cancel() {
  const std::lock_guard guard(lock_);
  if (!committed_) stop_ = cancelled_ = true;
  changed_.notify();
}

void durable_job::suspend() {
  const std::lock_guard guard(lock_);
  if (!committed_ && !stop_) stop_ = suspended_ = true;
  changed_.notify();
}

void durable_job::abort() {
  const std::lock_guard guard(lock_);
  stop_ = aborted_ = true;
  suspended_ = false;
  changed_.notify();
}

void durable_job::interrupt() {
  const std::lock_guard guard(lock_);
  if (!committed_ && !stop_) stop_ = interrupted_ = true;
  changed_.notify();
}

void durable_job::advance(phase to) {
  const std::lock_guard guard(lock_);
  phase_ = std::max(phase_.load(), to);
  changed_.notify();
}

boost::asio::awaitable<bool> durable_job::sleep(wait_time duration) {
  auto waiting = tasks_->wait(changed_, [this] { return stopped(); }, duration);
  const bool runner_alive = co_await std::move(waiting);
  // A committed job outlasts its runner, whose group no longer sleeps.
  if (!runner_alive && !stopped()) co_await sleep_for(duration);
  co_return !stopped();
}

std::optional<result<void>> durable_job::outcome() const {
  if (phase_ != phase::ended) return std::nullopt;
  return std::make_optional(outcome_);
}

boost::asio::awaitable<std::optional<result<void>>> durable_job::wait(wait_time timeout) {
  auto waiting = changed_.wait([this] { return phase_ == phase::ended; }, timeout);
  co_await std::move(waiting);
  co_return outcome();
}

boost::asio::awaitable<bool> durable_job::attempt(task_group tasks) {
  constexpr int exceptions_max = 8;
  if (exceptions_ == exceptions_max) {
    outcome_ = failure::internal("every attempt of a job threw an exception");
    co_return true;
  }
  {
    const std::lock_guard guard(lock_);
    if (tasks.cancelled()) co_return false;
    interrupted_ = committed_ = false;
    stop_ = cancelled_ || aborted_;
  }
  tasks_ = tasks;
  done = 0;
  ++exceptions_;  // taken back if the body returns
  outcome_ = co_await body_(*this);
  --exceptions_;
  co_return outcome_.has_value() || !interrupted_;
}

}  // namespace waggle
