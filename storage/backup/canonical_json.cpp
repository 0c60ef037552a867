#include "storage/backup/canonical_json.hpp"

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

#include "base/text_out.hpp"

namespace waggle {
namespace {

/// ECMA-262 Number::toString.
template <class Float>
void append_number_as_script(std::string& out, Float value) {
  if (value == 0) {
    out += '0';
    return;
  }
  char text[32];
  const auto end = std::to_chars(text, text + sizeof text, value, std::chars_format::scientific).ptr;
  const char* at = text;
  if (*at == '-') out += *at++;
  const char* const e = std::find(at, static_cast<const char*>(end), 'e');
  std::string digits(1, *at);
  if (at + 1 < e) digits.append(at + 2, e);
  int exponent = 0;
  std::from_chars(e[1] == '+' ? e + 2 : e + 1, end, exponent);
  const int count = static_cast<int>(digits.size()), point = exponent + 1;
  if (count <= point && point <= 21) {
    out.append(digits).append(static_cast<std::size_t>(point - count), '0');
  } else if (0 < point && point <= 21) {
    out.append(digits, 0, static_cast<std::size_t>(point)).append(".").append(digits, static_cast<std::size_t>(point));
  } else if (-6 < point && point <= 0) {
    out.append("0.").append(static_cast<std::size_t>(-point), '0').append(digits);
  } else {
    out += digits[0];
    if (count > 1) out.append(".").append(digits, 1);
    out.append(exponent < 0 ? "e-" : "e+").append(std::to_string(exponent < 0 ? -exponent : exponent));
  }
}

/// By UTF-16 code units: what takes two of them stands before U+E000 and what follows it.
bool stands_before(std::string_view a, std::string_view b) {
  const auto order = [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte >= 0xf0 ? 2 * 0xed + 1 : 2 * byte;
  };
  return std::lexicographical_compare(a.begin(), a.end(), b.begin(), b.end(),
                                      [&](char x, char y) { return order(x) < order(y); });
}

}  // namespace

void append_canonical(std::string& out, std::string_view text) {
  // Two control characters have short forms here that our other JSON does not use.
  const auto at = text.find_first_of("\b\f");
  if (at == text.npos) return append_json_string(out, text);
  append_json_string(out, text.substr(0, at));
  out.pop_back();
  out += text[at] == '\b' ? "\\b" : "\\f";
  const auto rest = out.size();
  append_canonical(out, text.substr(at + 1));
  out.erase(rest, 1);
}

void append_canonical(std::string& out, std::span<const float> values) {
  out += '[';
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i > 0) out += ',';
    append_number_as_script(out, values[i]);
  }
  out += ']';
}

void append_canonical(std::string& out, const json_value& value) {
  if (value.is_object()) {
    std::vector<std::pair<std::string_view, json_value>> members;
    for (const auto [name, member] : value.as_object()) members.emplace_back(name, json_value(member));
    std::stable_sort(members.begin(), members.end(), [](const auto& a, const auto& b) { return stands_before(a.first, b.first); });
    out += '{';
    for (const auto& [name, member] : members) {
      if (out.back() != '{') out += ',';
      append_canonical(out, name);
      out += ':';
      append_canonical(out, member);
    }
    out += '}';
  } else if (value.is_array()) {
    bool first = true;
    out += '[';
    for (const auto element : value.as_array()) {
      if (!std::exchange(first, false)) out += ',';
      append_canonical(out, json_value(element));
    }
    out += ']';
  } else if (value.is_string()) {
    append_canonical(out, value.as_string());
  } else if (value.is_number() && !value.is_integer()) {
    append_number_as_script(out, value.as_double());
  } else {
    value.append_text(out);
  }
}

}  // namespace waggle
