#pragma once
// At which pace a shard builds now, and when it has to look again (ADR 0101). Owned by the shard actor, on its thread.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "actors/protocol/services.hpp"
#include "storage/shard/shard_core.hpp"

namespace waggle {

class view_cell;

class build_schedule {
 public:
  explicit build_schedule(const node_services& node) : node_(node) {}

  /// A load counts as a write of none.
  void note_write(std::size_t changes);
  /// Nothing is deferred until the shard has run out of jobs.
  void force() { forced_ = true; }
  /// The core's next job at the present pace, or as if the shard were idle.
  std::optional<build_job> next_job(shard_core& core, const view_cell& cell, bool new_files, bool hibernates);
  /// After `next_job` has found none: saves an index file, or packs rows whose writes have paused.
  std::optional<build_job> next_upkeep(shard_core& core, bool hibernates);
  /// There was no job, but one is due as soon as the bulk writes pause.
  bool defers() const { return defers_; }
  /// When to call `next_job` again. None if time alone brings no job, or if an earlier timer is running.
  std::optional<std::chrono::microseconds> take_timer();

 private:
  write_pace pace(const view_cell& cell) const;

  const node_services& node_;
  pace_meter meter_;
  std::int64_t quiet_from_us_ = 0, warm_from_us_ = 0;
  bool forced_ = false;
  bool defers_ = false;
  std::optional<std::int64_t> due_us_;
  std::vector<std::int64_t> timers_us_;  ///< running, the earliest last
};

}  // namespace waggle
