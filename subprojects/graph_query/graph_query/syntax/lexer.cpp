#include "graph_query/syntax/lexer.hpp"

#include <charconv>
#include <cmath>
#include <cstdlib>
#include <tao/pegtl/ascii.hpp>
#include <tao/pegtl/memory_input.hpp>
#include <tao/pegtl/parse.hpp>
#include <tao/pegtl/rules.hpp>

#include "graph_query/budget.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

namespace lexical {
using namespace tao::pegtl;

template <bool (*Accepts)(char32_t)>
struct code_point {
  using rule_t = code_point;
  using subs_t = empty_list;

  template <class Input>
  static bool match(Input& in) {
    std::string_view rest(in.current(), in.size());
    const auto c = take_code_point(rest);
    if (!c || !Accepts(*c)) return false;
    in.bump(in.size() - rest.size());
    return true;
  }
};

using name_part = code_point<is_identifier_part>;
using digits = plus<digit>;
template <char Quote>
using quoted = seq<one<Quote>, until<one<Quote>, sor<seq<one<'\\'>, any>, any>>>;

struct comment : sor<seq<two<'/'>, until<eolf>>, seq<string<'/', '*'>, until<string<'*', '/'>>>> {};
struct spacing : star<sor<code_point<is_whitespace>, comment>> {};
struct name : seq<code_point<is_identifier_start>, star<name_part>> {};
struct backticked : plus<one<'`'>, until<one<'`'>>> {};
struct text : sor<quoted<'\''>, quoted<'"'>> {};
struct exponent : seq<one<'e', 'E'>, opt<one<'+', '-'>>, digits> {};
struct decimal : seq<sor<seq<digits, opt<one<'.'>, digits>>, seq<one<'.'>, digits>>, opt<exponent>> {};
struct number : seq<decimal, star<name_part>> {};
struct sign : sor<two<'.'>, seq<one<'<', '>', '!', '+'>, one<'='>>, string<'<', '>'>, string<'=', '~'>,
                  one<'(', ')', '[', ']', '{', '}', ',', '.', ':', ';', '|', '&', '!', '$', '=', '<', '>', '+', '-',
                      '*', '/', '%', '^'>> {};

/// The length of what the rule matches at the start of the text, or 0.
template <class Rule>
std::size_t length_of(std::string_view source) {
  memory_input<tracking_mode::lazy, eol::lf_crlf, const char*> in(source.data(), source.data() + source.size(), "");
  return parse<Rule>(in) ? source.size() - in.size() : 0;
}

}  // namespace lexical

lexeme next_lexeme(std::string_view rest, offset at) {
  using namespace lexical;
  const auto found = [&](lexeme_kind kind, std::size_t length) { return lexeme{kind, at, 0, rest.substr(0, length)}; };
  if (rest.starts_with("/*")) fail_at(at, errors::unexpected_syntax, "This comment is never closed");
  if (const auto length = length_of<name>(rest)) return found(lexeme_kind::name, length);
  if (const auto length = length_of<number>(rest)) return found(lexeme_kind::number, length);
  if (const auto length = length_of<sign>(rest)) return found(lexeme_kind::sign, length);
  if (const auto length = length_of<text>(rest)) return found(lexeme_kind::string, length);
  if (const auto length = length_of<backticked>(rest)) return found(lexeme_kind::quoted_name, length);
  if (rest[0] == '\'' || rest[0] == '"' || rest[0] == '`')
    fail_at(at, errors::unexpected_syntax, "This {} is never closed", rest[0]);
  const auto c = static_cast<std::uint32_t>(*take_code_point(rest));
  if (c > ' ' && c < 0x7f) fail_at(at, errors::unexpected_syntax, "Unexpected character '{}'", static_cast<char>(c));
  fail_at(at, errors::invalid_character, "Unexpected character U+{:04X}", c);
}

void check_encoding(std::string_view statement) {
  for (auto rest = statement; !rest.empty();)
    if (!take_code_point(rest))
      fail_at(static_cast<offset>(statement.size() - rest.size()), errors::invalid_character, "The text is not UTF-8");
}

/// Reads the digits of a \u or \U escape from the start of `rest`.
char32_t take_hex_digits(std::string_view& rest, std::size_t count, offset at) {
  std::uint32_t code = 0;
  const auto digits = rest.substr(0, count);
  const auto* end = digits.data() + digits.size();
  if (digits.size() < count || std::from_chars(digits.data(), digits.data() + digits.size(), code, 16).ptr != end)
    fail_at(at, errors::invalid_unicode_literal, "This Unicode escape needs {} hexadecimal digits", count);
  rest.remove_prefix(count);
  return code;
}

char32_t take_unicode_escape(std::string_view& rest, std::size_t digits, offset at) {
  auto c = take_hex_digits(rest, digits, at);
  if (c >= 0xd800 && c < 0xdc00 && rest.starts_with("\\u")) {
    rest.remove_prefix(2);
    const auto low = take_hex_digits(rest, 4, at);
    if (low >= 0xdc00 && low < 0xe000) c = 0x10000 + ((c - 0xd800) << 10) + (low - 0xdc00);
  }
  if ((c >= 0xd800 && c < 0xe000) || c > 0x10ffff)
    fail_at(at, errors::invalid_unicode_literal, "This escape is not a Unicode character");
  return c;
}

std::string unescaped(std::string_view rest, offset end) {
  constexpr std::string_view escapes = "\\'\"`bfnrt";
  constexpr std::string_view meanings = "\\'\"`\b\f\n\r\t";
  std::string out;
  for (auto plain = rest.find('\\'); plain != std::string_view::npos; plain = rest.find('\\')) {
    const auto at = static_cast<offset>(end - rest.size() + plain);
    const char c = rest[plain + 1];
    out += rest.substr(0, plain);
    rest.remove_prefix(plain + 2);
    if (c == 'u' || c == 'U') {
      append_code_point(out, take_unicode_escape(rest, c == 'u' ? 4 : 8, at));
    } else if (const auto known = escapes.find(c); known != std::string_view::npos) {
      out += meanings[known];
    } else {
      // Regular expressions are commonly written with single backslashes, as in '\d+'.
      out.append({'\\', c});
    }
  }
  return out.append(rest);
}

value float_value(const lexeme& number, bool negative) {
  double d = 0;
  const auto text = number.text;
  if (std::from_chars(text.data(), text.data() + text.size(), d).ec != std::errc())
    d = std::strtod(std::string(text).c_str(), nullptr);
  if (std::isinf(d)) fail_at(number.at, errors::float_literal_overflow, "{} is too large for a float", number.text);
  return value::floating(negative ? -d : d);
}

}  // namespace

std::vector<lexeme> split_into_lexemes(std::string_view statement) {
  check_encoding(statement);
  std::vector<lexeme> lexemes;
  std::vector<std::size_t> open;
  for (auto rest = statement;;) {
    budget::spend();
    rest.remove_prefix(lexical::length_of<lexical::spacing>(rest));
    if (rest.empty()) break;
    const auto l = next_lexeme(rest, static_cast<offset>(statement.size() - rest.size()));
    rest.remove_prefix(l.text.size());
    if (l.text == "(" || l.text == "[" || l.text == "{") open.push_back(lexemes.size());
    if ((l.text == ")" || l.text == "]" || l.text == "}") && !open.empty()) {
      lexemes[open.back()].closes_after = static_cast<std::uint32_t>(lexemes.size() - open.back());
      open.pop_back();
    }
    budget::charge(sizeof(lexeme));
    lexemes.push_back(l);
  }
  lexemes.push_back({lexeme_kind::end, static_cast<offset>(statement.size()), 0, {}});
  return lexemes;
}

value number_value(const lexeme& number, bool negative) {
  auto digits = number.text;
  const int base = digits.starts_with("0x") || digits.starts_with("0X") ? 16 : digits.starts_with("0o") ? 8 : 10;
  if (base != 10) digits.remove_prefix(2);
  std::uint64_t magnitude = 0;
  const auto [end, status] = std::from_chars(digits.data(), digits.data() + digits.size(), magnitude, base);
  if (digits.empty() || end != digits.data() + digits.size()) {
    if (lexical::length_of<lexical::decimal>(number.text) == number.text.size()) return float_value(number, negative);
    fail_at(number.at, errors::invalid_number, "{} is not a number", number.text);
  }
  if (base == 10 && digits.size() > 1 && digits[0] == '0')
    fail_at(number.at, errors::invalid_number, "{} is ambiguous; drop the leading zero, or write 0o for octal", digits);
  if (status != std::errc() || magnitude > std::uint64_t{INT64_MAX} + (negative ? 1 : 0))
    fail_at(number.at, errors::integer_literal_overflow, "{} does not fit a 64-bit integer", number.text);
  return value::integer(static_cast<std::int64_t>(negative ? 0 - magnitude : magnitude));
}

std::string unquoted(const lexeme& l) {
  if (l.kind != lexeme_kind::string && l.kind != lexeme_kind::quoted_name) return std::string(l.text);
  const auto inner = l.text.substr(1, l.text.size() - 2);
  if (l.kind == lexeme_kind::string) return unescaped(inner, static_cast<offset>(l.at + 1 + inner.size()));
  std::string name;
  for (std::size_t i = 0; i < inner.size(); i += inner[i] == '`' ? 2 : 1) name += inner[i];
  return name;
}

}  // namespace waggle::graph_query
