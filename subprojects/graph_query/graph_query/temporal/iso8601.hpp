#pragma once
// Temporal values and durations as ISO 8601 text, with a zone's name in brackets as in RFC 9557. Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>

#include "graph_query/temporal/types.hpp"

namespace waggle::graph_query {

enum class time_style : std::uint8_t {
  /// Always with seconds, as RFC 3339 needs them, and a fraction without trailing zeros.
  full,
  /// Seconds are left out when they are zero, and a fraction has 3, 6 or 9 digits. openCypher writes values so.
  brief,
};

std::string format_iso(const temporal& t, time_style style);
std::string format_iso(const duration& d);
/// "Z", "+01:00" or "-02:05:07".
std::string format_offset(std::int32_t seconds);

/// Reads the basic and the extended format, with calendar, week, quarter and ordinal dates. The default zone is UTC.
temporal parse_temporal(std::string_view text, value_type type);
duration parse_duration(std::string_view text);
/// An offset or a name. The name is checked when it is used.
time_zone parse_zone(std::string_view text);

}  // namespace waggle::graph_query
