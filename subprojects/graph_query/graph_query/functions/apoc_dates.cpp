// APOC's functions on times that are counted since 1970, `apoc.date`. ICU reads Java's date patterns.
#include <unicode/simpletz.h>
#include <unicode/smpdtfmt.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/temporal/calendar.hpp"
#include "graph_query/temporal/iso8601.hpp"
#include "graph_query/temporal/timeline.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

constexpr std::int64_t nanos_per_milli = 1'000'000;
constexpr std::string_view plain_pattern = "yyyy-MM-dd HH:mm:ss";
constexpr std::string_view iso_pattern = "yyyy-MM-dd'T'HH:mm:ss.SSSXXX";

std::string_view text_or(const invocation& in, std::size_t i, std::string_view absent) {
  return in.has(i) ? std::string_view(in[i].as_string()) : absent;
}

std::int64_t millis_in(std::string_view unit) {
  constexpr auto units = std::to_array<std::pair<std::string_view, std::int64_t>>({{"ms", 1},
                                                                                   {"milli", 1},
                                                                                   {"millis", 1},
                                                                                   {"milliseconds", 1},
                                                                                   {"s", 1000},
                                                                                   {"second", 1000},
                                                                                   {"seconds", 1000},
                                                                                   {"m", 60'000},
                                                                                   {"minute", 60'000},
                                                                                   {"minutes", 60'000},
                                                                                   {"h", 3'600'000},
                                                                                   {"hour", 3'600'000},
                                                                                   {"hours", 3'600'000},
                                                                                   {"d", 86'400'000},
                                                                                   {"day", 86'400'000},
                                                                                   {"days", 86'400'000}});
  for (const auto& [name, millis] : units)
    if (equal_ignoring_case(name, unit)) return millis;
  fail(errors::invalid_argument, "Unknown unit '{}'; use ms, s, m, h or d", unit);
}

value whole_units(int128 count) {
  if (count > INT64_MAX || count < INT64_MIN) fail(errors::overflow, "The result does not fit a 64-bit integer");
  return value::integer(static_cast<std::int64_t>(count));
}

int128 converted_units(const value& count, std::string_view from, std::string_view to) {
  return int128{count.as_integer()} * millis_in(from) / millis_in(to);
}

time_zone zone_named(std::string_view name) {
  if (name.starts_with("GMT+") || name.starts_with("GMT-")) name.remove_prefix(3);
  return name.empty() ? time_zone() : parse_zone(name);
}

icu::UnicodeString short_text(std::string_view text) {
  constexpr std::size_t bytes_max = 256;
  if (text.size() > bytes_max) fail(errors::too_large, "A date or its pattern has at most {} bytes", bytes_max);
  return icu::UnicodeString::fromUTF8({text.data(), static_cast<std::int32_t>(text.size())});
}

/// Making one loads a locale's names, so a thread keeps its last. The offsets of zones are not ICU's.
icu::SimpleDateFormat& date_format(std::string_view pattern, const time_zone& zone) {
  thread_local std::unique_ptr<icu::SimpleDateFormat> format;
  budget::spend(50);
  if (!format) {
    UErrorCode status = U_ZERO_ERROR;
    auto made = std::make_unique<icu::SimpleDateFormat>(icu::UnicodeString(), icu::Locale::getUS(), status);
    if (U_FAILURE(status) != 0) throw std::bad_alloc();
    format = std::move(made);
  }
  format->applyPattern(short_text(pattern));
  const auto name = zone.name.empty() && zone.offset_seconds == 0 ? "UTC" : zone.name;
  format->setTimeZone(icu::SimpleTimeZone(zone.offset_seconds * 1000, short_text(name)));
  return *format;
}

value formatted(int128 millis, std::string_view pattern, std::string_view zone) {
  constexpr std::int64_t millis_max = 8'640'000'000'000'000;
  if (millis > millis_max || millis < -millis_max) fail(errors::out_of_range, "The time is too far from 1970");
  icu::UnicodeString text;
  UErrorCode status = U_ZERO_ERROR;
  date_format(pattern, at_instant(millis * nanos_per_milli, zone_named(zone)).zone)
      .format(static_cast<UDate>(millis), text, nullptr, status);
  if (U_FAILURE(status) != 0) fail(errors::invalid_argument, "Invalid date pattern '{}'", pattern);
  std::string out;
  return value::string(text.toUTF8String(out));
}

std::int64_t parsed_millis(std::string_view text, std::string_view pattern, std::string_view zone) {
  const auto read_at = [&](std::int32_t offset_seconds) {
    icu::ParsePosition position(0);
    const auto millis = date_format(pattern, {offset_seconds, {}}).parse(short_text(text), position);
    if (position.getIndex() == 0)
      fail(errors::invalid_argument, "The date '{}' does not fit the pattern '{}'", text, pattern);
    return static_cast<std::int64_t>(millis);
  };
  const auto local = read_at(0);
  constexpr std::int32_t other_offset = 3600;
  const bool has_own_zone = !zone.empty() && read_at(other_offset) == local;
  if (zone.empty() || has_own_zone) return local;
  const auto utc = at_instant(int128{local} * nanos_per_milli, {});
  return static_cast<std::int64_t>(at_local(utc.day, utc.nanos, zone_named(zone)).instant() / nanos_per_milli);
}

value format_time(const invocation& in) {
  return formatted(converted_units(in[0], text_or(in, 1, "ms"), "ms"), text_or(in, 2, plain_pattern),
                   text_or(in, 3, ""));
}

value parse_time(const invocation& in) {
  if (in[0].as_string().empty()) return {};
  const auto millis = parsed_millis(in[0].as_string(), text_or(in, 2, plain_pattern), text_or(in, 3, ""));
  return value::integer(millis / millis_in(text_or(in, 1, "ms")));
}

value from_iso(const invocation& in) {
  return whole_units(floor_div(parse_temporal(in[0].as_string(), value_type::datetime).instant(), nanos_per_milli));
}

}  // namespace

std::span<const function> apoc_date_functions() {
  using namespace types;
  using call = const invocation&;
  static constexpr auto table = std::to_array<function>({
      {"apoc.date.format", {integer, string, string, string}, string, format_time, 3},
      {"apoc.date.parse", {string, string, string, string}, integer, parse_time, 3},
      {"apoc.date.toISO8601",
       {integer, string},
       string,
       [](call in) { return formatted(converted_units(in[0], text_or(in, 1, "ms"), "ms"), iso_pattern, ""); },
       1},
      {"apoc.date.fromISO8601", {string}, integer, from_iso},
      {"apoc.date.convertFormat",
       {string, string, string},
       string,
       [](call in) {
         return formatted(parsed_millis(in[0].as_string(), in[1].as_string(), ""), text_or(in, 2, "yyyy-MM-dd"), "");
       },
       1},
      {"apoc.date.convert",
       {integer, string, string},
       integer,
       [](call in) { return whole_units(converted_units(in[0], in[1].as_string(), in[2].as_string())); }},
      {"apoc.date.add",
       {integer, string, integer, string},
       integer,
       [](call in) {
         return whole_units(in[0].as_integer() + converted_units(in[2], in[3].as_string(), in[1].as_string()));
       }},
      {"apoc.date.currentTimestamp",
       {},
       integer,
       [](call in) { return value::integer(in.env.statement_time / nanos_per_milli); }},
  });
  return table;
}

}  // namespace waggle::graph_query
