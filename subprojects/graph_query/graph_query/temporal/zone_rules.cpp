#include "graph_query/temporal/zone_rules.hpp"

#include <unicode/timezone.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <map>
#include <memory>

#include "graph_query/error.hpp"
#include "graph_query/temporal/calendar.hpp"

namespace waggle::graph_query {
namespace {

/// The cache is bounded by the few hundred zones that exist.
const icu::TimeZone& rules_of(const std::string& zone) {
  thread_local std::map<std::string, std::unique_ptr<icu::TimeZone>> cache;
  if (const auto found = cache.find(zone); found != cache.end()) return *found->second;
  constexpr std::size_t name_bytes_max = 64;
  UErrorCode status = U_ZERO_ERROR;
  UBool is_listed = 0;
  icu::UnicodeString id;
  icu::UnicodeString canonical;
  if (zone.size() <= name_bytes_max && zone.find('\0') == std::string::npos) {
    id = icu::UnicodeString::fromUTF8(zone);
    icu::TimeZone::getCanonicalID(id, canonical, is_listed, status);
  }
  if (U_FAILURE(status) != 0 || is_listed == 0)
    fail(errors::invalid_argument,
         "Unknown time zone '{}'; use a name such as Europe/Paris or an offset such as +01:00", zone);
  return *cache.emplace(zone, icu::TimeZone::createTimeZone(id)).first->second;
}

}  // namespace

std::int32_t zone_offset(const std::string& zone, std::int64_t epoch_seconds) {
  // ICU's range is smaller than ours. No offset changes before 1570, and after 2370 they repeat with the calendar.
  constexpr std::int64_t era = days_per_era * seconds_per_day;
  const auto seconds = epoch_seconds > era ? era + epoch_seconds % era : std::max(epoch_seconds, -era);
  std::int32_t standard_ms = 0;
  std::int32_t daylight_ms = 0;
  UErrorCode status = U_ZERO_ERROR;
  rules_of(zone).getOffset(static_cast<double>(seconds) * 1000, 0, standard_ms, daylight_ms, status);
  if (U_FAILURE(status) != 0) fail(errors::invalid_argument, "Time zone '{}' has no offset for that time", zone);
  return (standard_ms + daylight_ms) / 1000;
}

}  // namespace waggle::graph_query
