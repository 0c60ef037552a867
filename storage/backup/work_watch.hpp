#pragma once
// What long work on points looks at while it goes on, and what it tells of itself. Any thread; what it points to outlives it.
#include "storage/backup/reading_pace.hpp"

namespace waggle {

class work_watch {
 public:
  /// `points`: counts those that were looked at, each as often as it was; none: nobody wants to know. `pace`: none: as fast as it goes.
  work_watch(const std::atomic<bool>& stop, std::atomic<std::uint64_t>* points = nullptr, reading_pace* pace = nullptr)
      : stop_(stop), points_(points), pace_(pace) {}
  /// Nobody wants the rest.
  bool stopped() const { return stop_; }
  /// Often, however little was done: requests go first.
  void give_way() const {
    if (pace_) pace_->give_way(stop_);
  }
  /// `bytes`: logical ones, that were read for it. Waits when that was too fast.
  void did(std::uint64_t points, std::uint64_t bytes = 0) const {
    if (points_) *points_ += points;
    if (pace_ && bytes > 0) pace_->take(bytes, stop_);
  }

 private:
  const std::atomic<bool>& stop_;
  std::atomic<std::uint64_t>* const points_;
  reading_pace* const pace_;
};

}  // namespace waggle
