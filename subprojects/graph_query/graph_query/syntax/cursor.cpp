#include "graph_query/syntax/cursor.hpp"

#include <algorithm>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

std::string_view take_word(std::string_view& words) {
  const auto word = words.substr(0, words.find(' '));
  words.remove_prefix(std::min(words.size(), word.size() + 1));
  return word;
}

/// For what people bring from SQL and from other versions of Cypher.
std::string_view hint_at(const cursor& in) {
  if (in.sees("NOT") && in.sees("IN", 1)) return "; write NOT x IN list";
  if (in.sees("GROUP")) return "; the columns without aggregates are the grouping keys";
  if (in.sees("LOAD")) return "; LOAD CSV is not supported, so UNWIND a parameter";
  if (in.sees("DATABASE")) return "; a tenant has one database, and cannot create or drop any";
  return {};
}

}  // namespace

const lexeme& cursor::peek(std::size_t ahead) const { return lexemes_[std::min(next_ + ahead, lexemes_.size() - 1)]; }

const lexeme& cursor::take() {
  budget::spend();
  const auto& l = peek();
  ++next_;
  return l;
}

std::string_view cursor::text_since(offset start) const {
  const auto& last = lexemes_[next_ - 1];
  const auto text = statement_.substr(start, last.at + last.text.size() - start);
  // The syntax tree keeps a copy, and nested subqueries each keep one of the same text.
  budget::spend_on_bytes(text.size());
  budget::charge(text.size());
  return text;
}

bool cursor::sees(std::string_view word, std::size_t ahead) const {
  return equal_ignoring_case(peek(ahead).text, word);
}

bool cursor::sees_name(std::size_t ahead) const {
  return peek(ahead).kind == lexeme_kind::name || peek(ahead).kind == lexeme_kind::quoted_name;
}

std::size_t cursor::past_group(std::string_view opening, std::size_t ahead) const {
  return sees(opening, ahead) && peek(ahead).closes_after > 0 ? ahead + peek(ahead).closes_after + 1 : 0;
}

bool cursor::accept(std::string_view words) {
  std::size_t count = 0;
  while (!words.empty())
    if (!sees(take_word(words), count++)) return false;
  next_ += count;
  return true;
}

void cursor::expect(std::string_view words) {
  while (!words.empty())
    if (const auto word = take_word(words); !accept(word)) unexpected("'" + std::string(word) + "'");
}

void cursor::unexpected(std::string_view expected) const {
  if (peek().kind == lexeme_kind::end)
    fail_at(here(), errors::unexpected_syntax, "Expected {}, but the statement ends", expected);
  const auto shown = peek().text.substr(0, byte_offset(peek().text, 40));
  fail_at(here(), errors::unexpected_syntax, "Expected {}, but found '{}'{}", expected, shown, hint_at(*this));
}

std::string cursor::take_name(std::string_view expected) {
  if (!sees_name()) unexpected(expected);
  if (peek().text.size() > limits::name_bytes)
    fail_at(here(), errors::too_large, "A name has at most {} bytes", limits::name_bytes);
  return unquoted(take());
}

std::string cursor::take_dotted_name(std::string_view expected) {
  auto name = take_name(expected);
  while (accept(".")) name += "." + take_name(expected);
  return name;
}

identifier cursor::take_variable() {
  const auto at = here();
  auto name = take_name("a variable");
  if (name.empty()) fail_at(at, errors::unexpected_syntax, "A variable's name cannot be empty");
  return {std::move(name), at};
}

cursor::level::level(cursor& in, bool bar_ends_expression)
    : in_(in), bar_ended_outer_(std::exchange(in.bar_ends_expression_, bar_ends_expression)) {
  if (++in.depth_ > limits::nesting)
    fail_at(in.here(), errors::too_complex, "Expressions and subqueries nest at most {} deep", limits::nesting);
}

cursor::level::~level() {
  --in_.depth_;
  in_.bar_ends_expression_ = bar_ended_outer_;
}

}  // namespace waggle::graph_query
