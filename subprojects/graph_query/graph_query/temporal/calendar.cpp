#include "graph_query/temporal/calendar.hpp"

#include <algorithm>
#include <chrono>

#include "graph_query/error.hpp"

namespace waggle::graph_query {
namespace {

/// The first day of a month from 1 to 13. std::chrono does the work within one era.
std::int64_t month_start(std::int64_t year, std::int64_t month) {
  if (month == 13) return month_start(year + 1, 1);
  const auto first = std::chrono::year(static_cast<int>(floor_mod(year, 400))) / static_cast<int>(month) / 1;
  return std::chrono::sys_days(first).time_since_epoch().count() + floor_div(year, 400) * days_per_era;
}

std::int64_t weekday_of(std::int64_t day) { return floor_mod(day + 3, 7) + 1; }

/// January 4 is always in week 1.
std::int64_t first_monday(std::int64_t week_year) {
  const auto january_4 = month_start(week_year, 1) + 3;
  return january_4 - weekday_of(january_4) + 1;
}

void check_year(std::int64_t year) { in_range("year", year, -year_max, year_max); }

std::int64_t day_within(std::string_view field, std::int64_t number, std::int64_t start, std::int64_t end) {
  return start + in_range(field, number, 1, end - start) - 1;
}

}  // namespace

date_fields fields_of(std::int64_t day) {
  const std::chrono::year_month_day civil{std::chrono::sys_days(std::chrono::days(floor_mod(day, days_per_era)))};
  date_fields f{};
  f.year = static_cast<int>(civil.year()) + floor_div(day, days_per_era) * 400;
  f.month = static_cast<unsigned>(civil.month());
  f.day = static_cast<unsigned>(civil.day());
  f.ordinal_day = day - month_start(f.year, 1) + 1;
  f.quarter = (f.month + 2) / 3;
  f.day_of_quarter = day - month_start(f.year, f.quarter * 3 - 2) + 1;
  f.week_year = f.year + 1;
  while (day < first_monday(f.week_year)) --f.week_year;
  f.week = (day - first_monday(f.week_year)) / 7 + 1;
  f.day_of_week = weekday_of(day);
  return f;
}

std::int64_t calendar_date(std::int64_t year, std::int64_t month, std::int64_t day) {
  check_year(year);
  in_range("month", month, 1, 12);
  return day_within("day", day, month_start(year, month), month_start(year, month + 1));
}

std::int64_t ordinal_date(std::int64_t year, std::int64_t ordinal_day) {
  check_year(year);
  return day_within("ordinalDay", ordinal_day, month_start(year, 1), month_start(year + 1, 1));
}

std::int64_t quarter_date(std::int64_t year, std::int64_t quarter, std::int64_t day_of_quarter) {
  check_year(year);
  const auto month = in_range("quarter", quarter, 1, 4) * 3 - 2;
  return day_within("dayOfQuarter", day_of_quarter, month_start(year, month), month_start(year, month + 3));
}

std::int64_t week_date(std::int64_t week_year, std::int64_t week, std::int64_t day_of_week) {
  check_year(week_year);
  const auto start = first_monday(week_year);
  in_range("week", week, 1, (first_monday(week_year + 1) - start) / 7);
  return checked_day(start + (week - 1) * 7 + in_range("dayOfWeek", day_of_week, 1, 7) - 1);
}

std::int64_t checked_day(int128 day) {
  if (day < month_start(-year_max, 1) || day >= month_start(year_max + 1, 1))
    fail(errors::out_of_range, "A date's year must be from {} to {}", -year_max, year_max);
  return static_cast<std::int64_t>(day);
}

std::int64_t days_in_month(std::int64_t year, std::int64_t month) {
  return month_start(year, month + 1) - month_start(year, month);
}

std::int64_t plus_months(std::int64_t day, std::int64_t months) {
  if (months == 0) return day;
  const auto f = fields_of(day);
  const auto total = int128{f.year} * 12 + f.month - 1 + months;
  const auto year = static_cast<std::int64_t>(floor_div(total, 12));
  const auto month = floor_mod(total, 12) + 1;
  check_year(year);
  return calendar_date(year, month, std::min(f.day, days_in_month(year, month)));
}

std::int64_t time_of_day(std::int64_t hour, std::int64_t minute, std::int64_t second, std::int64_t nanos) {
  in_range("hour", hour, 0, 23);
  in_range("minute", minute, 0, 59);
  in_range("second", second, 0, 59);
  return ((hour * 60 + minute) * 60 + second) * nanos_per_second + in_range("nanosecond", nanos, 0, 999'999'999);
}

std::int64_t in_range(std::string_view field, std::int64_t number, std::int64_t low, std::int64_t high) {
  if (number < low || number > high)
    fail(errors::out_of_range, "{} must be from {} to {}, but is {}", field, low, high, number);
  return number;
}

}  // namespace waggle::graph_query
