#pragma once
// How a collection turns texts into the terms of its inverted index (docs/guides/languages.md). The terms reach disk,
// so a change of what a setting does needs a new setting. Pure; any thread.
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/function_ref.hpp"

namespace waggle {

/// The numbers are stored in postings.
enum class text_tokenizer : std::uint8_t {
  basic,     ///< Unicode words, as `scan_words` gives them
  standard,  ///< also elision, Korean particles, names like C++, and in documents the parts of identifiers
  code,      ///< also the parts of identifiers in queries, and parts at digits
};

/// A payload member whose words are indexed. They count `weight` times.
struct text_field {
  std::string key;
  std::uint8_t weight = 1;
  auto operator<=>(const text_field&) const = default;
};

/// Default-constructed, it is the analysis of collections that have no settings.
struct text_analysis {
  text_tokenizer tokenizer = text_tokenizer::basic;
  bool accent_folding = false;
  std::string language = "english";
  /// Sorted, as `scan_normalized_words` gives them; may be null. Only queries drop them, because phrases need them.
  std::shared_ptr<const std::vector<std::string>> stop_words = nullptr;
  /// Sorted. Null stands for `content` alone.
  std::shared_ptr<const std::vector<text_field>> fields = nullptr;

  /// Whether an index that was built with `other` serves this analysis.
  bool indexes_like(const text_analysis& other) const {
    return tokenizer == other.tokenizer && accent_folding == other.accent_folding && language == other.language &&
           (fields == other.fields || (fields && other.fields && *fields == *other.fields));
  }
};

/// Snowball's languages, then "korean" and "none", which have no stemmer.
const std::vector<std::string>& text_languages();

enum class text_role : std::uint8_t { document, query, phrase };
enum class token_kind : std::uint8_t {
  word,     ///< counts for the length of a text
  symbol,   ///< a name with its signs, such as "c++", beside its word
  variant,  ///< another form or a part of a word
};
/// `word` is empty for a second stem of the same word. Both views are valid during the call only.
using token_sink = function_ref<void(std::string_view word, std::string_view stem, token_kind kind)>;

/// Words come in text order. Every token of a text as a query or phrase is also one of it as a document.
void scan_tokens(std::string_view utf8, const text_analysis& analysis, text_role role, token_sink sink);
/// Only the words, unstemmed: what phrases and prefixes are compared with.
void scan_normalized_words(std::string_view utf8, const text_analysis& analysis,
                           function_ref<void(std::string_view word)> sink);

}  // namespace waggle
