#include "graph_query/temporal/zone_rules.hpp"

#include <cctz/time_zone.h>
#include <unicode/timezone.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>

#include "graph_query/error.hpp"
#include "graph_query/temporal/calendar.hpp"

namespace waggle::graph_query {
namespace {

/// Empty unless the system's tzdata has the zone. cctz would open any path, and remembers each name that it fails on.
std::optional<cctz::time_zone> system_rules_of(const std::string& zone) {
  static const auto paths = [] {
    const std::filesystem::path root = "/usr/share/zoneinfo";
    std::map<std::string, std::string> found;
    std::error_code missing;
    for (std::filesystem::recursive_directory_iterator it(root, missing), end; !missing && it != end;
         it.increment(missing)) {
      // Lower case is for other files, such as `localtime`, and for variants of all zones.
      if (const auto name = it->path().lexically_relative(root).string(); name[0] >= 'A' && name[0] <= 'Z')
        found.emplace(name, it->path().string());
    }
    return found;
  }();
  thread_local std::map<std::string, std::optional<cctz::time_zone>> cache;
  if (const auto known = cache.find(zone); known != cache.end()) return known->second;
  const auto path = paths.find(zone);
  if (path == paths.end()) return std::nullopt;
  cctz::time_zone rules;
  return cache[zone] = cctz::load_time_zone(path->second, &rules) ? std::optional(rules) : std::nullopt;
}

/// Null unless ICU has the zone. The cache is bounded by the zones that exist.
const icu::TimeZone* built_in_rules_of(const std::string& zone) {
  thread_local std::map<std::string, std::unique_ptr<icu::TimeZone>> cache;
  if (const auto found = cache.find(zone); found != cache.end()) return found->second.get();
  constexpr std::size_t name_bytes_max = 64;
  if (zone.size() > name_bytes_max || zone.find('\0') != std::string::npos) return nullptr;
  UErrorCode status = U_ZERO_ERROR;
  UBool is_listed = 0;
  const auto id = icu::UnicodeString::fromUTF8(zone);
  icu::UnicodeString canonical;
  icu::TimeZone::getCanonicalID(id, canonical, is_listed, status);
  if (U_FAILURE(status) != 0 || is_listed == 0) return nullptr;
  return cache.emplace(zone, icu::TimeZone::createTimeZone(id)).first->second.get();
}

}  // namespace

std::int32_t zone_offset(const std::string& zone, std::int64_t epoch_seconds) {
  // The libraries' ranges are smaller than ours. No offset changes before 1570, and after 2370 they repeat with the
  // calendar.
  constexpr std::int64_t era = days_per_era * seconds_per_day;
  const auto seconds = epoch_seconds > era ? era + epoch_seconds % era : std::max(epoch_seconds, -era);
  // Before 1970, systems differ in which zones they merge, and ICU merges as Java does. It also has old names such as
  // US/Pacific, which a system may lack.
  const auto current = system_rules_of(zone);
  const auto* built_in = current && seconds >= 0 ? nullptr : built_in_rules_of(zone);
  if (!current && !built_in)
    fail(errors::invalid_argument,
         "Unknown time zone '{}'; use a name such as Europe/Paris or an offset such as +01:00", zone);
  if (!built_in) return current->lookup(cctz::time_point<cctz::seconds>(cctz::seconds(seconds))).offset;
  std::int32_t standard_ms = 0;
  std::int32_t daylight_ms = 0;
  UErrorCode status = U_ZERO_ERROR;
  built_in->getOffset(static_cast<double>(seconds) * 1000, 0, standard_ms, daylight_ms, status);
  if (U_FAILURE(status) != 0) fail(errors::invalid_argument, "Time zone '{}' has no offset for that time", zone);
  return (standard_ms + daylight_ms) / 1000;
}

}  // namespace waggle::graph_query
