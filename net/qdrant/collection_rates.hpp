#pragma once
// The token buckets behind strict mode's rate limits: two for each collection, on this node. The route table owns them;
// any thread.
#include <cstdint>
#include <map>
#include <mutex>
#include <string_view>
#include <utility>

#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle::qdrant {

struct rate_limit {
  bool of_writes = false;
  std::uint64_t per_minute = 1;  ///< and the size of the bucket
};

class collection_rates {
 public:
  using collection = std::pair<tenant_id, collection_id>;

  /// RATE_LIMIT_EXCEEDED says how long to wait, and takes nothing. A changed limit starts with a full bucket.
  result<void> take(const collection& of, rate_limit limit, std::uint64_t cost, std::int64_t now_us);

 private:
  struct bucket {
    std::uint64_t capacity = 0;
    double tokens = 0;
    std::int64_t refilled_us = 0;
  };
  bucket& refilled(const collection& of, rate_limit limit, std::int64_t now_us);

  std::mutex mutex_;
  std::map<std::pair<collection, bool>, bucket> buckets_;
  std::int64_t swept_us_ = 0;
};

}  // namespace waggle::qdrant
