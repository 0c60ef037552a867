#pragma once
// The offsets of named time zones, from ICU's copy of the IANA database. Any thread.
#include <cstdint>
#include <string>

namespace waggle::graph_query {

/// The zone's offset from UTC at an instant, in seconds. Fails for a name that is no zone.
std::int32_t zone_offset(const std::string& zone, std::int64_t epoch_seconds);

}  // namespace waggle::graph_query
