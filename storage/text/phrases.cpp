#include "storage/text/phrases.hpp"

#include <algorithm>

#include "storage/text/analyzer.hpp"

namespace waggle {
namespace {

constexpr std::string_view blanks = " \t\n\v\f\r";

bool is_blank(char c) { return blanks.find(c) != blanks.npos; }
/// Of every script but for ASCII, where only these are in words.
bool is_in_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         static_cast<unsigned char>(c) >= 128;
}

std::size_t count_words(std::string_view text) {
  std::size_t words = 0;
  auto count = [&](std::string_view) { ++words; };
  scan_words(text, count);
  return words;
}

std::vector<std::string> normalized_words(std::string_view text, const text_analysis& analysis) {
  std::vector<std::string> words;
  auto keep = [&](std::string_view word) { words.emplace_back(word); };
  scan_normalized_words(text, analysis, keep);
  return words;
}

/// Takes the beginnings out of the text, normalized; each once.
std::vector<std::string> take_beginnings(std::string& text, const text_analysis& analysis) {
  std::vector<std::string> found;
  std::string plain;
  for (std::size_t at = text.find_first_not_of(blanks); at != text.npos; at = text.find_first_not_of(blanks, at)) {
    const auto end = std::min(text.find_first_of(blanks, at), text.size());
    const auto piece = std::string_view(text).substr(at, end - at);
    at = end;
    const auto star = piece.find('*');
    const bool begins = star != 0 && star == piece.size() - 1 && is_in_word(piece[star - 1]);
    auto words =
        begins && found.size() < beginnings_max ? normalized_words(piece.substr(0, star), analysis) : std::vector<std::string>();
    if (words.empty()) {
      plain.append(piece) += ' ';
      continue;
    }
    if (std::find(found.begin(), found.end(), words.back()) == found.end()) found.push_back(std::move(words.back()));
    words.pop_back();
    for (const auto& word : words) plain.append(word) += ' ';
  }
  text = std::move(plain);
  return found;
}

}  // namespace

std::vector<std::string_view> phrases_in(std::string_view text) {
  std::vector<std::string_view> found;
  for (auto open = text.find('"'); open != text.npos; open = text.find('"', open)) {
    const auto close = text.find('"', open + 1);
    const bool opens = open == 0 || is_blank(text[open - 1]);
    const bool closes = close != text.npos && (close + 1 == text.size() || is_blank(text[close + 1]));
    if (!opens || !closes) return {};
    if (found.size() < phrases_max) {
      const auto inside = text.substr(open + 1, close - open - 1);
      const auto words = count_words(inside);
      if (words != 0 && words <= phrase_words_max) found.push_back(inside);
    }
    open = close + 1;
  }
  return found;
}

query_terms analyze_query(std::string_view text, std::span<const std::string_view> phrases, const text_analysis& analysis) {
  auto whole = analyze_plain_query(text, analysis);
  if (phrases.empty() && text.find('*') == text.npos) return whole;
  std::string required, plain;
  const char* from = text.data();
  for (const auto phrase : phrases) {
    required.append(phrase) += ' ';
    plain.append(from, phrase.data());
    from = phrase.data() + phrase.size();
  }
  plain.append(from, text.data() + text.size());
  auto beginnings = take_beginnings(plain, analysis);
  if (phrases.empty() && beginnings.empty()) return whole;
  auto out = analyze_query_parts(required, plain, analysis);
  out.length = whole.length;
  out.fingerprint = whole.fingerprint;
  for (const auto& beginning : beginnings) {
    out.terms.push_back(hash_term(beginning + '*'));  // no word has an asterisk
    out.counts.push_back(1);
  }
  out.beginnings = std::move(beginnings);
  return out;
}

phrase_matcher::phrase_matcher(std::span<const std::string_view> phrases, text_analysis analysis) : analysis_(std::move(analysis)) {
  for (const auto text : phrases) {
    auto& p = phrases_.emplace_back(phrase{normalized_words(text, analysis_), {0}});
    for (std::size_t i = 1; i < p.words.size(); ++i) p.borders.push_back(p.next(p.borders.back(), p.words[i]));
  }
}

/// How many of the first words end with `word`, after `matched` ended with the one before it.
std::size_t phrase_matcher::phrase::next(std::size_t matched, std::string_view word) const {
  while (matched != 0 && words[matched] != word) matched = borders[matched - 1];
  return matched + (words[matched] == word);
}

bool phrase_matcher::matches(std::string_view text) const {
  std::vector<std::size_t> matched(phrases_.size());
  return scan(text, matched);
}

bool phrase_matcher::matches_any(std::span<const std::string> texts) const {
  std::vector<std::size_t> matched(phrases_.size());
  for (const auto& text : texts) {
    if (scan(text, matched)) return true;
    for (std::size_t i = 0; i < matched.size(); ++i)
      if (matched[i] != phrases_[i].words.size()) matched[i] = 0;
  }
  return empty();
}

bool phrase_matcher::scan(std::string_view text, std::vector<std::size_t>& matched) const {
  auto see = [&](std::string_view word) {
    for (std::size_t i = 0; i < matched.size(); ++i)
      if (matched[i] != phrases_[i].words.size()) matched[i] = phrases_[i].next(matched[i], word);
  };
  scan_normalized_words(text, analysis_, see);
  return std::equal(matched.begin(), matched.end(), phrases_.begin(),
                    [](std::size_t n, const phrase& p) { return n == p.words.size(); });
}

}  // namespace waggle
