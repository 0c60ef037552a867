#pragma once
// A worker serves its ready connections first come, first served, so a tenant with many of them would delay the others
// even with light requests (ADR 0068). Each tenant gets a short time in each round of the worker over its connections.
#include <boost/asio/awaitable.hpp>

#include "base/ids.hpp"

namespace waggle {

/// Whether a session of the tenant may go on now. Always true outside of a worker's own event loop.
bool fits_round(const tenant_id& tenant);

/// Whether sessions of the tenant wait for this worker's next round, or have waited for this one.
bool crowds_round(const tenant_id& tenant);

/// Call it when `fits_round` has said no. The tenant's sessions go on in the order in which they came.
boost::asio::awaitable<void> next_round(const tenant_id& tenant);

}  // namespace waggle
