#include "storage/text/word_forms.hpp"

#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>
#include <unicode/uscript.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <stdexcept>

namespace waggle {
namespace {

bool is_small_letter(char c) { return c >= 'a' && c <= 'z'; }
bool is_capital_letter(char c) { return c >= 'A' && c <= 'Z'; }
bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

void replace_every(std::string& text, std::string_view from, std::string_view to) {
  if (text.find(from) == std::string::npos) return;
  std::string out;
  std::size_t done = 0;
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, done)) {
    out.append(text, done, at - done).append(to);
    done = at + from.size();
  }
  text = out.append(text, done);
}

/// Letters whose stroke or ligature Unicode does not decompose.
std::u16string_view plain_letters(UChar32 c) {
  switch (c) {
    case U'æ': return u"ae";
    case U'œ': return u"oe";
    case U'þ': return u"th";
    case U'ð':
    case U'đ': return u"d";
    case U'ħ': return u"h";
    case U'ı': return u"i";
    case U'ł': return u"l";
    case U'ø': return u"o";
    case U'ŧ': return u"t";
    default: return {};
  }
}

bool is_optional_mark(UChar32 c) {
  constexpr UChar32 tatweel = 0x640;
  const bool combining = c >= 0x300 && c <= 0x36F;
  const bool hebrew_or_arabic = c >= 0x591 && c <= 0x670 && u_charType(c) == U_NON_SPACING_MARK;
  return combining || hebrew_or_arabic || c == tatweel;
}

UChar32 base_letter(UChar32 c) {
  UErrorCode status = U_ZERO_ERROR;
  const auto script = uscript_getScript(c, &status);
  if (script != USCRIPT_LATIN && script != USCRIPT_GREEK && c != U'ё') return c;
  const auto* decomposer = icu::Normalizer2::getNFDInstance(status);
  if (U_FAILURE(status)) throw std::runtime_error(std::string("ICU cannot load NFD: ") + u_errorName(status));
  icu::UnicodeString parts;
  return decomposer->getDecomposition(c, parts) ? parts.char32At(0) : c;
}

/// Some particles have two forms, chosen by whether the syllable before them ends in a consonant. Checking that keeps
/// nouns whole that only end like one, such as 사과.
enum class follows : std::uint8_t { any, consonant, vowel, vowel_or_l };
struct korean_particle {
  std::string_view text;
  follows syllable = follows::any;
};
// Longer ones first.
constexpr auto korean_particles = std::to_array<korean_particle>({
    {"에게서"},
    {"한테서"},
    {"으로서", follows::consonant},
    {"으로써", follows::consonant},
    {"에서"},
    {"에게"},
    {"한테"},
    {"께서"},
    {"부터"},
    {"까지"},
    {"처럼"},
    {"보다"},
    {"마다"},
    {"조차"},
    {"마저"},
    {"으로", follows::consonant},
    {"이나", follows::consonant},
    {"이랑", follows::consonant},
    {"로서", follows::vowel_or_l},
    {"로써", follows::vowel_or_l},
    {"은", follows::consonant},
    {"을", follows::consonant},
    {"이", follows::consonant},
    {"과", follows::consonant},
    {"는", follows::vowel},
    {"를", follows::vowel},
    {"가", follows::vowel},
    {"와", follows::vowel},
    {"랑", follows::vowel},
    {"로", follows::vowel_or_l},
    {"에"},
    {"의"},
    {"도"},
    {"만"},
    {"들"},
});

bool takes_particle(std::string_view noun, follows syllable) {
  constexpr unsigned first_syllable = 0xAC00, last_syllable = 0xD7A3, finals = 28, final_l = 8;
  const auto byte = [noun](std::size_t back) -> unsigned {
    return static_cast<unsigned char>(noun[noun.size() - back]);
  };
  if (noun.empty()) return false;
  // The spelling of a foreign name does not tell its last sound.
  if (byte(1) < 0x80) return true;
  if (noun.size() < 3 || (byte(3) & 0xF0U) != 0xE0) return false;
  const unsigned last = (byte(3) & 0x0FU) << 12U | (byte(2) & 0x3FU) << 6U | (byte(1) & 0x3FU);
  if (last < first_syllable || last > last_syllable) return false;
  const auto consonant = (last - first_syllable) % finals;
  switch (syllable) {
    case follows::consonant: return consonant != 0;
    case follows::vowel: return consonant == 0;
    case follows::vowel_or_l: return consonant == 0 || consonant == final_l;
    case follows::any: break;
  }
  return true;
}

}  // namespace

std::string with_turkish_i(std::string_view text) {
  std::string out(text);
  replace_every(out, "İ", "i");
  replace_every(out, "I\u0307", "i");
  replace_every(out, "I", "ı");
  return out;
}

std::string without_dot_on_i(std::string_view folded) {
  std::string out(folded);
  replace_every(out, "i\u0307", "i");
  return out;
}

std::string without_accents(std::string_view word) {
  const auto text = icu::UnicodeString::fromUTF8(icu::StringPiece(word.data(), static_cast<std::int32_t>(word.size())));
  icu::UnicodeString plain;
  for (std::int32_t at = 0; at < text.length(); at = text.moveIndex32(at, 1)) {
    const UChar32 c = text.char32At(at);
    if (is_optional_mark(c)) continue;
    const UChar32 base = c < 0x80 ? c : base_letter(c);
    const auto letters = plain_letters(base);
    for (const char16_t letter : letters) plain.append(letter);
    if (letters.empty()) plain.append(base);
  }
  std::string out;
  plain.toUTF8String(out);
  return out.empty() ? std::string(word) : out;
}

std::string_view without_elision(std::string_view word) {
  static constexpr auto elided = std::to_array<std::string_view>(
      {"c",      "d",      "j",  "l",   "m",    "n",    "s",    "t",    "qu",   "jusqu", "lorsqu",
       "puisqu", "quoiqu", "un", "all", "coll", "dall", "dell", "nell", "sull", "quell", "quest"});
  const auto apostrophe = word.find('\'');
  if (apostrophe == std::string_view::npos || apostrophe + 1 == word.size()) return word;
  if (std::ranges::find(elided, word.substr(0, apostrophe)) == elided.end()) return word;
  const auto rest = word.substr(apostrophe + 1);
  // Only a vowel or an h causes elision, which spares "c'mon" and "all's". Accented letters count as vowels.
  const bool vowel = std::string_view("aeiouyh").find(rest.front()) != std::string_view::npos ||
                     static_cast<unsigned char>(rest.front()) >= 0x80;
  return vowel ? rest : word;
}

bool strip_korean_particle(std::string_view& word) {
  // A longer word is a text without spaces, whose every ending would become a term.
  constexpr std::size_t word_bytes_max = 64;
  if (word.size() > word_bytes_max) return false;
  for (const auto& [text, syllable] : korean_particles) {
    if (!word.ends_with(text)) continue;
    const auto noun = word.substr(0, word.size() - text.size());
    if (!takes_particle(noun, syllable)) continue;
    word = noun;
    return true;
  }
  return false;
}

std::string_view camel_case_part(std::string_view run, bool at_digits) {
  for (std::size_t at = 1; at < run.size(); ++at) {
    const char before = run[at - 1];
    if (at_digits && is_decimal_digit(before) != is_decimal_digit(run[at])) return run.substr(0, at);
    if (!is_capital_letter(run[at])) continue;
    if (!is_capital_letter(before) && !is_decimal_digit(before)) return run.substr(0, at);
    // After an acronym, a capital begins a word if small letters follow, unless that is the plural's s.
    const auto small = [run](std::size_t i) { return i < run.size() && is_small_letter(run[i]); };
    if (small(at + 1) && (run[at + 1] != 's' || small(at + 2))) return run.substr(0, at);
  }
  return run;
}

std::string_view name_signs(std::string_view run, std::string_view behind) {
  const auto is_letter = [](char c) { return is_small_letter(c) || is_capital_letter(c); };
  if (run.empty() || !is_letter(run.back())) return {};
  const std::size_t size = behind.starts_with("++") ? 2 : behind.starts_with('#') && run.size() == 1 ? 1 : 0;
  // A version may follow, as in C++20, but no other word, as in a#b.
  return size < behind.size() && is_letter(behind[size]) ? std::string_view() : behind.substr(0, size);
}

}  // namespace waggle
