#pragma once
// Reads the compact JSON of one value without a parser, since a range is looked for among many. Pure; any thread.
#include <charconv>
#include <optional>
#include <string_view>

#include "storage/payload/predicate.hpp"

namespace waggle::value_text {

template <class Number>
std::optional<long double> read_as(std::string_view text) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? std::optional<long double>(number) : std::nullopt;
}

inline std::optional<long double> integer_in(std::string_view text) {
  return text.front() == '-' ? read_as<std::int64_t>(text) : read_as<std::uint64_t>(text);
}

/// As `exact_number`.
inline std::optional<long double> number_in(std::string_view text) {
  if (const auto integer = integer_in(text)) return integer;
  return read_as<double>(text);
}

/// As `json_integer::read_whole`.
inline std::optional<long double> whole_number_in(std::string_view text) {
  if (const auto integer = integer_in(text)) return integer;
  const auto number = read_as<double>(text);
  return number && is_whole_number(static_cast<double>(*number)) ? number : std::nullopt;
}

/// Nothing in a time needs an escape.
inline std::optional<instant> time_in(std::string_view text) {
  return text.front() == '"' ? parse_instant(text.substr(1, text.size() - 2)) : std::nullopt;
}

}  // namespace waggle::value_text
