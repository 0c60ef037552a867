// Values as a typed request gives them, and as a typed index reads them.
#include <algorithm>

#include "base/text_out.hpp"
#include "storage/payload/predicate.hpp"

namespace waggle {
namespace {

/// Columns find a value by its text, so it must be spelled as the parser prints it.
std::string as_stored(const std::string& json) {
  json_parser parser;
  return parser.parse(json).value().to_text();
}

}  // namespace

std::optional<json_integer> json_integer::read_whole(const json_value& value) {
  if (value.is_integer() || !value.is_number()) return read(value);
  if (!is_whole_number(value.as_double())) return std::nullopt;
  const auto whole = static_cast<std::int64_t>(value.as_double());
  return json_integer{whole < 0, static_cast<std::uint64_t>(whole)};
}

void value_set::add(const match_value& value) {
  auto& json = texts_.emplace_back();
  std::visit([&json](auto one) { json_writer(json).value(one); }, value);
  if (const auto* text = std::get_if<std::string_view>(&value)) {
    strings_.emplace_back(*text);
    if (json.find('\\') != std::string::npos) json = as_stored(json);
  } else if (const auto* flag = std::get_if<bool>(&value)) {
    has_[*flag ? 1 : 0] = true;
  } else if (const auto* number = std::get_if<std::int64_t>(&value)) {
    integers_.push_back({*number < 0, static_cast<std::uint64_t>(*number)});
  } else {
    integers_.push_back({false, std::get<std::uint64_t>(value)});
  }
}

std::vector<long double> value_set::whole_floats() const {
  std::vector<long double> numbers;
  if (!whole_floats_) return numbers;
  for (const auto& one : integers_)
    if (const auto number = static_cast<std::int64_t>(one.bits); one.negative == (number < 0))
      numbers.push_back(static_cast<long double>(number));
  return numbers;
}

bool is_of_type(const json_value& value, index_type type) {
  if (type == index_type::keyword) return value.is_string();
  if (type == index_type::integer) return json_integer::read_whole(value).has_value();
  if (type == index_type::floating) return value.is_number();
  if (type == index_type::datetime) return value.is_string() && parse_instant(value.as_string());
  return true;
}

}  // namespace waggle
