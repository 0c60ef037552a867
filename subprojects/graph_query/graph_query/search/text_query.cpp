#include "graph_query/search/text_query.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

class text_query_parser {
 public:
  explicit text_query_parser(std::string_view text) : text_(text) {}

  text_query parse() {
    auto whole = parse_group(std::nullopt, 0);
    if (!at_end()) refuse("')' closes nothing");
    return whole;
  }

 private:
  using presence = text_query::presence;
  using shape = text_query::shape;

  [[noreturn]] void refuse(std::string_view reason) const {
    fail(errors::invalid_argument,
         "Invalid full-text query at character {}: {}. A backslash makes a special character plain",
         1 + code_point_count(text_.substr(0, at_)), reason);
  }

  bool at_end() const { return at_ == text_.size(); }
  bool sees_one_of(std::string_view signs) const { return !at_end() && signs.find(text_[at_]) != signs.npos; }
  bool accept(char sign) {
    const bool found = !at_end() && text_[at_] == sign;
    if (found) ++at_;
    return found;
  }

  std::size_t space_length(std::size_t place) const {
    constexpr std::string_view ideographic_space = "\u3000";
    const auto rest = text_.substr(place);
    if (rest.starts_with(ideographic_space)) return ideographic_space.size();
    return !rest.empty() && std::string_view(" \t\r\n").find(rest[0]) != rest.npos ? 1 : 0;
  }
  bool is_gap(std::size_t place) const { return place == text_.size() || space_length(place) > 0; }
  bool ends_word(std::size_t place) const {
    return is_gap(place) || std::string_view("!():^[]\"{}~/").find(text_[place]) != text_.npos;
  }

  /// A sign that stands alone is punctuation.
  void skip_gaps() {
    while (!at_end() && (is_gap(at_) || (sees_one_of("+-!") && is_gap(at_ + 1))))
      at_ += std::max<std::size_t>(space_length(at_), 1);
  }

  bool accept_operator(std::string_view word) {
    if (!text_.substr(at_).starts_with(word) || !ends_word(at_ + word.size())) return false;
    at_ += word.size();
    skip_gaps();
    return true;
  }

  char take_character() {
    if (accept('\\')) {
      if (at_end()) refuse("nothing follows the backslash");
      if (sees_one_of("u")) refuse("\\u escapes are not supported");
    }
    return text_[at_++];
  }

  double take_number(double absent) {
    constexpr std::size_t length_max = 9;
    const auto first = at_;
    double number = 0;
    double scale = 1;
    for (; !at_end() && is_digit(text_[at_]); ++at_) number = number * 10 + (text_[at_] - '0');
    if (at_ == first) return absent;
    if (accept('.'))
      for (; !at_end() && is_digit(text_[at_]); ++at_, scale *= 10) number = number * 10 + (text_[at_] - '0');
    if (at_ - first > length_max) refuse("the number is too long");
    return number / scale;
  }

  text_query parse_phrase() {
    text_query phrase{.kind = shape::phrase, .pieces = {""}};
    while (!accept('"')) {
      if (at_end()) refuse("a phrase is never closed");
      phrase.pieces[0] += take_character();
    }
    if (accept('~')) phrase.edits = static_cast<unsigned>(take_number(0));
    return phrase;
  }

  text_query parse_regex() {
    text_query pattern{.kind = shape::regex, .pieces = {""}};
    while (!accept('/')) {
      if (at_end()) refuse("a regular expression is never closed");
      if (accept('\\')) pattern.pieces[0] += '\\';
      if (!at_end()) pattern.pieces[0] += text_[at_++];
    }
    return pattern;
  }

  /// `[a TO b]`, with `{` or `}` for a bound that is left out.
  text_query parse_range() {
    text_query range{.kind = shape::range, .pieces = {"", ""}, .wildcards = {text_[at_++]}};
    for (auto& bound : range.pieces) {
      while (!at_end() && is_gap(at_)) at_ += space_length(at_);
      if (&bound != range.pieces.data() && !accept_operator("TO")) refuse("a range has the form [a TO b]");
      while (!is_gap(at_) && !sees_one_of("]}")) bound += take_character();
    }
    skip_gaps();
    if (!sees_one_of("]}")) refuse("a range is never closed");
    range.wildcards += text_[at_++];
    return range;
  }

  text_query parse_word() {
    if (sees_one_of("[{")) return parse_range();
    if (accept('/')) return parse_regex();
    if (ends_word(at_) || sees_one_of("+-")) refuse("a word, a phrase or '(' is expected");
    text_query word{.kind = shape::words, .pieces = {""}};
    while (!ends_word(at_)) {
      if (sees_one_of("*?")) {
        memory_.add(2 * sizeof(std::string));
        word.kind = shape::wildcard;
        word.wildcards += text_[at_++];
        word.pieces.emplace_back();
      } else {
        word.pieces.back() += take_character();
      }
    }
    if (!accept('~')) return word;
    auto edits = take_number(2);
    // A fraction is the share of the word that must stay.
    if (edits > 0 && edits < 1)
      edits = std::min(
          std::floor((1 - static_cast<float>(edits)) * static_cast<double>(code_point_count(word.pieces[0]))), 2.0);
    if (word.kind == shape::wildcard) refuse("a word cannot have both wildcards and ~");
    if ((edits != 0 && edits != 1 && edits != 2) || !ends_word(at_))
      refuse("~ takes 0, 1 or 2 edits, or a similarity below 1");
    word.kind = shape::fuzzy;
    word.edits = static_cast<unsigned>(edits);
    return word;
  }

  text_query parse_clause(const std::optional<std::string>& field, std::size_t depth, bool may_name_field) {
    if (accept('(')) {
      auto group = parse_group(field, depth + 1);
      if (!accept(')')) refuse("'(' is never closed");
      return group;
    }
    auto clause = accept('"') ? parse_phrase() : parse_word();
    const bool names_all = clause.wildcards == "*" && clause.pieces[0].empty() && clause.pieces[1].empty();
    if (may_name_field && (clause.kind == shape::words || names_all) && accept(':')) {
      skip_gaps();
      return parse_clause(names_all ? std::nullopt : std::optional(clause.pieces[0]), depth, false);
    }
    if (field) memory_.add(field->size());
    clause.field = field;
    return clause;
  }

  /// As in Lucene, AND makes the clauses on both of its sides required, and OR changes nothing.
  text_query parse_group(const std::optional<std::string>& field, std::size_t depth) {
    if (depth > limits::text_query_nesting) refuse(fmt::format("groups nest at most {} deep", depth - 1));
    text_query group;
    auto& clauses = group.clauses;
    for (skip_gaps(); !at_end() && !sees_one_of(")"); skip_gaps()) {
      if (++clause_count_ > limits::text_query_clauses)
        refuse(fmt::format("a query has at most {} clauses", limits::text_query_clauses));
      const bool is_and = accept_operator("AND") || accept_operator("&&");
      const bool is_joined = is_and || accept_operator("OR") || accept_operator("||");
      if (is_joined && clauses.empty()) refuse("AND and OR need a clause before them");
      if (is_and && clauses.back().demand == presence::optional) clauses.back().demand = presence::required;
      const bool is_excluded = accept('-') || accept('!') || accept_operator("NOT");
      const bool is_required = !is_excluded && (accept('+') || is_and);
      auto clause = parse_clause(field, depth, true);
      clause.demand = is_excluded ? presence::excluded : is_required ? presence::required : presence::optional;
      if (accept('^')) clause.boost = take_number(-1);
      if (clause.boost < 0) refuse("^ takes a number");
      clauses.push_back(std::move(clause));
    }
    return group;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t clause_count_ = 0;
  reservation memory_;
};

}  // namespace

text_query parse_text_query(std::string_view text) {
  budget::spend(text.size() / 8);
  budget::require(2 * text.size());
  return text_query_parser(text).parse();
}

}  // namespace waggle::graph_query
