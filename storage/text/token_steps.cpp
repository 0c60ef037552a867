#include "storage/text/token_steps.hpp"

#include <libstemmer.h>
#include <unicode/locid.h>
#include <unicode/normalizer2.h>
#include <unicode/translit.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>
#include <unicode/uscript.h>
#include <unicode/utf8.h>

#include <algorithm>
#include <map>
#include <memory>
#include <new>
#include <stdexcept>

namespace waggle {
namespace {

bool is_ascii_token(std::string_view token) {
  return std::ranges::all_of(token, [](unsigned char c) { return c < 0x80; });
}

UChar32 next_code_point(std::string_view text, std::size_t& at) {
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(text.data());
  UChar32 c = 0;
  U8_NEXT_OR_FFFD(bytes, at, text.size(), c);  // NOLINT(bugprone-*): ICU's macro
  return c;
}

bool is_separator(UChar32 c, token_separator separator) {
  if (c >= 'a' && c <= 'z') return false;
  if (separator == token_separator::whitespace) return u_isUWhiteSpace(c);
  if (separator == token_separator::punctuation) return u_ispunct(c);
  return !u_isUAlphabetic(c) && (U_GET_GC_MASK(c) & U_GC_N_MASK) == 0;
}

/// Folds one character at a time and caches the results, because a transliteration takes microseconds.
class ascii_folder {
 public:
  ascii_folder() {
    UErrorCode status = U_ZERO_ERROR;
    rules_.reset(icu::Transliterator::createInstance("Latin-ASCII", UTRANS_FORWARD, status));
    if (U_FAILURE(status)) throw std::runtime_error(std::string("ICU cannot load Latin-ASCII: ") + u_errorName(status));
  }

  /// The result is valid until the next call.
  const std::string& fold(UChar32 c) {
    if (cache_.size() == cached_max) cache_.clear();
    const auto [entry, added] = cache_.try_emplace(c);
    if (added) {
      icu::UnicodeString text(c);
      rules_->transliterate(text);
      text.toUTF8String(entry->second);
    }
    return entry->second;
  }

 private:
  static constexpr std::size_t cached_max = 4096;
  std::unique_ptr<icu::Transliterator> rules_;
  std::map<UChar32, std::string> cache_;
};

/// This thread's stemmer, or null for an unknown language.
sb_stemmer* stemmer_for(const std::string& language) {
  using owned = std::unique_ptr<sb_stemmer, decltype(&sb_stemmer_delete)>;
  thread_local std::map<std::string, owned> stemmers;
  if (const auto known = stemmers.find(language); known != stemmers.end()) return known->second.get();
  if (language.find('\0') != std::string::npos) return nullptr;
  owned made(sb_stemmer_new(language.c_str(), "UTF_8"), &sb_stemmer_delete);
  return made ? stemmers.emplace(language, std::move(made)).first->second.get() : nullptr;
}

}  // namespace

void split_text(std::string_view text, token_separator separator, word_sink sink) {
  std::size_t start = 0;
  for (std::size_t at = 0; at < text.size();) {
    const auto end = at;
    if (!is_separator(next_code_point(text, at), separator)) continue;
    if (end > start) sink(text.substr(start, end - start));
    start = at;
  }
  if (start < text.size()) sink(text.substr(start));
}

void lowercase_token(std::string& token) {
  if (is_ascii_token(token)) {
    for (char& c : token)
      if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    return;
  }
  auto text = icu::UnicodeString::fromUTF8(token);
  token.clear();
  text.toLower(icu::Locale::getRoot()).toUTF8String(token);
}

void fold_token_to_ascii(std::string& token) {
  if (is_ascii_token(token)) return;
  thread_local ascii_folder folder;
  std::string folded;
  for (std::size_t at = 0; at < token.size();) folded += folder.fold(next_code_point(token, at));
  token = std::move(folded);
}

void drop_token_accents(std::string& token) {
  if (is_ascii_token(token)) return;
  UErrorCode status = U_ZERO_ERROR;
  const auto* decomposer = icu::Normalizer2::getNFDInstance(status);
  if (U_FAILURE(status)) throw std::runtime_error(std::string("ICU cannot load NFD: ") + u_errorName(status));
  icu::UnicodeString plain, parts;
  bool drops = false;  // decided by the last letter
  for (std::size_t at = 0; at < token.size();) {
    auto c = next_code_point(token, at);
    if (u_charType(c) == U_NON_SPACING_MARK) {
      if (!drops) plain.append(c);
      continue;
    }
    const auto script = uscript_getScript(c, &status);
    drops = script == USCRIPT_LATIN || script == USCRIPT_GREEK || script == USCRIPT_ARABIC || script == USCRIPT_HEBREW;
    if (drops && decomposer->getDecomposition(c, parts)) c = parts.char32At(0);
    if (c == U'æ' || c == U'œ')
      plain.append(c == U'æ' ? u'a' : u'o').append(u'e');
    else
      plain.append(c);
  }
  token.clear();
  plain.toUTF8String(token);
}

bool has_stemmer(const std::string& language) { return stemmer_for(language) != nullptr; }

void stem_token(std::string& token, const std::string& language) {
  constexpr std::size_t word_bytes_max = 256;  // Longer tokens are hashes or encoded data.
  if (token.size() > word_bytes_max) return;
  auto* stemmer = stemmer_for(language);
  const auto* word = reinterpret_cast<const sb_symbol*>(token.data());
  const auto* stem = stemmer ? sb_stemmer_stem(stemmer, word, static_cast<int>(token.size())) : nullptr;
  if (!stem) throw std::bad_alloc();
  token.assign(reinterpret_cast<const char*>(stem), static_cast<std::size_t>(sb_stemmer_length(stemmer)));
}

}  // namespace waggle
