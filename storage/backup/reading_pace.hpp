#pragma once
// How fast a node's backups read the store, all together (`backup.max_mb_per_second`), and how they make room for requests. Any thread; waiting
// blocks it.
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>

namespace waggle {

class reading_pace {
 public:
  /// 0: as fast as it goes. `busy`: requests are being worked on, and leave no core; cheap.
  explicit reading_pace(std::uint64_t bytes_per_second, std::function<bool()> busy = [] { return false; })
      : bytes_per_second_(bytes_per_second), busy_(std::move(busy)) {}
  /// Returns when so many more bytes were due, or `stop` says that nobody wants them.
  void take(std::uint64_t bytes, const std::atomic<bool>& stop);
  /// To be called after each tenth of a millisecond of work, or so: lets requests go first, but keeps a quarter of the time. A low priority alone does
  /// not do that: the kernel looks at who has the core every few milliseconds, which is as long as a search.
  void give_way(const std::atomic<bool>& stop) const;

 private:
  const std::uint64_t bytes_per_second_;
  const std::function<bool()> busy_;
  std::mutex lock_;
  std::chrono::steady_clock::time_point due_;  ///< of all that was taken
};

}  // namespace waggle
