#include "storage/text/qdrant_tokens.hpp"

#include <unicode/unistr.h>

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/text/token_steps.hpp"

namespace waggle {
namespace {

/// The UTF-8 of each code point.
using characters = std::vector<std::string_view>;

characters characters_of(std::string_view text) {
  characters all;
  for (std::size_t start = 0, end = 1; end <= text.size(); ++end) {
    if (end < text.size() && (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80) continue;
    all.push_back(text.substr(start, end - start));
    start = end;
  }
  return all;
}

// Where Qdrant's folding differs from ICU's Latin-ASCII: the ranges that it keeps, and characters with their
// replacements.
// clang-format off
constexpr auto unfolded_ranges = std::to_array<std::pair<UChar32, UChar32>>({
    {0xa1, 0xa9}, {0xad, 0xb1}, {0xbc, 0xbf}, {0xd7, 0xd7}, {0xf7, 0xf7}, {0x1a2, 0x1a3}, {0x1ee, 0x1ef},
    {0x267, 0x267}, {0x2b9, 0x387}, {0x1efd, 0x1efd}, {0x2015, 0x2016}, {0x201f, 0x2026}, {0x20a0, 0x217f},
    {0x2189, 0x232a}, {0x2985, 0x2adc}, {0x2c7e, 0x2c7f}, {0x3001, 0x33df}, {0xa764, 0xa765}, {0xa771, 0xa777},
    {0xa787, 0xa7aa}, {0xfb05, 0xfb05}, {0xfe10, 0xfe6b}, {0xff40, 0xff40}, {0xff5c, 0xff5c}, {0xff5f, 0x1f129},
});
// clang-format on
constexpr std::string_view other_foldings =
    "«\" ²2 ³3 ¹1 »\" ŉn ƆO ƎE ƜM ƟO ƿw ǝe ǶHV ǷW ȜZ ȝz ȠN ȢOU ȣou ɅV ɊQ ɋq ɐa ɔo ɘe əa ɚa ɜe ɝe ɞe ɥh ɯm ɰm ɵo "
    "ɿr ʁR ʄj ʇt ʌv ʍw ʎy ʗC ʚe ʞk ʨtc ʮh ʯh ᴂae ᴈe ᴉi ᴎN ᴐO ᴔoe ᴕOU ᴖo ᴗo ᴙR ᴚR ᵢi ᵣr ᵤu ᵥv ᵷg ᵹg ᵼi ᶔe ᶕa "
    "ᶗo ẛf ‚' „\" ‵' ‶\" ‸^ ‹' ›' ⁏; ⁒% ⁓~ ⁰0 ⁱi ⁴4 ⁵5 ⁶6 ⁷7 ⁸8 ⁹9 ⁺+ ⁻- ⁼= ⁽( ⁾) ⁿn ₀0 ₁1 ₂2 ₃3 ₄4 ₅5 ₆6 ₇7 ₈8 "
    "₉9 ₊+ ₋- ₌= ₍( ₎) ₐa ₑe ₒo ₓx ₔa ↄc ①1 ②2 ③3 ④4 ⑤5 ⑥6 ⑦7 ⑧8 ⑨9 ⑩10 ⑪11 ⑫12 ⑬13 ⑭14 ⑮15 ⑯16 ⑰17 ⑱18 ⑲19 "
    "⑳20 ⒶA ⒷB ⒸC ⒹD ⒺE ⒻF ⒼG ⒽH ⒾI ⒿJ ⓀK ⓁL ⓂM ⓃN ⓄO ⓅP ⓆQ ⓇR ⓈS ⓉT ⓊU ⓋV ⓌW ⓍX ⓎY ⓏZ ⓐa ⓑb ⓒc ⓓd ⓔe ⓕf ⓖg "
    "ⓗh ⓘi ⓙj ⓚk ⓛl ⓜm ⓝn ⓞo ⓟp ⓠq ⓡr ⓢs ⓣt ⓤu ⓥv ⓦw ⓧx ⓨy ⓩz ⓪0 ⓫11 ⓬12 ⓭13 ⓮14 ⓯15 ⓰16 ⓱17 ⓲18 ⓳19 ⓴20 ⓵1 "
    "⓶2 ⓷3 ⓸4 ⓹5 ⓺6 ⓻7 ⓼8 ⓽9 ⓾10 ⓿0 ❛' ❜' ❝\" ❞\" ❨( ❩) ❪( ❫) ❬< ❭> ❮\" ❯\" ❰< ❱> ❲[ ❳] ❴{ ❵} ❶1 ❷2 ❸3 ❹4 ❺5 ❻6 "
    "❼7 ❽8 ❾9 ❿10 ➀1 ➁2 ➂3 ➃4 ➄5 ➅6 ➆7 ➇8 ➈9 ➉10 ➊1 ➋2 ➌3 ➍4 ➎5 ➏6 ➐7 ➑8 ➒9 ➓10 Ɐa ⱵH ⱶh ⱻE ⱼj ⸨(( ⸩)) ꜨTZ "
    "ꜩtz Ꜿc ꜿc ꝚR ꝛr ꝢZ ꝣz ꝨV ꝽG ꝾG ꝿg ꞀL ꞁl ꞂR ꞃr Ꞅs ꞅS ꟻF ꟼp ꟽM ꟾI ꟿM ";

bool stays_unfolded(std::string_view character) {
  const auto code = icu::UnicodeString::fromUTF8(character).char32At(0);
  return std::ranges::any_of(unfolded_ranges,
                             [code](auto range) { return range.first <= code && code <= range.second; });
}

std::map<std::string_view, std::string_view> read_other_foldings() {
  std::map<std::string_view, std::string_view> foldings;
  auto add = [&foldings](std::string_view entry) {
    const auto character = characters_of(entry).front();
    foldings.emplace(character, entry.substr(character.size()));
  };
  split_text(other_foldings, token_separator::whitespace, add);
  return foldings;
}

// Qdrant's stemmers predate Snowball 2. Characters that have got rules since then are hidden behind letters of the same
// class that occur in no suffix.

void hide_letter(characters& word, std::string_view letter, std::string_view mask) {
  std::ranges::replace(word, letter, mask);
}

void hide_russian_letters(characters& word) { hide_letter(word, "ё", "x"); }

void hide_french_letters(characters& word) {
  hide_letter(word, "ë", "ô");
  hide_letter(word, "ï", "ô");
  hide_letter(word, "H", "W");  // Snowball 2 marks a diaeresis with it
}

/// All others count as consonants. Doubled ones stay doubled, and no new pair arises.
void hide_all_but(std::string_view letters, characters& word) {
  std::string_view previous, mask;
  for (auto& character : word) {
    if (character != previous) mask = mask == "q" ? "x" : "q";
    previous = character;
    if (letters.find(character) == std::string_view::npos) character = mask;
  }
}

void hide_danish_signs(characters& word) { hide_all_but("abcdefghijklmnoprstuvwyzæåø", word); }
void hide_finnish_signs(characters& word) { hide_all_but("abcdefghijklmnoprstuvwyzäö", word); }

/// Whether Snowball's region RV starts within these letters, or right after them.
bool reaches_french_region(const characters& start) {
  constexpr std::string_view vowels = "aeiouyâàëéêèïîôûù";
  const auto is_vowel = [&](std::size_t at) {
    return vowels.find(start[at]) != std::string_view::npos && (at == 0 || start[at] != "u" || start[at - 1] != "q");
  };
  if (start.size() >= 2 && is_vowel(0) && is_vowel(1)) return start.size() > 2;
  for (std::size_t at = 1; at < start.size(); ++at)
    if (is_vowel(at)) return true;
  return false;
}

/// The one old rule that names a hidden letter: "ambiguë" becomes "ambigu".
void drop_french_diaeresis(std::string& stem, std::string_view token) {
  constexpr std::string_view ending = "guë", last = "ë";
  if (!stem.ends_with(ending) || !token.starts_with(stem)) return;
  const auto removed = token.substr(stem.size());
  if (!removed.empty() && removed != "s" && removed != "ment" && removed != "ments") return;
  if (reaches_french_region(characters_of(token.substr(0, stem.size() - ending.size()))))
    stem.resize(stem.size() - last.size());
}

struct changed_stemmer {
  std::string_view name, code;
  void (*hide)(characters&);
};
constexpr auto changed_stemmers = std::to_array<changed_stemmer>({
    {"danish", "da", hide_danish_signs},
    {"finnish", "fi", hide_finnish_signs},
    {"french", "fr", hide_french_letters},
    {"russian", "ru", hide_russian_letters},
});

}  // namespace

void fold_like_qdrant(std::string& token) {
  if (std::ranges::all_of(token, [](unsigned char c) { return c < 0x80; })) return;
  static const auto others = read_other_foldings();
  std::string folded;
  for (const auto character : characters_of(token)) {
    std::string one(character);
    if (const auto other = others.find(character); other != others.end())
      one = other->second;
    else if (character.size() > 1 && !stays_unfolded(character))
      fold_token_to_ascii(one);
    folded += one;
  }
  token = std::move(folded);
}

void stem_like_qdrant(std::string& token, const std::string& language) {
  const auto changed = std::ranges::find_if(
      changed_stemmers, [&language](const auto& one) { return language == one.name || language == one.code; });
  if (changed == changed_stemmers.end()) return stem_token(token, language);
  const auto word = characters_of(token);
  auto hidden = word;
  changed->hide(hidden);
  if (hidden == word) return stem_token(token, language);

  std::string hidden_stem, stem;
  for (const auto character : hidden) hidden_stem += character;
  stem_token(hidden_stem, language);
  const auto kept = characters_of(hidden_stem);
  for (std::size_t at = 0; at < kept.size(); ++at)
    stem += at < word.size() && kept[at] == hidden[at] ? word[at] : kept[at];
  if (changed->code == "fr") drop_french_diaeresis(stem, token);
  token = std::move(stem);
}

}  // namespace waggle
