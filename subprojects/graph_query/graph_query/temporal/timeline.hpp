#pragma once
// Places temporal values in time zones, moves them by durations, and measures between them. Pure; any thread.
#include <cstdint>
#include <optional>

#include "graph_query/temporal/types.hpp"

namespace waggle::graph_query {

/// The datetime of an instant, given in nanoseconds since 1970-01-01T00:00Z.
temporal at_instant(int128 instant, time_zone zone);

/// The datetime of a local time. One that the zone skips moves forward by the gap. One that it repeats takes the
/// preferred offset if that is one of the two, and otherwise the earlier instant.
temporal at_local(std::int64_t day, std::int64_t nanos, time_zone zone, std::optional<std::int32_t> preferred = {});

/// Drops the parts that the type lacks.
temporal narrowed(temporal t, value_type type);

/// Months and days move the local date; seconds move the instant. A time wraps at midnight.
temporal plus(const temporal& t, const duration& d);

enum class between_in : std::uint8_t { all_units, months, days, seconds };

/// A value that lacks a date or a zone takes the other's, and one that lacks a time stands for midnight.
duration between(temporal from, temporal to, between_in unit);

}  // namespace waggle::graph_query
