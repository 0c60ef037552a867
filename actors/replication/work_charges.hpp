#pragma once
// Shares the CPU time of the log, of apply and of the store among the tenants that have caused it (ADR 0120). Any
// thread.
#include <cstdint>
#include <utility>
#include <vector>

#include "base/ids.hpp"

namespace waggle {

class runtime;

using work_shares = std::vector<std::pair<tenant_id, std::uint64_t>>;

void charge_owners(runtime& rt, const work_shares& owners, std::int64_t ns);
/// Notes who has written how much, and charges the flushes and compactions that have ended to the recent writers.
void charge_store_upkeep(runtime& rt, const work_shares& written);

}  // namespace waggle
