#pragma once
// A staged chunk is a point of a document's pending version (ADR 0113). Its expiry time is negative, so every read
// treats it as expired, while quotas, backups and shard copies treat it as a point. Pure; any thread.
#include <cstdint>

namespace waggle {

/// The values of `point::expires_ms` for a staged chunk. They are stored.
namespace chunk_stage {
inline constexpr std::int64_t waiting = -1;  ///< its vector is a placeholder
inline constexpr std::int64_t embedded = -2;
inline constexpr std::int64_t failed = -3;  ///< as `waiting`, but its document has failed
}  // namespace chunk_stage

constexpr bool is_staged(std::int64_t expires_ms) { return expires_ms < 0 && expires_ms >= chunk_stage::failed; }

/// Whether a point has expired for good, so that copies of its collection leave it out.
constexpr bool has_lapsed(std::int64_t expires_ms, std::int64_t now_ms) {
  return expires_ms > 0 && expires_ms <= now_ms;
}

}  // namespace waggle
