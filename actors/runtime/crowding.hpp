#pragma once
// A worker serves its ready connections first come, first served, so a tenant with many of them delays the others even
// with light requests (ADR 0068). Each worker watches its own rounds over the connections.
#include <cstdint>

#include "base/ids.hpp"

namespace waggle {

/// Counts a request that would run in its session. True for a second after the tenant has had many requests in one
/// long round of the calling worker.
bool crowds_worker(const tenant_id& tenant, std::int64_t now_us);

}  // namespace waggle
