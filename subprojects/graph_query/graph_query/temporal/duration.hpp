#pragma once
// Building, combining and reading durations. Pure; any thread.
#include <cstdint>
#include <optional>
#include <string_view>

#include "graph_query/temporal/types.hpp"

namespace waggle::graph_query {

/// Fails if a part does not fit 64 bits.
duration make_duration(int128 months, int128 days, int128 time_nanos);

/// Amounts that may have fractions. A long double holds every 64-bit integer exactly.
struct duration_amounts {
  long double months = 0;
  long double days = 0;
  long double seconds = 0;
  long double nanos = 0;

  /// `unit` is a plural such as "weeks", in any letter case. False if there is no such unit.
  bool add(std::string_view unit, long double amount);
  /// Fractions go to the smaller parts, at 30.436875 days a month and 24 hours a day.
  duration to_duration() const;
};

duration sum(const duration& a, const duration& b);
duration negated(const duration& d);
duration scaled(const duration& d, double factor, double divisor);
/// Its length with average months and days, by which durations are sorted.
int128 average_nanos(const duration& d);

/// A component such as "hours" or "minutesOfHour", in any letter case. Empty if there is none of that name.
std::optional<std::int64_t> component_of(const duration& d, std::string_view name);

}  // namespace waggle::graph_query
