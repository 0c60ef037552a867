#pragma once
// The published state of a loaded shard. Written by its actor; read by any thread.
#include <atomic>
#include <cstdint>
#include <limits>
#include <memory>
#include <utility>

#include "actors/data/shard_memory.hpp"
#include "actors/runtime/async_event.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle {

/// Where a shard actor publishes and everyone else reads.
class view_cell {
 public:
  std::shared_ptr<const shard_view> view() const { return view_.load(); }
  void publish(std::shared_ptr<const shard_view> view) { view_.store(std::move(view)); }
  /// A file of the view is marked as damaged: whoever reads asks the shard for a newer view first.
  bool shows_damaged_file() const;
  bool shows_graph() const;
  void set_build_runs(bool runs) {
    build_runs = runs;
    changed.notify();
  }
  std::atomic<bool> indexing{false};    ///< a segment is being built
  std::atomic<bool> build_runs{false};  ///< and has a thread, for which it may have to wait behind other shards
  std::atomic<bool> degraded{false};    ///< part of the data can't be served
  /// A shard without a graph is building, or has yet to announce the file. No follower can be warm until then.
  std::atomic<bool> first_build{false};
  /// Unix ms; 0 = not since the rows were loaded. A build is everything from the first segment due to none due.
  std::atomic<std::int64_t> build_began_ms{0}, build_ended_ms{0}, changed_ms{0};
  std::atomic<std::uint32_t> build_errors{0};  ///< failed tries of that build
  /// From then on the view shows a point that has ended: whoever reads asks the shard for a newer one first. Unix ms.
  std::atomic<std::int64_t> good_until_ms{std::numeric_limits<std::int64_t>::max()};
  mutable std::atomic<std::int64_t> searched_ms{0};  ///< when somebody took the view for that, roughly. Unix ms
  mutable shard_memory memory;
  mutable async_event changed;  ///< of the view, `build_runs` or `build_errors`

 private:
  std::atomic<std::shared_ptr<const shard_view>> view_;
};

}  // namespace waggle
