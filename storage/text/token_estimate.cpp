#include "storage/text/token_estimate.hpp"

#include <algorithm>

namespace waggle {
namespace {

constexpr std::size_t eighths = 8;

/// Prices a text byte by byte, in eighths of a token.
class token_meter {
 public:
  std::size_t price(unsigned char c) {
    const auto before = last_;
    last_ = c;
    if (c >= 0x80) return price_of_multibyte(c);
    if (is_digit(c)) return is_digit(before) ? eighths / 2 : eighths;
    if (!is_lower(c) && !is_upper(c)) return price_of_other(c);
    return price_of_letter(before, c) + surcharge_in_name(before);
  }

 private:
  std::size_t price_of_letter(unsigned char before, unsigned char c) {
    const bool continues = is_upper(before) || (is_lower(before) && is_lower(c));
    letters_ = continues ? letters_ + 1 : 1;
    if (!continues) return eighths;
    // A vocabulary has most short words whole.
    constexpr std::size_t whole_letters = 5, long_letters = 12;
    if (letters_ <= whole_letters) return is_upper(c) ? 1 : 0;
    return letters_ <= long_letters ? 2 : 4;
  }
  /// A vocabulary lacks most parts of identifiers and paths, such as those of `os.getcwd`, and spells them in pieces.
  std::size_t surcharge_in_name(unsigned char before) {
    constexpr std::string_view joiners = "_.(/-";
    constexpr std::size_t free_letters = 2, surcharge = 3;
    if (!is_lower(before) && !is_upper(before))
      name_letters_ = joiners.find(static_cast<char>(before)) == std::string_view::npos ? 0 : 1;
    else if (name_letters_ != 0)
      ++name_letters_;
    return name_letters_ > free_letters ? surcharge : 0;
  }
  static bool is_digit(unsigned char c) { return c >= '0' && c <= '9'; }
  static bool is_lower(unsigned char c) { return c >= 'a' && c <= 'z'; }
  static bool is_upper(unsigned char c) { return c >= 'A' && c <= 'Z'; }
  static std::size_t price_of_other(unsigned char c) {
    if (c == '\n') return eighths / 4;
    return c <= ' ' ? 0 : eighths;
  }
  /// An English vocabulary spells other scripts letter by letter. The first byte pays for its code point.
  static std::size_t price_of_multibyte(unsigned char c) { return c >= 0xC0 ? eighths : 0; }

  unsigned char last_ = ' ';
  std::size_t letters_ = 0;
  std::size_t name_letters_ = 0;
};

}  // namespace

std::size_t estimate_tokens(std::string_view text) {
  token_meter meter;
  std::size_t total = 0;
  for (const char c : text) total += meter.price(static_cast<unsigned char>(c));
  return (total + eighths - 1) / eighths;
}

std::size_t fitting_prefix(std::string_view text, std::size_t tokens, std::size_t bytes) {
  token_meter meter;
  std::size_t end = 0;
  for (std::size_t total = 0; end < std::min(bytes, text.size()); ++end) {
    total += meter.price(static_cast<unsigned char>(text[end]));
    if (total > tokens * eighths) break;
  }
  while (end > 0 && end < text.size() && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80) --end;
  return end;
}

}  // namespace waggle
