#pragma once
// google.protobuf.Timestamp as RFC 3339 text, and back. Pure; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace waggle::grpc {

struct timestamp {
  std::int64_t seconds = 0;
  std::int64_t nanos = 0;
};

/// None outside the years 1 to 9999, or if `nanos` is no fraction of a second.
std::optional<std::string> to_rfc3339(timestamp at);
/// Of a time in UTC, as the routes write it.
std::optional<timestamp> from_rfc3339(std::string_view text);

}  // namespace waggle::grpc
