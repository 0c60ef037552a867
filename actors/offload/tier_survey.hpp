#pragma once
// Which of a tenant's collections are in the bucket, and why the others cannot be. Any worker's coroutine.
#include <cstdint>
#include <string>
#include <vector>

#include "actors/offload/offload_context.hpp"
#include "actors/runtime/jobs.hpp"

namespace waggle {

struct collection_tier {
  bool can_be_offloaded() const { return !record.offloaded() && stays_because.empty(); }

  collection_record record;
  shard_counters counters;
  std::uint64_t object_bytes = 0;
  std::int64_t next_expiry_ms = 0;  ///< 0: no point expires
  bool awaits_build = false;
  std::string stays_because;  ///< of an offloaded one: what has stayed on disk
};

/// A collection stays if a point of it expires within `expiry_margin_ms`, because that would onload it again.
offload_reply<std::vector<collection_tier>> survey_tiers(offload_context& with, tenant_id owner, work_class in,
                                                         std::int64_t expiry_margin_ms);

}  // namespace waggle
