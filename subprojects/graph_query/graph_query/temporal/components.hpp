#pragma once
// Builds temporal values from named components, and reads components back. Pure; any thread.
#include <string_view>

#include "graph_query/temporal/types.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

/// As in `datetime({year: 2020, month: 5, timezone: 'Asia/Tokyo'})`. `date`, `time` and `datetime` name values whose
/// parts are the defaults. A lone `timezone` means the current time there.
temporal from_components(value_type type, const value_map& components, int128 now);

/// As in `date(other)`.
temporal converted(value_type type, const value& other, int128 now);

/// Rounds down to a unit such as "week", then sets components. A `timezone` among them keeps the local time.
temporal truncated(value_type type, std::string_view unit, const temporal& t, const value_map& components, int128 now);

duration duration_from_components(const value_map& components);

/// As in `d.year`, for a temporal value or a duration. Fails if it has no such component.
value component_of(const value& v, std::string_view name);

}  // namespace waggle::graph_query
