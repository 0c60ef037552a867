#pragma once
// The place in a statement's lexemes that the parsing functions share. They look ahead but never go back, so parsing
// takes linear time. One thread.
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "graph_query/syntax/clauses.hpp"
#include "graph_query/syntax/lexer.hpp"

namespace waggle::graph_query {

class cursor {
 public:
  explicit cursor(std::string_view statement) : statement_(statement), lexemes_(split_into_lexemes(statement)) {}

  const lexeme& peek(std::size_t ahead = 0) const;
  const lexeme& take();
  offset here() const { return peek().at; }
  /// From there to the end of the last lexeme taken.
  std::string_view text_since(offset start) const;

  /// `word` is a sign, or a keyword in any letter case.
  bool sees(std::string_view word, std::size_t ahead = 0) const;
  bool sees_name(std::size_t ahead = 0) const;
  /// How far ahead the lexeme after a bracketed group is, or 0 if no group opens there or it never closes.
  std::size_t past_group(std::string_view opening, std::size_t ahead) const;

  /// Takes the words, which spaces separate, if all of them are next.
  bool accept(std::string_view words);
  void expect(std::string_view words);
  [[noreturn]] void unexpected(std::string_view expected) const;

  std::string take_name(std::string_view expected);
  /// As in `db.labels`.
  std::string take_dotted_name(std::string_view expected);
  identifier take_variable();
  symbol take_symbol(std::string_view expected) { return make_symbol(take_name(expected)); }
  symbol make_symbol(std::string text) { return {std::move(text), symbol_count_++}; }
  std::uint32_t symbol_count() const { return symbol_count_; }

  /// One level of nesting, for as long as it lives. Inside it `|` joins labels, unless it ends the expression.
  class level {
   public:
    explicit level(cursor& in, bool bar_ends_expression = false);
    ~level();
    level(const level&) = delete;
    level& operator=(const level&) = delete;

   private:
    cursor& in_;
    bool bar_ended_outer_;
  };
  bool bar_ends_expression() const { return bar_ends_expression_; }

  /// The subquery expressions that were parsed so far.
  std::size_t subquery_count = 0;
  /// The height of the highest expression since this was last reset.
  std::size_t height_seen = 0;

 private:
  std::string_view statement_;
  std::vector<lexeme> lexemes_;
  std::size_t next_ = 0;
  std::size_t depth_ = 0;
  std::uint32_t symbol_count_ = 0;
  bool bar_ends_expression_ = false;
};

}  // namespace waggle::graph_query
