#pragma once
// Runs a coroutine as jobs of its tenant (ADR 0068). Each turn, from one suspension to the next, waits in the tenant's
// queue on the workers or in the bulk class. Turns never overlap, also those of coroutines spawned on the same
// executor, but each may run on another thread. Timers stay on the caller's io_context.
#include <boost/asio/awaitable.hpp>

#include "base/ids.hpp"

namespace waggle {

class runtime;

struct strand_options {
  tenant_id tenant;
  bool in_bulk = false;  ///< else on the workers
};

/// Call it on a worker's context. The caller continues there, and gets what `work` throws.
boost::asio::awaitable<void> run_on_strand(runtime& rt, strand_options options, boost::asio::awaitable<void> work);

/// Of the turn that the calling thread is running, or null.
const strand_options* running_strand();

}  // namespace waggle
