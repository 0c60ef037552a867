#pragma once
// What a text that is a query asks for beside its words. Pure; any thread.
//
// "Exact phrases" stand between double quotes with blanks (or the text's ends) around them. The words of each must be
// in every result, side by side. Where one quote of the text stands otherwise, as in code, JSON or 5" pipes, all quotes
// are plain; so is a phrase without words or with more than phrase_words_max, and what comes behind the first
// phrases_max.
//
// begin* stands for all words that begin so, as they are written, not their other forms. One asterisk is the last of
// the characters between two blanks, right behind a letter, a digit or _; all others are plain, and so is what comes
// behind the first beginnings_max.
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/text/document_terms.hpp"

namespace waggle {

inline constexpr std::size_t phrases_max = 8;
inline constexpr std::size_t phrase_words_max = 128;
inline constexpr std::size_t beginnings_max = 8;

/// Without their quotes; they point into the text.
std::vector<std::string_view> phrases_in(std::string_view text);

/// The terms of a text with these phrases: theirs come first and are required, those of beginnings come last. Length
/// and fingerprint are of the whole text, so that a document equal to it is known.
query_terms analyze_query(std::string_view text, std::span<const std::string_view> phrases,
                          const text_analysis& analysis = {});

/// Looks for phrases in texts, in one pass over the words of each (Knuth, Morris, Pratt 1977).
class phrase_matcher {
 public:
  explicit phrase_matcher(std::span<const std::string_view> phrases, text_analysis analysis = {});
  bool empty() const { return phrases_.empty(); }
  /// Whether all of them are in the text.
  bool matches(std::string_view text) const;
  /// Whether each is in one of the texts.
  bool matches_any(std::span<const std::string> texts) const;

 private:
  struct phrase {
    std::vector<std::string> words;
    std::vector<std::size_t> borders;  ///< for each word: how many of the first words end there, too
    std::size_t next(std::size_t matched, std::string_view word) const;
  };
  /// Goes on with the phrases of which not all words are `matched`. True if none is left.
  bool scan(std::string_view text, std::vector<std::size_t>& matched) const;
  text_analysis analysis_;
  std::vector<phrase> phrases_;
};

}  // namespace waggle
