#include "storage/payload/uuid.hpp"

#include <array>
#include <utility>

namespace waggle {

std::optional<std::string> canonical_uuid(std::string_view text) {
  constexpr std::string_view urn = "urn:uuid:", layout = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  // A has_id scan calls this for every row, and branches on random digits are mispredicted.
  static constexpr auto lowercase_digits = [] {
    std::array<char, 256> table{};
    for (const char c : std::string_view("0123456789abcdefABCDEF"))
      table[static_cast<unsigned char>(c)] = static_cast<char>(c | 0x20);
    return table;
  }();
  if (text.size() == layout.size() + urn.size() && text.starts_with(urn)) text.remove_prefix(urn.size());
  if (text.size() == layout.size() + 2 && text.front() == '{' && text.back() == '}')
    text = text.substr(1, layout.size());
  const bool hyphenated = text.size() == layout.size();
  if (!hyphenated && text.size() != 32) return std::nullopt;
  std::string out(layout);
  std::size_t at = 0;
  for (char& c : out) {
    if (c == '-') {
      if (hyphenated && text[at++] != '-') return std::nullopt;
      continue;
    }
    c = lowercase_digits[static_cast<unsigned char>(text[at++])];
    if (c == 0) return std::nullopt;
  }
  return out;
}

std::vector<std::string> uuid_tokens(std::string_view text) {
  std::vector<std::string> tokens;
  if (auto uuid = canonical_uuid(text)) tokens.push_back(std::move(*uuid));
  return tokens;
}

}  // namespace waggle
