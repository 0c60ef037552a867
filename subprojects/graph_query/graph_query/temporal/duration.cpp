#include "graph_query/temporal/duration.hpp"

#include <array>
#include <cmath>

#include "graph_query/error.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

constexpr std::int64_t seconds_per_month = 2'629'746;

enum class duration_part : std::uint8_t { months, days, seconds, nanos };

struct duration_unit {
  std::string_view name;
  duration_part part;
  std::int64_t size;
  /// For a component that counts within a larger unit: how many that one has.
  std::int64_t within = 0;
};

constexpr auto duration_units = std::to_array<duration_unit>({
    {"years", duration_part::months, 12},
    {"quarters", duration_part::months, 3},
    {"months", duration_part::months, 1},
    {"weeks", duration_part::days, 7},
    {"days", duration_part::days, 1},
    {"hours", duration_part::seconds, 3600},
    {"minutes", duration_part::seconds, 60},
    {"seconds", duration_part::seconds, 1},
    {"milliseconds", duration_part::nanos, 1'000'000},
    {"microseconds", duration_part::nanos, 1000},
    {"nanoseconds", duration_part::nanos, 1},
    {"quartersOfYear", duration_part::months, 3, 4},
    {"monthsOfQuarter", duration_part::months, 1, 3},
    {"monthsOfYear", duration_part::months, 1, 12},
    {"daysOfWeek", duration_part::days, 1, 7},
    {"minutesOfHour", duration_part::seconds, 60, 60},
    {"secondsOfMinute", duration_part::seconds, 1, 60},
    {"millisecondsOfSecond", duration_part::nanos, 1'000'000, 1000},
    {"microsecondsOfSecond", duration_part::nanos, 1000, 1'000'000},
    {"nanosecondsOfSecond", duration_part::nanos, 1, nanos_per_second},
});

const duration_unit* find_duration_unit(std::string_view name) {
  for (const auto& unit : duration_units)
    if (equal_ignoring_case(unit.name, name)) return &unit;
  return nullptr;
}

[[noreturn]] void duration_overflow() {
  fail(errors::overflow, "A part of the duration does not fit a 64-bit integer");
}

std::int64_t narrow_part(int128 part) {
  if (part > INT64_MAX || part < INT64_MIN) duration_overflow();
  return static_cast<std::int64_t>(part);
}

int128 whole_part(long double amount) {
  if (!std::isfinite(amount) || std::abs(amount) > 1e29L) duration_overflow();
  return static_cast<int128>(amount);
}

long double fraction_of(long double amount) { return amount - std::trunc(amount); }

}  // namespace

duration make_duration(int128 months, int128 days, int128 time_nanos) {
  return {narrow_part(months), narrow_part(days), narrow_part(floor_div(time_nanos, nanos_per_second)),
          static_cast<std::int32_t>(floor_mod(time_nanos, nanos_per_second))};
}

bool duration_amounts::add(std::string_view unit, long double amount) {
  const auto* found = find_duration_unit(unit);
  if (!found || found->within != 0) return false;
  const std::array parts = {&months, &days, &seconds, &nanos};
  *parts.at(static_cast<std::size_t>(found->part)) += amount * static_cast<long double>(found->size);
  return true;
}

duration duration_amounts::to_duration() const {
  const auto whole_months = whole_part(months);
  const auto whole_days = whole_part(days);
  const auto whole_nanos = whole_part(seconds) * nanos_per_second + whole_part(nanos);
  // Rounding absorbs the binary error of decimal fractions such as 0.1.
  const auto spill =
      std::llround((fraction_of(months) * seconds_per_month + fraction_of(days) * seconds_per_day) * 1e9L);
  const auto time = whole_nanos + std::llround(fraction_of(seconds) * 1e9L) + spill % nanos_per_day;
  return make_duration(whole_months, whole_days + spill / nanos_per_day, time);
}

duration sum(const duration& a, const duration& b) {
  return make_duration(int128{a.months} + b.months, int128{a.days} + b.days, a.time_nanos() + b.time_nanos());
}

duration negated(const duration& d) { return make_duration(-int128{d.months}, -int128{d.days}, -d.time_nanos()); }

duration scaled(const duration& d, double factor, double divisor) {
  const auto scale = [&](std::int64_t part) { return static_cast<long double>(part) * factor / divisor; };
  return duration_amounts{scale(d.months), scale(d.days), scale(d.seconds), scale(d.nanos)}.to_duration();
}

int128 average_nanos(const duration& d) {
  return int128{d.months} * seconds_per_month * nanos_per_second + int128{d.days} * nanos_per_day + d.time_nanos();
}

std::optional<std::int64_t> component_of(const duration& d, std::string_view name) {
  const auto* unit = find_duration_unit(name);
  if (!unit) return std::nullopt;
  if (unit->part == duration_part::nanos)
    return unit->within != 0 ? d.nanos / unit->size : narrow_part(floor_div(d.time_nanos(), unit->size));
  const std::array parts = {d.months, d.days, d.seconds};
  const auto total = parts.at(static_cast<std::size_t>(unit->part)) / unit->size;
  return unit->within != 0 ? total % unit->within : total;
}

}  // namespace waggle::graph_query
