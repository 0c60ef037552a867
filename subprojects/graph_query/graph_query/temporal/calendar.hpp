#pragma once
// Conversions between day numbers and the four ways to write a date. Cypher's years go beyond those of std::chrono.
// Pure; any thread.
#include <cstdint>
#include <string_view>

#include "graph_query/temporal/types.hpp"

namespace waggle::graph_query {

inline constexpr std::int64_t year_max = 999'999'999;
/// The calendar repeats after 400 years, weekdays included.
inline constexpr std::int64_t days_per_era = 146'097;

struct date_fields {
  std::int64_t year, month, day;
  std::int64_t ordinal_day;
  std::int64_t quarter, day_of_quarter;
  /// ISO 8601: Monday is 1, and week 1 has the year's first Thursday.
  std::int64_t week_year, week, day_of_week;
};
date_fields fields_of(std::int64_t day);

// Each fails for a date that does not exist.
std::int64_t calendar_date(std::int64_t year, std::int64_t month, std::int64_t day);
std::int64_t ordinal_date(std::int64_t year, std::int64_t ordinal_day);
std::int64_t quarter_date(std::int64_t year, std::int64_t quarter, std::int64_t day_of_quarter);
std::int64_t week_date(std::int64_t week_year, std::int64_t week, std::int64_t day_of_week);
std::int64_t checked_day(int128 day);

std::int64_t days_in_month(std::int64_t year, std::int64_t month);
/// A day that the new month lacks becomes its last.
std::int64_t plus_months(std::int64_t day, std::int64_t months);

/// Nanoseconds since midnight; fails for a time that does not exist.
std::int64_t time_of_day(std::int64_t hour, std::int64_t minute, std::int64_t second, std::int64_t nanos);

/// Returns `number`, or fails with a message that names the field.
std::int64_t in_range(std::string_view field, std::int64_t number, std::int64_t low, std::int64_t high);

}  // namespace waggle::graph_query
