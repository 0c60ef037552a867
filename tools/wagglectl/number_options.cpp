#include "tools/wagglectl/number_options.hpp"

#include <charconv>
#include <cstdint>
#include <string>
#include <system_error>

#include "config/values.hpp"

namespace waggle::ctl {
namespace {

template <class Integer>
void require_decimal(CLI::Option& option, const char* expected) {
  const auto canonical = [](const std::string& text) {
    Integer number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc{} && end == text.data() + text.size() ? std::to_string(number) : std::string();
  };
  // The transform runs before the option's own validators, and the check after those that convert units.
  option.transform([canonical](const std::string& text) { return canonical(text).empty() ? text : canonical(text); });
  option.check([canonical, expected](const std::string& text) {
    return canonical(text).empty() ? "'" + text + "' is not " + expected : std::string();
  });
}

}  // namespace

void require_decimal_integers(CLI::App& app) {
  for (auto* option : app.get_options()) {
    if (option->get_items_expected_max() == 0) continue;
    const auto described = option->get_type_name();
    const auto type = described.substr(0, described.find(':'));
    if (type == "UINT") require_decimal<std::uint64_t>(*option, "a decimal whole number from 0 to 2^64 - 1");
    if (type == "INT") require_decimal<std::int64_t>(*option, "a decimal whole number");
  }
  for (auto* command : app.get_subcommands([](CLI::App*) { return true; })) require_decimal_integers(*command);
}

CLI::Validator as_bytes() {
  const auto convert = [](std::string& text) -> std::string {
    if (text.find_first_not_of("0123456789") == std::string::npos) return {};
    const auto size = read_value({.kind = value_kind::size, .unit = "B"}, {.text = text});
    if (!size) return size.error().message;
    text = std::to_string(size->integer);
    return {};
  };
  return {convert, ""};
}

}  // namespace waggle::ctl
