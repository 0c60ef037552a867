#pragma once
// Spelling rules of languages and of identifiers, shared by collections and payload text indexes. Text is UTF-8. Pure;
// any thread.
#include <string>
#include <string_view>

namespace waggle {

/// Lowercases the two capitals as Turkish does: I becomes ı, and İ becomes i.
std::string with_turkish_i(std::string_view text);
/// Case folding turns İ into i and a combining dot; this removes that dot.
std::string without_dot_on_i(std::string_view folded);
/// For a lowercase word: Latin and Greek letters lose their diacritics, ё becomes е, and Arabic and Hebrew lose their
/// vowel marks. Other scripts stay, because their marks tell letters apart. Never empty unless `word` is.
std::string without_accents(std::string_view word);
/// For a lowercase word: drops an elided French, Italian or Catalan article, pronoun or preposition, as in l'avion.
std::string_view without_elision(std::string_view word);
/// Removes one particle from the end of a Korean word, as 에서 from 도서관에서. False if there is none.
bool strip_korean_particle(std::string_view& word);

/// The first part of a run of letters and digits: "get" of "getUserName", "HTTP" of "HTTPServer". With `at_digits`,
/// also "sha" of "sha256".
std::string_view camel_case_part(std::string_view run, bool at_digits);
/// The signs at the start of `behind` that belong to the name `run`: "++" of C++, "#" of F#. Empty if there are none.
std::string_view name_signs(std::string_view run, std::string_view behind);

}  // namespace waggle
