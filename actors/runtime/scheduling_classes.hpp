#pragma once
// The node's scheduling classes, and the three thread pools that they share (ADR 0120). Owned by `runtime`; any thread.
#include <array>
#include <memory>

#include "actors/runtime/fair_queue.hpp"
#include "actors/runtime/types.hpp"
#include "actors/runtime/work_class.hpp"

namespace waggle {

class scheduler;

class scheduling_classes {
 public:
  /// `workers` keeps the tenants' accounts of CPU time.
  scheduling_classes(const runtime_options& options, scheduler& workers);
  ~scheduling_classes() { stop(); }
  scheduling_classes(const scheduling_classes&) = delete;
  scheduling_classes& operator=(const scheduling_classes&) = delete;

  fair_queue& operator[](work_class of) const { return *queues_[static_cast<std::size_t>(of)]; }
  /// False while something of it is queued or running.
  bool forget(const tenant_id& tenant) const;
  void fill(runtime_stats& out) const;
  /// Drops what waits, and finishes what runs.
  void stop();

 private:
  thread_pool foreground_{"foreground", thread_rank::foreground};
  thread_pool bulk_{"bulk", thread_rank::bulk};
  thread_pool background_{"background", thread_rank::background};
  std::array<std::unique_ptr<fair_queue>, work_class_count> queues_;
};

}  // namespace waggle
