#pragma once
// When a collection is distributed or resharded, and into how many shards (ADR 0073). A value.
#include <algorithm>

#include "storage/apply/tenant_record.hpp"

namespace waggle {

struct split_policy {
  static constexpr std::uint32_t shards_max = 64;  ///< as for `sharding.shard_count`
  holding per_shard;

  /// By the mean: more shards do not separate points that hash alike.
  bool exceeded(const holding& total, std::uint32_t shards) const {
    return total.points / shards > per_shard.points || total.bytes / shards > per_shard.bytes;
  }
  /// For a distributed collection: `shards` if it fits, or else equally many in each of `groups`.
  std::uint32_t shards_for(const holding& total, std::uint32_t shards, std::uint32_t groups) const {
    if (!exceeded(total, shards)) return shards;
    auto count = groups;
    while (count < shards_max && exceeded(total, count)) count *= 2;
    return std::max(shards, std::min(count, shards_max));
  }
};

}  // namespace waggle
