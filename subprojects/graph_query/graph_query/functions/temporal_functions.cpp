#include <chrono>
#include <string>

#include "graph_query/error.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/temporal/calendar.hpp"
#include "graph_query/temporal/components.hpp"
#include "graph_query/temporal/iso8601.hpp"
#include "graph_query/temporal/timeline.hpp"

namespace waggle::graph_query {
namespace {

template <value_type Type>
value constructed(const invocation& in) {
  const auto now = in.env.statement_time;
  if (in.size() == 0) return value::of(narrowed(at_instant(now, {}), Type));
  if (in[0].is(value_type::string)) return value::of(parse_temporal(in[0].as_string(), Type));
  return value::of(in[0].is(value_type::map) ? from_components(Type, in[0].as_map(), now)
                                             : converted(Type, in[0], now));
}

template <value_type Type>
value truncation(const invocation& in) {
  const value_map none;
  const auto& components = in.size() > 2 ? in[2].as_map() : none;
  const auto now = in.env.statement_time;
  return value::of(
      truncated(Type, in[0].as_string(), in.has(1) ? in[1].as_temporal() : at_instant(now, {}), components, now));
}

std::int64_t transaction_clock(const environment& env) { return env.transaction_time; }
std::int64_t statement_clock(const environment& env) { return env.statement_time; }
std::int64_t realtime_clock(const environment& /*env*/) {
  return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
}

template <value_type Type, std::int64_t (*Clock)(const environment&)>
constexpr function clock_reading(std::string_view name) {
  const auto read = [](const invocation& in) {
    return value::of(
        narrowed(at_instant(Clock(in.env), in.size() == 0 ? time_zone() : parse_zone(in[0].as_string())), Type));
  };
  return {name, {types::string}, only(Type), read, 1, Clock == realtime_clock ? behaviour::varies : behaviour::strict};
}

template <value_type Type>
constexpr function constructor_of(std::string_view name) {
  return {name, {types::string | types::map | types::temporal}, only(Type), constructed<Type>, 1};
}

template <value_type Type>
constexpr function truncation_of(std::string_view name) {
  return {name, {types::string, types::temporal, types::map}, only(Type), truncation<Type>, 2};
}

template <between_in Unit>
constexpr function distance_in(std::string_view name) {
  return {name, {types::temporal, types::temporal}, types::duration, [](const invocation& in) {
            return value::of(between(in[0].as_temporal(), in[1].as_temporal(), Unit));
          }};
}

value duration_value(const invocation& in) {
  if (in[0].is(value_type::duration)) return in[0];
  return value::of(in[0].is(value_type::map) ? duration_from_components(in[0].as_map())
                                             : parse_duration(in[0].as_string()));
}

value from_epoch(const invocation& in) {
  const auto nanos = in_range("nanoseconds", in[1].as_integer(), 0, nanos_per_second - 1);
  return value::of(at_instant(int128{in[0].as_integer()} * nanos_per_second + nanos, {}));
}

value from_epoch_millis(const invocation& in) {
  return value::of(at_instant(int128{in[0].as_integer()} * 1'000'000, {}));
}

value epoch_millis(const invocation& in) { return value::integer(in.env.statement_time / 1'000'000); }

}  // namespace

std::span<const function> temporal_functions() {
  using enum value_type;
  static constexpr auto table = std::to_array<function>({
      constructor_of<date>("date"),
      constructor_of<local_time>("localtime"),
      constructor_of<time>("time"),
      constructor_of<local_datetime>("localdatetime"),
      constructor_of<datetime>("datetime"),
      truncation_of<date>("date.truncate"),
      truncation_of<local_time>("localtime.truncate"),
      truncation_of<time>("time.truncate"),
      truncation_of<local_datetime>("localdatetime.truncate"),
      truncation_of<datetime>("datetime.truncate"),
      clock_reading<date, transaction_clock>("date.transaction"),
      clock_reading<date, statement_clock>("date.statement"),
      clock_reading<date, realtime_clock>("date.realtime"),
      clock_reading<local_time, transaction_clock>("localtime.transaction"),
      clock_reading<local_time, statement_clock>("localtime.statement"),
      clock_reading<local_time, realtime_clock>("localtime.realtime"),
      clock_reading<time, transaction_clock>("time.transaction"),
      clock_reading<time, statement_clock>("time.statement"),
      clock_reading<time, realtime_clock>("time.realtime"),
      clock_reading<local_datetime, transaction_clock>("localdatetime.transaction"),
      clock_reading<local_datetime, statement_clock>("localdatetime.statement"),
      clock_reading<local_datetime, realtime_clock>("localdatetime.realtime"),
      clock_reading<datetime, transaction_clock>("datetime.transaction"),
      clock_reading<datetime, statement_clock>("datetime.statement"),
      clock_reading<datetime, realtime_clock>("datetime.realtime"),
      distance_in<between_in::all_units>("duration.between"),
      distance_in<between_in::months>("duration.inMonths"),
      distance_in<between_in::days>("duration.inDays"),
      distance_in<between_in::seconds>("duration.inSeconds"),
      {"duration", {types::string | types::map | types::duration}, types::duration, duration_value},
      {"datetime.fromEpoch", {types::integer, types::integer}, only(datetime), from_epoch},
      {"datetime.fromEpochMillis", {types::integer}, only(datetime), from_epoch_millis},
      {"timestamp", {}, types::integer, epoch_millis},
  });
  return table;
}

}  // namespace waggle::graph_query
