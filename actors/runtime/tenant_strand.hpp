#pragma once
// Runs a coroutine as jobs of its tenant (ADR 0068). Each turn, from one suspension to the next, waits in the tenant's
// queue on the workers or on the handler pool. Turns never overlap, also those of coroutines spawned on the same
// executor, but each may run on another thread. Timers stay on the caller's io_context.
#include <boost/asio/awaitable.hpp>
#include <cstddef>

#include "base/ids.hpp"

namespace waggle {

class runtime;

struct strand_options {
  tenant_id tenant;
  std::size_t slot = 0;      ///< in the runtime's handler_history
  bool large_input = false;  ///< every turn runs on the pool
};

/// Call it on a worker's context. The caller continues there, and gets what `work` throws.
boost::asio::awaitable<void> run_on_strand(runtime& rt, strand_options options, boost::asio::awaitable<void> work);

/// The tenant whose turn the calling thread is running, or null.
const tenant_id* strand_tenant();
/// The turn that the calling thread is running starts blocking work.
void strand_uses_disk();

}  // namespace waggle
