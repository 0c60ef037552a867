#pragma once
// The Retry-After header (RFC 9110 §10.2.3). Pure; any thread.
#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/datetime.hpp"

namespace waggle {

/// The seconds to wait, at most a day. None if `value` is neither a number of seconds nor a date.
inline std::optional<int> parse_retry_after(std::string_view value, std::int64_t unix_seconds_now) {
  constexpr std::int64_t day_seconds = 86'400;
  std::int64_t seconds = day_seconds;  // from_chars leaves this in place if the number overflows.
  if (!value.empty() && value.find_first_not_of("0123456789") == std::string_view::npos)
    std::from_chars(value.data(), value.data() + value.size(), seconds);
  else if (const auto date = parse_http_date(value))
    seconds = *date - unix_seconds_now;
  else
    return std::nullopt;
  return static_cast<int>(std::clamp<std::int64_t>(seconds, 0, day_seconds));
}

}  // namespace waggle
