#pragma once
// Dates, times and durations, in the proleptic Gregorian calendar and without leap seconds. Pure values; any thread.
#include <cstdint>
#include <string>

#include "graph_query/values/types.hpp"

namespace waggle::graph_query {

using int128 = __int128;

inline constexpr std::int64_t nanos_per_second = 1'000'000'000;
inline constexpr std::int64_t seconds_per_day = 86'400;
inline constexpr std::int64_t nanos_per_day = seconds_per_day * nanos_per_second;

/// For a positive divisor.
template <class Integer>
constexpr Integer floor_div(Integer a, std::int64_t b) {
  return a / b - (a % b < 0 ? 1 : 0);
}
template <class Integer>
constexpr std::int64_t floor_mod(Integer a, std::int64_t b) {
  return static_cast<std::int64_t>(a % b + (a % b < 0 ? b : 0));
}

struct time_zone {
  std::int32_t offset_seconds = 0;
  /// An IANA name, or empty for a fixed offset. With a name, the offset is the one at the value's instant.
  std::string name;
};

constexpr bool has_date(value_type t) { return t != value_type::local_time && t != value_type::time; }
constexpr bool has_time(value_type t) { return t != value_type::date; }
constexpr bool has_zone(value_type t) { return t == value_type::time || t == value_type::datetime; }

/// One of `types::temporal`. The parts that its type lacks are zero.
struct temporal {
  value_type type = value_type::date;
  /// The local date, in days since 1970-01-01.
  std::int64_t day = 0;
  /// The local time, since midnight.
  std::int64_t nanos = 0;
  time_zone zone;

  int128 local_nanos() const { return int128{day} * nanos_per_day + nanos; }
  /// Nanoseconds since 1970-01-01T00:00Z.
  int128 instant() const { return local_nanos() - int128{zone.offset_seconds} * nanos_per_second; }
};

/// Months, days and seconds stay apart, because months differ in their days and days in their seconds.
struct duration {
  std::int64_t months = 0;
  std::int64_t days = 0;
  std::int64_t seconds = 0;
  /// Never negative: minus 0.4 seconds is -1 second and 600,000,000 nanoseconds.
  std::int32_t nanos = 0;

  int128 time_nanos() const { return int128{seconds} * nanos_per_second + nanos; }
};

}  // namespace waggle::graph_query
