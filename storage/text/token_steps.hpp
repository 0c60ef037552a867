#pragma once
// The steps of a field analyzer that need ICU or libstemmer. Text is valid UTF-8. Any thread.
#include <cstdint>
#include <string>
#include <string_view>

#include "storage/text/analyzer.hpp"

namespace waggle {

enum class token_separator : std::uint8_t { whitespace, punctuation, non_alphanumeric };

/// Passes each non-empty run of characters between separators to `sink`.
void split_text(std::string_view text, token_separator separator, word_sink sink);

/// Unicode's lowercase mapping, independent of the locale.
void lowercase_token(std::string& token);
/// Replaces the Latin letters and the punctuation that have an ASCII equivalent: "Straße" becomes "Strasse".
void fold_token_to_ascii(std::string& token);
/// For a lowercase token: Latin, Greek, Arabic and Hebrew letters lose their combining marks, and æ and œ become two
/// letters. Strokes, as in ø, stay.
void drop_token_accents(std::string& token);

/// `language` is an English name or an ISO 639 code, in lowercase.
bool has_stemmer(const std::string& language);
/// Requires `has_stemmer(language)`.
void stem_token(std::string& token, const std::string& language);

}  // namespace waggle
