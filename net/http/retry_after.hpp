#pragma once
// The Retry-After header and HTTP dates (RFC 9110 §10.2.3, §5.6.7). Pure; any thread.
#include <algorithm>
#include <charconv>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>

namespace waggle {

/// Unix seconds of a date in any of HTTP's three formats.
inline std::optional<std::int64_t> parse_http_date(std::string_view text) {
  const std::string terminated(text);
  for (const char* format : {"%a, %d %b %Y %H:%M:%S GMT", "%A, %d-%b-%y %H:%M:%S GMT", "%a %b %d %H:%M:%S %Y"}) {
    std::tm parts{};
    const char* end = ::strptime(terminated.c_str(), format, &parts);
    if (end != nullptr && *end == '\0') return ::timegm(&parts);
  }
  return std::nullopt;
}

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
