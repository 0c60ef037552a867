#pragma once
// Instants as text: RFC 3339 and HTTP dates, by cctz. Pure; any thread.
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace waggle {

/// A point in time. Ordered by time; a leap second :60 lies between :59 and the next minute.
struct instant {
  std::int64_t unix_seconds = 0;
  std::int64_t nanoseconds = 0;  ///< 0 … 1,999,999,999: above 10^9 only inside a leap second
  std::int64_t unix_ms() const { return unix_seconds * 1000 + nanoseconds / 1'000'000; }
  auto operator<=>(const instant&) const = default;
};

/// The years 0 to 9999, which RFC 3339 can write.
constexpr instant first_instant{-62'167'219'200, 0}, last_instant{253'402'300'799, 999'999'999};

/// RFC 3339 and the shorter forms that Qdrant takes: "2024-05-01T12:00:00.25Z", "…+02:00", "…+0200", "…+02"; a space or
/// 't' for 'T'; in UTC "2024-05-01T12:00:00", "2024-05-01T12:00" and "2024-05-01". Fractions are cut to nanoseconds.
/// Payload indexes and filters on every replica depend on exactly which texts these are.
std::optional<instant> parse_instant(std::string_view text, bool needs_offset = false);

/// Unix seconds of a date in any of HTTP's three formats (RFC 9110 §5.6.7).
std::optional<std::int64_t> parse_http_date(std::string_view text);

/// In UTC. `format` is strftime's, with cctz's extensions such as %E4Y and %E3S.
std::string format_instant(const std::string& format, instant at);

}  // namespace waggle
