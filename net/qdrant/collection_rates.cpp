#include "net/qdrant/collection_rates.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>

namespace waggle::qdrant {
namespace {

constexpr std::int64_t refill_us = 60'000'000;

/// Clients look for Qdrant's key words in these messages.
result<void> check_tokens(double tokens, rate_limit limit, std::uint64_t cost) {
  const auto missing = static_cast<double>(cost) - tokens;
  if (missing <= 0) return {};
  const std::string exceeded = limit.of_writes ? "Write rate limit exceeded" : "Read rate limit exceeded";
  auto refused = failure::validation(
      limit.of_writes ? "strict_mode_config.write_rate_limit" : "strict_mode_config.read_rate_limit",
      "allows " + std::to_string(limit.per_minute) + " tokens a minute; the request costs " + std::to_string(cost));
  if (cost > limit.per_minute) {
    refused.reason = failure_reason::beyond_rate_limit;
    refused.message = exceeded + ", request larger than rate limiter capacity, please try to split your request";
    return refused;
  }
  refused.code = ec::rate_limit_exceeded;
  refused.retry_after_seconds = static_cast<int>(std::ceil(missing * 60 / static_cast<double>(limit.per_minute)));
  const auto tenths = static_cast<std::uint64_t>(tokens * 10);
  refused.message = exceeded + ": Operation requires " + std::to_string(cost) + " tokens but only " +
                    std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " were available. Retry after " +
                    std::to_string(refused.retry_after_seconds) + "s";
  return refused;
}

}  // namespace

collection_rates::bucket& collection_rates::refilled(const collection& of, rate_limit limit, std::int64_t now_us) {
  // A bucket that nobody has used for a minute is full, as a new one is.
  if (now_us - swept_us_ > refill_us) {
    std::erase_if(buckets_, [now_us](const auto& entry) { return now_us - entry.second.refilled_us > refill_us; });
    swept_us_ = now_us;
  }
  auto& found = buckets_[{of, limit.of_writes}];
  const auto capacity = static_cast<double>(limit.per_minute);
  if (found.capacity != limit.per_minute) found = {limit.per_minute, capacity, now_us};
  if (now_us <= found.refilled_us) return found;
  const auto minutes = static_cast<double>(now_us - std::exchange(found.refilled_us, now_us)) / refill_us;
  found.tokens = std::min(capacity, found.tokens + minutes * capacity);
  return found;
}

result<void> collection_rates::take(const collection& of, rate_limit limit, std::uint64_t cost, std::int64_t now_us) {
  const std::scoped_lock lock(mutex_);
  auto& tokens = refilled(of, limit, now_us).tokens;
  auto enough = check_tokens(tokens, limit, cost);
  if (enough) tokens -= static_cast<double>(cost);
  return enough;
}

}  // namespace waggle::qdrant
