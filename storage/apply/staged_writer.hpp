#pragma once
// The proposer's side of a large write (ADR 0119):
//
//   lock ─▶ rehearse ─▶ stage, chunk by chunk ─▶ commit ─▶ step, chunk by chunk ─▶ answer
//
// It has no threads or timers of its own, so the simulator runs it too. All calls and callbacks are on one thread.
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

class clock;

using write_answer = std::function<void(result<write_outcome>)>;

/// The store and the clock outlive every callback. No function calls back before it has returned, except `propose`.
struct staging_host {
  using call = std::function<void()>;
  kv_store& kv;  ///< has the collection, and every entry that `propose` has answered
  const clock& time;
  std::function<void(std::string entry, bool grows, write_answer then)> propose;
  /// `work` where it may block, then `done`. False: neither is called.
  std::function<bool(call work, call done)> run;
  std::function<void(std::chrono::milliseconds pause, call done)> after;
  restored_size chunk_max = bounded_step_size;
};

/// Has the effect and the outcome of `entry`, whose operations `can_be_staged`. `attempt` is random. `done` is called
/// once; if it succeeds, after the last step.
void write_in_stages(staging_host host, log_entry entry, bool grows, std::uint64_t attempt, write_answer done);

/// Proposes the steps of the collection's task until it has ended. An uncommitted one ends only if its lock has
/// expired. The outcome is that of the last step.
void roll_forward(staging_host host, const tenant_id& owner, collection_id collection, write_answer done);

}  // namespace waggle
