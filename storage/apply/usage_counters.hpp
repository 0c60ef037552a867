#pragma once
// What is metered of a tenant. Pure values; any thread.
#include <array>
#include <cstdint>
#include <string_view>

#include "storage/model_usage.hpp"

namespace waggle {

/// What a tenant is billed for (contract tenancy.md §9), counted since its first write and never reset.
struct usage_counters {
  std::uint64_t vectors_inserted = 0;
  std::uint64_t vectors_deleted = 0;
  std::uint64_t storage_added = 0;  ///< logical bytes, as the next one
  std::uint64_t storage_freed = 0;
  std::uint64_t search_count = 0;
  std::uint64_t collections_created = 0;
  std::uint64_t collections_deleted = 0;
  std::uint64_t api_requests = 0;
  std::uint64_t cpu_us = 0;
  std::uint64_t bytes_in = 0;   ///< of requests' bodies
  std::uint64_t bytes_out = 0;  ///< of answers'
  model_usage models = {};
  std::uint64_t total_cpu_us = 0;  ///< of all its work, on all nodes
  bool operator==(const usage_counters&) const = default;
};

/// Those that every tenant is told and HiveHub bills by, under the contract's names.
struct billed_counter {
  std::string_view name;
  std::uint64_t usage_counters::* value;
};
inline constexpr std::array<billed_counter, 8> billed_counters = {{
    {"vectors_inserted", &usage_counters::vectors_inserted},
    {"vectors_deleted", &usage_counters::vectors_deleted},
    {"storage_added", &usage_counters::storage_added},
    {"storage_freed", &usage_counters::storage_freed},
    {"search_count", &usage_counters::search_count},
    {"collections_created", &usage_counters::collections_created},
    {"collections_deleted", &usage_counters::collections_deleted},
    {"api_requests", &usage_counters::api_requests},
}};

}  // namespace waggle
