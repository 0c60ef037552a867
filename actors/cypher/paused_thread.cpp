#include "actors/cypher/paused_thread.hpp"

#include "base/thread_cpu.hpp"
#include "base/work_limit.hpp"

namespace waggle::ops {

paused_thread::~paused_thread() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard guard(lock_);
    is_abandoned_ = true;
    changed_.notify_all();
  }
  thread_.join();
}

bool paused_thread::resume() {
  std::unique_lock guard(lock_);
  runs_ = true;
  if (thread_.joinable()) {
    changed_.notify_all();
  } else {
    // It gets the priority of this job's thread.
    thread_ = std::thread([this] {
      body_();
      const std::lock_guard ending(lock_);
      has_ended_ = true;
      hand_back();
    });
  }
  changed_.wait(guard, [this] { return !runs_; });
  helper_cpu_ns += cpu_ns_ - std::exchange(charged_ns_, cpu_ns_);
  return has_ended_;
}

void paused_thread::pause() {
  std::unique_lock guard(lock_);
  hand_back();
  changed_.wait(guard, [this] { return runs_ || is_abandoned_; });
  if (is_abandoned_) throw work_stopped{};
}

void paused_thread::hand_back() {
  cpu_ns_ = thread_cpu_ns() + helper_cpu_ns;
  runs_ = false;
  changed_.notify_all();
}

}  // namespace waggle::ops
