#pragma once
// The operation that meters reads. A pure value; any thread.
#include <cstdint>
#include <vector>

#include "base/ids.hpp"
#include "storage/model_usage.hpp"

namespace waggle {

/// What was read: counted where it happens, written down for many tenants at once. The entry has no owner.
struct count_reads_op {
  struct line {
    tenant_id tenant;
    std::uint64_t searches = 0;
    std::uint64_t requests = 0;
    std::uint64_t cpu_us = 0;
    std::uint64_t bytes_in = 0;   ///< of bodies
    std::uint64_t bytes_out = 0;  ///< likewise
    model_usage models = {};
    std::uint64_t total_cpu_us = 0;
  };
  std::vector<line> lines;
};

}  // namespace waggle
