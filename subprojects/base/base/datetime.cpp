#include "base/datetime.hpp"

#include <cctz/time_zone.h>

#include <algorithm>

namespace waggle {
namespace {
constexpr std::int64_t femtoseconds_per_ns = 1'000'000;

/// The public cctz::parse has one count for seconds and their fraction, which cannot hold nanoseconds after 2262.
std::optional<instant> parse_as(const std::string& format, const std::string& text) {
  cctz::time_point<cctz::seconds> whole;
  cctz::detail::femtoseconds fraction;
  if (!cctz::detail::parse(format, text, cctz::utc_time_zone(), &whole, &fraction)) return std::nullopt;
  return instant{whole.time_since_epoch().count(), fraction.count() / femtoseconds_per_ns};
}
}  // namespace

std::optional<instant> parse_instant(std::string_view text, bool needs_offset) {
  // cctz would also take "24-1-1", white space and offsets with seconds.
  constexpr std::string_view shape = "0000-00-00T00:00:00";
  const auto fits = [](char c, char wanted) {
    return wanted == '0' ? c >= '0' && c <= '9' : c == wanted || (wanted == 'T' && (c == 't' || c == ' '));
  };
  if (text.size() != 10 && text.size() != 16 && text.size() < shape.size()) return std::nullopt;
  const auto head = text.substr(0, shape.size()), tail = text.substr(head.size());
  if (!std::equal(head.begin(), head.end(), shape.begin(), fits)) return std::nullopt;
  const auto offset = tail.substr(std::min(tail.find_first_not_of(".0123456789"), tail.size()));
  if (offset.size() > 6 || offset.find_first_not_of("Zz+-:0123456789") != offset.npos) return std::nullopt;
  if (needs_offset && offset.empty()) return std::nullopt;

  std::string full(text.substr(0, text.size() - offset.size()));
  full.append(shape.substr(head.size())).append(offset.empty() || offset == "z" ? "Z" : offset);
  full[10] = 'T';
  const bool leap_second = full.compare(17, 2, "60") == 0;  // cctz would move it to the next minute.
  if (leap_second) full.replace(17, 2, "59");
  static const std::string format = "%Y-%m-%dT%H:%M:%E*S%Ez";
  auto at = parse_as(format, full);
  if (at && leap_second) at->nanoseconds += 1'000'000'000;
  return at;
}

std::optional<std::int64_t> parse_http_date(std::string_view text) {
  for (const char* format : {"%a, %d %b %Y %H:%M:%S GMT", "%A, %d-%b-%y %H:%M:%S GMT", "%a %b %d %H:%M:%S %Y"})
    if (const auto at = parse_as(format, std::string(text))) return at->unix_seconds;
  return std::nullopt;
}

std::string format_instant(const std::string& format, instant at) {
  return cctz::detail::format(format, cctz::time_point<cctz::seconds>(cctz::seconds(at.unix_seconds)),
                              cctz::detail::femtoseconds(at.nanoseconds * femtoseconds_per_ns), cctz::utc_time_zone());
}

}  // namespace waggle
