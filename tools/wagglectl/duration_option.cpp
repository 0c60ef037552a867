#include "tools/wagglectl/duration_option.hpp"

#include <charconv>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

namespace waggle::ctl {
namespace {
std::optional<std::uint64_t> parse_duration_ms(std::string_view text) {
  static const std::map<std::string_view, std::uint64_t> units = {
      {"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}, {"w", 604'800'000}};
  std::uint64_t total = 0;
  while (!text.empty()) {
    std::uint64_t count = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    const auto unit = units.find(text.substr(0, text.find_first_of("0123456789")));
    if (error != std::errc{} || unit == units.end()) return std::nullopt;
    if (__builtin_mul_overflow(count, unit->second, &count) || __builtin_add_overflow(total, count, &total))
      return std::nullopt;
    text.remove_prefix(unit->first.size());
  }
  return total;
}

CLI::Validator duration_in(std::uint64_t unit_ms, const char* unit_name) {
  const auto convert = [unit_ms, unit_name](std::string& text) -> std::string {
    if (CLI::Number(text).empty()) return {};
    const auto ms = parse_duration_ms(text);
    if (!ms)
      return "'" + text + "' is not a duration; give a number of " + unit_name +
             ", or whole numbers with the units s, m, h, d or w, such as 1d12h";
    if (*ms % unit_ms != 0) return "'" + text + "' is not a whole number of " + unit_name;
    text = std::to_string(*ms / unit_ms);
    return {};
  };
  return {convert, ""};
}
}  // namespace

CLI::Validator as_seconds() { return duration_in(1000, "seconds"); }
CLI::Validator as_hours() { return duration_in(3'600'000, "hours"); }

}  // namespace waggle::ctl
