#include "graph_query/temporal/components.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "graph_query/error.hpp"
#include "graph_query/temporal/calendar.hpp"
#include "graph_query/temporal/duration.hpp"
#include "graph_query/temporal/iso8601.hpp"
#include "graph_query/temporal/timeline.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

using component = std::optional<std::int64_t>;

/// Hands out the entries of a map by name, and reports those that nobody took.
class component_reader {
 public:
  component_reader(value_type type, const value_map& entries) : type_(type), unread_(entries) {}

  bool only_zone_is_given() const { return unread_.size() == 1 && equal_ignoring_case(unread_[0].first, "timezone"); }

  value take(std::string_view name, type_set expected) {
    const auto at = std::ranges::find_if(unread_, [&](const auto& e) { return equal_ignoring_case(e.first, name); });
    if (at == unread_.end()) return {};
    auto found = std::move(at->second);
    unread_.erase(at);
    if (!found.is_in(expected))
      fail(errors::wrong_argument, "{} must be {}, but is {}", name, names_of(expected), name_of(found.type()));
    return found;
  }
  component integer(std::string_view name) {
    const auto found = take(name, types::integer);
    return found.is_null() ? component() : found.as_integer();
  }
  std::optional<temporal> source(std::string_view name, type_set expected) {
    const auto found = take(name, expected);
    return found.is_null() ? std::optional<temporal>() : found.as_temporal();
  }
  std::optional<time_zone> zone() {
    const auto found = take("timezone", types::string);
    return found.is_null() ? std::optional<time_zone>() : parse_zone(found.as_string());
  }
  void expect_end() const {
    if (!unread_.empty())
      fail(errors::invalid_argument, "A {} cannot take `{}` here", name_of(type_), unread_[0].first);
  }

 private:
  value_type type_;
  value_map unread_;
};

constexpr type_set with_date_and_time = only(value_type::local_datetime) | only(value_type::datetime);
constexpr type_set with_date = with_date_and_time | only(value_type::date);
constexpr type_set with_time = with_date_and_time | only(value_type::local_time) | only(value_type::time);

void require_larger(const component& smaller, const component& larger, std::string_view larger_name) {
  if (smaller && !larger)
    fail(errors::invalid_argument, "`{}` is missing, though a smaller unit is given", larger_name);
}

/// The components of another way to write the date stay unread, and are reported.
std::int64_t read_date(component_reader& in, const std::optional<temporal>& base) {
  const auto year = in.integer("year");
  if (!year && !base) fail(errors::invalid_argument, "`year` is missing");
  const auto f = base ? fields_of(base->day) : date_fields{*year, 1, 1, 1, 1, 1, *year, 1, 1};
  component period;
  component day;
  const auto read = [&](std::string_view period_name, std::string_view day_name) {
    period = in.integer(period_name);
    day = in.integer(day_name);
    if (!base) require_larger(day, period, period_name);
    return period || day;
  };
  if (read("week", "dayOfWeek"))
    return week_date(year.value_or(f.week_year), period.value_or(f.week), day.value_or(f.day_of_week));
  const auto y = year.value_or(f.year);
  if (read("quarter", "dayOfQuarter")) {
    if (day) return quarter_date(y, period.value_or(f.quarter), *day);
    return plus_months(quarter_date(y, 1, 1), (in_range("quarter", *period, 1, 4) - 1) * 3 + (f.month - 1) % 3) +
           std::min(f.day, days_in_month(y, (*period - 1) * 3 + (f.month - 1) % 3 + 1)) - 1;
  }
  if (const auto ordinal = in.integer("ordinalDay")) return ordinal_date(y, *ordinal);
  read("month", "day");
  const auto month = period.value_or(f.month);
  const auto first = calendar_date(y, month, 1);
  return day ? calendar_date(y, month, *day) : first + std::min(f.day, days_in_month(y, month)) - 1;
}

/// Each of the three may span the whole second if no larger one is given.
component read_fraction(component_reader& in, std::int64_t kept_nanos) {
  const auto millis = in.integer("millisecond");
  const auto micros = in.integer("microsecond");
  const auto nanos = in.integer("nanosecond");
  if (!millis && !micros && !nanos) return {};
  const std::int64_t micros_max = millis ? 999 : 999'999;
  const std::int64_t nanos_max = micros ? 999 : millis ? 999'999 : 999'999'999;
  return kept_nanos + in_range("millisecond", millis.value_or(0), 0, 999) * 1'000'000 +
         in_range("microsecond", micros.value_or(0), 0, micros_max) * 1000 +
         in_range("nanosecond", nanos.value_or(0), 0, nanos_max);
}

std::int64_t read_time(component_reader& in, const std::optional<temporal>& base, std::int64_t kept_nanos = 0) {
  const auto hour = in.integer("hour");
  const auto minute = in.integer("minute");
  const auto second = in.integer("second");
  const auto fraction = read_fraction(in, kept_nanos);
  if (!base) {
    require_larger(minute, hour, "hour");
    require_larger(second, minute, "minute");
    require_larger(fraction, second, "second");
  }
  const auto nanos = base ? base->nanos : 0;
  const auto seconds = nanos / nanos_per_second;
  return time_of_day(hour.value_or(seconds / 3600), minute.value_or(seconds / 60 % 60), second.value_or(seconds % 60),
                     fraction.value_or(nanos % nanos_per_second));
}

std::optional<int128> read_epoch(component_reader& in) {
  std::optional<int128> instant;
  if (const auto seconds = in.integer("epochSeconds")) {
    instant = int128{*seconds} * nanos_per_second;
  } else if (const auto millis = in.integer("epochMillis")) {
    instant = int128{*millis} * 1'000'000;
  }
  if (instant) *instant += read_fraction(in, 0).value_or(0);
  return instant;
}

/// A time has no date that would tell a named zone's offset, so it takes the current one.
time_zone zone_for(value_type type, const time_zone& zone, int128 now) {
  return type == value_type::time ? time_zone{at_instant(now, zone).zone.offset_seconds, {}} : zone;
}

std::optional<std::int64_t> truncated_day(std::string_view unit, std::int64_t day) {
  const auto f = fields_of(day);
  const auto first_year = [&](std::int64_t years) { return calendar_date(f.year - floor_mod(f.year, years), 1, 1); };
  if (unit == "millennium") return first_year(1000);
  if (unit == "century") return first_year(100);
  if (unit == "decade") return first_year(10);
  if (unit == "year") return first_year(1);
  if (unit == "weekyear") return week_date(f.week_year, 1, 1);
  if (unit == "quarter") return day - f.day_of_quarter + 1;
  if (unit == "month") return day - f.day + 1;
  if (unit == "week") return checked_day(day - f.day_of_week + 1);
  return std::nullopt;
}

std::int64_t nanos_of_unit(std::string_view unit) {
  if (unit == "day") return nanos_per_day;
  if (unit == "hour") return 3600 * nanos_per_second;
  if (unit == "minute") return 60 * nanos_per_second;
  if (unit == "second") return nanos_per_second;
  if (unit == "millisecond") return 1'000'000;
  if (unit == "microsecond") return 1000;
  fail(errors::invalid_argument, "Unknown unit '{}'; use one such as year, week, day or second", unit);
}

component date_component(std::int64_t day, std::string_view name) {
  const auto f = fields_of(day);
  if (name == "year") return f.year;
  if (name == "quarter") return f.quarter;
  if (name == "month") return f.month;
  if (name == "week") return f.week;
  if (name == "weekyear") return f.week_year;
  if (name == "day") return f.day;
  if (name == "ordinalday") return f.ordinal_day;
  if (name == "dayofweek" || name == "weekday") return f.day_of_week;
  if (name == "dayofquarter" || name == "quarterday") return f.day_of_quarter;
  return {};
}

component time_component(std::int64_t nanos, std::string_view name) {
  if (name == "hour") return nanos / nanos_per_second / 3600;
  if (name == "minute") return nanos / nanos_per_second / 60 % 60;
  if (name == "second") return nanos / nanos_per_second % 60;
  if (name == "millisecond") return nanos % nanos_per_second / 1'000'000;
  if (name == "microsecond") return nanos % nanos_per_second / 1000;
  if (name == "nanosecond") return nanos % nanos_per_second;
  return {};
}

component zone_component(const temporal& t, std::string_view name) {
  if (name == "offsetminutes") return t.zone.offset_seconds / 60;
  if (name == "offsetseconds") return t.zone.offset_seconds;
  if (!has_date(t.type) || (name != "epochseconds" && name != "epochmillis")) return {};
  const auto count = floor_div(t.instant(), name == "epochseconds" ? nanos_per_second : 1'000'000);
  if (count > INT64_MAX || count < INT64_MIN) fail(errors::overflow, "epochMillis does not fit a 64-bit integer");
  return static_cast<std::int64_t>(count);
}

}  // namespace

temporal from_components(value_type type, const value_map& components, int128 now) {
  if (components.empty()) fail(errors::invalid_argument, "A {} needs at least one component", name_of(type));
  component_reader in(type, components);
  if (in.only_zone_is_given()) return narrowed(at_instant(now, *in.zone()), type);
  const auto zone = has_zone(type) ? in.zone() : std::nullopt;
  if (const auto instant = type == value_type::datetime ? read_epoch(in) : std::nullopt) {
    in.expect_end();
    return at_instant(*instant, zone.value_or(time_zone()));
  }
  const auto both = in.source("datetime", with_date_and_time);
  const auto date = both || !has_date(type) ? both : in.source("date", with_date);
  const auto time = both || !has_time(type) ? both : in.source("time", with_time);
  const auto day = has_date(type) ? read_date(in, date) : 0;
  const auto nanos = has_time(type) ? read_time(in, time) : 0;
  in.expect_end();
  const auto target = zone_for(type, zone.value_or(time_zone()), now);
  if (!has_zone(type) || !time || !has_zone(time->type)) return narrowed(at_local(day, nanos, target), type);
  // The time brings its zone. Another zone then shows the same instant.
  const auto own = at_local(day, nanos, narrowed(*time, type).zone, time->zone.offset_seconds);
  return narrowed(zone ? at_instant(own.instant(), target) : own, type);
}

temporal converted(value_type type, const value& other, int128 now) {
  const auto from = other.type();
  if ((has_date(type) && !has_date(from)) || (!has_date(type) && !has_time(from)))
    fail(errors::wrong_argument, "Cannot make a {} from a {}", name_of(type), name_of(from));
  const char* role = !has_date(type) ? "time" : has_time(type) && has_time(from) ? "datetime" : "date";
  return from_components(type, {{role, other}}, now);
}

temporal truncated(value_type type, std::string_view unit, const temporal& t, const value_map& components, int128 now) {
  const auto name = ascii_lower(unit);
  const auto day = truncated_day(name, t.day);
  const auto step = day ? nanos_per_day : nanos_of_unit(name);
  const bool needs_time = step < nanos_per_day || !has_date(type);
  if ((has_date(type) ? !has_date(t.type) : day.has_value()) || (needs_time && !(has_time(t.type) && has_time(type))))
    fail(errors::invalid_argument, "Cannot truncate a {} to the {} of a {}", name_of(t.type), unit, name_of(type));
  const temporal base{t.type, day.value_or(t.day), t.nanos - t.nanos % step, {}};
  component_reader in(type, components);
  const auto given = has_zone(type) ? in.zone() : std::nullopt;
  const auto zone = given ? zone_for(type, *given, now) : narrowed(t, type).zone;
  const auto new_day = has_date(type) ? read_date(in, base) : 0;
  const auto new_nanos = has_time(type) ? read_time(in, base, base.nanos % nanos_per_second) : 0;
  in.expect_end();
  return narrowed(at_local(new_day, new_nanos, zone, given ? std::nullopt : std::optional(zone.offset_seconds)), type);
}

duration duration_from_components(const value_map& components) {
  duration_amounts amounts;
  for (const auto& [unit, amount] : components) {
    if (!amount.is_in(types::number))
      fail(errors::wrong_argument, "{} must be a number, but is {}", unit, name_of(amount.type()));
    const auto number =
        amount.is(value_type::integer) ? static_cast<long double>(amount.as_integer()) : amount.as_number();
    if (!amounts.add(unit, number))
      fail(errors::invalid_argument, "A DURATION has no unit `{}`; use one such as days", unit);
  }
  return amounts.to_duration();
}

value component_of(const value& v, std::string_view name) {
  component found;
  if (v.is(value_type::duration)) {
    found = component_of(v.as_duration(), name);
  } else {
    const auto& t = v.as_temporal();
    const auto lower = ascii_lower(name);
    if (lower == "timezone" && !t.zone.name.empty()) return value::string(t.zone.name);
    if (has_zone(t.type) && (lower == "timezone" || lower == "offset"))
      return value::string(format_offset(t.zone.offset_seconds));
    if (has_date(t.type)) found = date_component(t.day, lower);
    if (!found && has_time(t.type)) found = time_component(t.nanos, lower);
    if (!found && has_zone(t.type)) found = zone_component(t, lower);
  }
  if (!found) fail(errors::invalid_argument, "Type {} has no component `{}`", name_of(v.type()), name);
  return value::integer(*found);
}

}  // namespace waggle::graph_query
