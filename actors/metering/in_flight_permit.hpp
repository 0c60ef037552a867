#pragma once
// A place among a tenant's concurrent requests or streams, given out by `quota_ledgers`. Any thread.
#include <atomic>
#include <cstdint>
#include <memory>

namespace waggle {

/// Counts as in flight until it is destroyed, whatever becomes of the ledger.
struct in_flight_permit {
  struct release {
    void operator()(std::atomic<std::uint32_t>* count) const { --*count; }
  };
  std::unique_ptr<std::atomic<std::uint32_t>, release> held;
  std::size_t depth = 0;  ///< in flight when it was taken, itself included
};

}  // namespace waggle
