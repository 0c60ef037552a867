#include "graph_query/temporal/iso8601.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <optional>

#include "graph_query/error.hpp"
#include "graph_query/temporal/calendar.hpp"
#include "graph_query/temporal/duration.hpp"
#include "graph_query/temporal/timeline.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

std::string format_date(std::int64_t day) {
  const auto f = fields_of(day);
  const char* sign = f.year < 0 ? "-" : f.year > 9999 ? "+" : "";
  return fmt::format("{}{:04}-{:02}-{:02}", sign, std::abs(f.year), f.month, f.day);
}

std::string format_time(std::int64_t nanos, time_style style) {
  const auto seconds = nanos / nanos_per_second;
  auto text = fmt::format("{:02}:{:02}", seconds / 3600, seconds / 60 % 60);
  if (style == time_style::full || nanos % (60 * nanos_per_second) != 0) text += fmt::format(":{:02}", seconds % 60);
  if (nanos % nanos_per_second == 0) return text;
  text += fmt::format(".{:09}", nanos % nanos_per_second);
  const std::string_view zeros = style == time_style::full ? "0" : "000";
  while (text.ends_with(zeros)) text.resize(text.size() - zeros.size());
  return text;
}

class iso_reader {
 public:
  iso_reader(std::string_view text, std::string_view what) : text_(text), rest_(text), what_(what) {}

  [[noreturn]] void refuse() const { fail(errors::invalid_argument, "Cannot read a {} from '{}'", what_, text_); }
  bool at_end() const { return rest_.empty(); }
  void expect_end() const {
    if (!at_end()) refuse();
  }
  bool accept(char c) {
    if (!equal_ignoring_case(rest_.substr(0, 1), {&c, 1})) return false;
    rest_.remove_prefix(1);
    return true;
  }
  void expect(char c) {
    if (!accept(c)) refuse();
  }
  /// 1 or -1, or 0 if there is none.
  int sign() { return accept('+') ? 1 : accept('-') ? -1 : 0; }
  std::size_t digits_ahead() const {
    return static_cast<std::size_t>(std::find_if_not(rest_.begin(), rest_.end(), is_digit) - rest_.begin());
  }

  std::int64_t number(std::size_t digits) {
    if (digits == 0 || digits > 18 || digits > digits_ahead()) refuse();
    std::int64_t result = 0;
    for (const char c : rest_.substr(0, digits)) result = result * 10 + (c - '0');
    rest_.remove_prefix(digits);
    return result;
  }
  std::int64_t one_or_two_digits() { return number(std::min<std::size_t>(digits_ahead(), 2)); }

  /// In billionths; 0 if there is none.
  std::int64_t fraction() {
    if (!accept('.') && !accept(',')) return 0;
    auto digits = digits_ahead();
    if (digits > 9) refuse();
    auto result = number(digits);
    for (; digits < 9; ++digits) result *= 10;
    return result;
  }

  std::int64_t date() {
    const int year_sign = sign();
    const auto year = year_sign != 0 ? year_sign * number(digits_ahead()) : number(4);
    const bool extended = accept('-');
    const auto has_next = [&] { return extended ? accept('-') : digits_ahead() > 0; };
    if (accept('W')) {
      const auto week = one_or_two_digits();
      return week_date(year, week, has_next() ? number(1) : 1);
    }
    if (accept('Q')) {
      const auto quarter = number(1);
      return quarter_date(year, quarter, has_next() ? one_or_two_digits() : 1);
    }
    if (digits_ahead() == 3) return ordinal_date(year, number(3));
    if (!extended && digits_ahead() == 0) return calendar_date(year, 1, 1);
    const auto month = one_or_two_digits();
    return calendar_date(year, month, has_next() ? one_or_two_digits() : 1);
  }

  std::int64_t time() {
    const auto [hour, minute, second] = clock_fields();
    return time_of_day(hour, minute.value_or(0), second.value_or(0), second ? fraction() : 0);
  }

  std::optional<std::int32_t> offset_seconds() {
    if (accept('Z')) return 0;
    const int direction = sign();
    if (direction == 0) return std::nullopt;
    const auto [hour, minute, second] = clock_fields();
    const auto seconds = time_of_day(hour, minute.value_or(0), second.value_or(0), 0) / nanos_per_second;
    if (seconds > 18 * 3600) fail(errors::out_of_range, "The offset in '{}' is more than 18 hours", text_);
    return static_cast<std::int32_t>(direction * seconds);
  }

  std::string zone_name() {
    if (!accept('[')) return {};
    if (rest_.size() < 2 || !rest_.ends_with(']')) refuse();
    std::string name(rest_.substr(0, rest_.size() - 1));
    rest_ = {};
    return name;
  }

 private:
  struct clock {
    std::int64_t hour;
    std::optional<std::int64_t> minute, second;
  };
  clock clock_fields() {
    clock c{one_or_two_digits(), {}, {}};
    if (accept(':') || digits_ahead() > 0) c.minute = number(2);
    if (c.minute && (accept(':') || digits_ahead() > 0)) c.second = number(2);
    return c;
  }

  std::string_view text_;
  std::string_view rest_;
  std::string_view what_;
};

struct designator {
  char letter;
  std::string_view unit;
};

/// Reads amounts such as "1.5D", whose letters must come in the given order. False if there is none.
bool read_amounts(iso_reader& in, std::initializer_list<designator> designators, duration_amounts& amounts) {
  const auto* next = designators.begin();
  for (;;) {
    const int sign = in.sign();
    if (sign == 0 && in.digits_ahead() == 0) return next != designators.begin();
    const long double direction = sign < 0 ? -1 : 1;
    const auto whole = direction * static_cast<long double>(in.number(in.digits_ahead()));
    const auto billionths = direction * static_cast<long double>(in.fraction());
    while (next != designators.end() && !in.accept(next->letter)) ++next;
    if (next == designators.end()) in.refuse();
    amounts.add(next->unit, whole);
    // The fraction of a second is added exactly, whatever the size of the other parts.
    if (next->letter == 'S') {
      amounts.nanos += billionths;
    } else {
      amounts.add(next->unit, billionths / 1e9L);
    }
    ++next;
  }
}

/// The alternative format, as in P2012-02-02T14:37:21.
duration read_duration_as_datetime(iso_reader& in) {
  const auto years = in.number(4);
  in.accept('-');
  const auto months = in_range("months", in.number(2), 0, 12);
  in.accept('-');
  const auto days = in_range("days", in.number(2), 0, 31);
  return make_duration(years * 12 + months, days, in.accept('T') ? in.time() : 0);
}

}  // namespace

std::string format_offset(std::int32_t seconds) {
  if (seconds == 0) return "Z";
  return (seconds < 0 ? "-" : "+") + format_time(std::abs(seconds) * nanos_per_second, time_style::brief);
}

std::string format_iso(const temporal& t, time_style style) {
  std::string text;
  if (has_date(t.type)) text = format_date(t.day);
  if (has_time(t.type)) text += (text.empty() ? "" : "T") + format_time(t.nanos, style);
  if (has_zone(t.type)) text += format_offset(t.zone.offset_seconds);
  if (!t.zone.name.empty()) text += "[" + t.zone.name + "]";
  return text;
}

std::string format_iso(const duration& d) {
  std::string text = "P";
  const auto append = [&](int128 amount, char letter) {
    if (amount != 0) text += fmt::format("{}{}", static_cast<std::int64_t>(amount), letter);
  };
  append(d.months / 12, 'Y');
  append(d.months % 12, 'M');
  append(d.days, 'D');
  const auto time = d.time_nanos();
  if (time == 0) return text == "P" ? "PT0S" : text;
  constexpr std::int64_t minute = 60 * nanos_per_second;
  text += 'T';
  append(time / minute / 60, 'H');
  append(time / minute % 60, 'M');
  const auto rest = std::abs(static_cast<std::int64_t>(time % minute));
  if (rest == 0) return text;
  text += fmt::format("{}{}.{:09}", time < 0 ? "-" : "", rest / nanos_per_second, rest % nanos_per_second);
  text.resize(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text + "S";
}

temporal parse_temporal(std::string_view text, value_type type) {
  iso_reader in(text, name_of(type));
  const auto day = has_date(type) ? in.date() : 0;
  const bool marked = has_time(type) && in.accept('T');
  const bool timed = marked || !has_date(type);
  const auto nanos = timed ? in.time() : 0;
  const auto stated = timed && has_zone(type) ? in.offset_seconds() : std::nullopt;
  auto name = type == value_type::datetime ? in.zone_name() : std::string();
  in.expect_end();
  const auto t = at_local(day, nanos, {stated.value_or(0), std::move(name)}, stated);
  if (stated && (*stated != t.zone.offset_seconds || nanos != t.nanos))
    fail(errors::invalid_argument, "The offset in '{}' is not the one that its zone has at that time", text);
  return narrowed(t, type);
}

duration parse_duration(std::string_view text) {
  iso_reader in(text, "DURATION");
  const bool negative = in.sign() < 0;
  in.expect('P');
  auto ahead = in;
  const auto digits = ahead.digits_ahead();
  if (digits == 4 || digits == 8) ahead.number(digits);
  duration result;
  if ((digits == 4 && ahead.accept('-')) || (digits == 8 && (ahead.at_end() || ahead.accept('T')))) {
    result = read_duration_as_datetime(in);
  } else {
    duration_amounts amounts;
    bool complete = read_amounts(in, {{'Y', "years"}, {'M', "months"}, {'W', "weeks"}, {'D', "days"}}, amounts);
    if (in.accept('T')) complete = read_amounts(in, {{'H', "hours"}, {'M', "minutes"}, {'S', "seconds"}}, amounts);
    if (!complete) in.refuse();
    result = amounts.to_duration();
  }
  in.expect_end();
  return negative ? negated(result) : result;
}

time_zone parse_zone(std::string_view text) {
  iso_reader in(text, "time zone");
  if (!text.empty() && text != "Z" && text[0] != '+' && text[0] != '-') {
    std::string name(text);
    std::ranges::replace(name, ' ', '_');
    return {0, std::move(name)};
  }
  const auto seconds = in.offset_seconds();
  if (!seconds) in.refuse();
  in.expect_end();
  return {*seconds, {}};
}

}  // namespace waggle::graph_query
