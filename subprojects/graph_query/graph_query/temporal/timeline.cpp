#include "graph_query/temporal/timeline.hpp"

#include <utility>

#include "graph_query/temporal/calendar.hpp"
#include "graph_query/temporal/duration.hpp"
#include "graph_query/temporal/zone_rules.hpp"

namespace waggle::graph_query {
namespace {

temporal completed_from(const temporal& t, const temporal& other) {
  const auto day = has_date(t.type) ? t.day : other.day;
  const auto& zone = has_zone(t.type) ? t.zone : other.zone;
  return at_local(day, t.nanos, zone, has_zone(t.type) ? std::optional(zone.offset_seconds) : std::nullopt);
}

/// The last date that `from` reaches in whole days on its way to `to`. Both are in one zone.
std::int64_t last_whole_day(const temporal& from, const temporal& to) {
  return from.day + static_cast<std::int64_t>((to.local_nanos() - from.local_nanos()) / nanos_per_day);
}

std::int64_t whole_months(const temporal& from, const temporal& to) {
  const auto sortable = [](std::int64_t day) {
    const auto f = fields_of(day);
    return (f.year * 12 + f.month) * 32 + f.day;
  };
  return (sortable(last_whole_day(from, to)) - sortable(from.day)) / 32;
}

}  // namespace

temporal at_instant(int128 instant, time_zone zone) {
  if (!zone.name.empty()) {
    const auto seconds = checked_day(floor_div(instant, nanos_per_day)) * seconds_per_day +
                         floor_mod(instant, nanos_per_day) / nanos_per_second;
    zone.offset_seconds = zone_offset(zone.name, seconds);
  }
  const auto local = instant + int128{zone.offset_seconds} * nanos_per_second;
  return {value_type::datetime, checked_day(floor_div(local, nanos_per_day)), floor_mod(local, nanos_per_day),
          std::move(zone)};
}

temporal at_local(std::int64_t day, std::int64_t nanos, time_zone zone, std::optional<std::int32_t> preferred) {
  temporal t{value_type::datetime, day, nanos, std::move(zone)};
  if (t.zone.name.empty()) return t;
  const auto local = day * seconds_per_day + nanos / nanos_per_second;
  const auto before = zone_offset(t.zone.name, local - seconds_per_day);
  const auto after = zone_offset(t.zone.name, local + seconds_per_day);
  for (const auto candidate : {preferred.value_or(before), before, after}) {
    t.zone.offset_seconds = candidate;
    if (zone_offset(t.zone.name, local - candidate) == candidate) return t;
  }
  t.zone.offset_seconds = before;
  return at_instant(t.instant(), t.zone);
}

temporal narrowed(temporal t, value_type type) {
  t.type = type;
  if (!has_date(type)) t.day = 0;
  if (!has_time(type)) t.nanos = 0;
  if (!has_zone(type)) t.zone.offset_seconds = 0;
  if (type != value_type::datetime) t.zone.name.clear();
  return t;
}

temporal plus(const temporal& t, const duration& d) {
  if (!has_date(t.type)) return {t.type, 0, floor_mod(t.nanos + d.time_nanos(), nanos_per_day), t.zone};
  const auto day = int128{plus_months(t.day, d.months)} + d.days;
  if (!has_time(t.type)) return {t.type, checked_day(day + d.time_nanos() / nanos_per_day), 0, {}};
  const auto moved = at_local(checked_day(day), t.nanos, t.zone, t.zone.offset_seconds);
  return narrowed(at_instant(moved.instant() + d.time_nanos(), t.zone), t.type);
}

duration between(temporal from, temporal to, between_in unit) {
  const bool both_have_dates = has_date(from.type) && has_date(to.type);
  const auto end = completed_from(to, from).instant();
  from = completed_from(from, to);
  to = at_instant(end, from.zone);
  duration result;
  if (both_have_dates && (unit == between_in::all_units || unit == between_in::months)) {
    result.months = whole_months(from, to);
    from = plus(from, {.months = result.months});
  }
  if (both_have_dates && (unit == between_in::all_units || unit == between_in::days)) {
    result.days = last_whole_day(from, to) - from.day;
    from = plus(from, {.days = result.days});
  }
  if (unit == between_in::months || unit == between_in::days) return result;
  return make_duration(result.months, result.days, end - from.instant());
}

}  // namespace waggle::graph_query
