#pragma once
// Threads with one share of the cores, for several scheduling classes (ADR 0120). It grows when all are busy, so the
// classes bound its size. Any thread.
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace waggle {

/// What a thread gets of a core that others want too.
enum class thread_rank : std::uint8_t {
  normal,
  foreground,  ///< as much, and at once when it wakes
  bulk,        ///< a third
  background,  ///< a tenth
  timer,       ///< runs for microseconds, ahead of all others
};
/// A thread inherits its starter's rank, and cannot raise it.
void rank_this_thread(thread_rank rank);

class thread_pool {
 public:
  /// `name` is that of its threads, with a number behind it. The calling thread must not rank lower.
  thread_pool(std::string name, thread_rank rank, std::size_t threads_max = SIZE_MAX);
  ~thread_pool() { stop(); }
  thread_pool(const thread_pool&) = delete;
  thread_pool& operator=(const thread_pool&) = delete;

  /// `work` must not throw. After `stop` it is dropped.
  void run(std::function<void()> work);
  /// Drops what waits, and finishes what runs. Not from a thread of the pool.
  void stop();

 private:
  void add_thread();
  void serve();

  const std::string name_;
  const thread_rank rank_;
  const std::size_t threads_max_;
  std::mutex lock_;
  std::condition_variable ready_;
  std::deque<std::function<void()>> queue_;
  std::size_t idle_ = 0;
  bool stopped_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace waggle
