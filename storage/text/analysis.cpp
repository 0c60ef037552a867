#include "storage/text/analysis.hpp"

#include <libstemmer.h>

#include <algorithm>
#include <array>
#include <utility>

#include "storage/text/analyzer.hpp"
#include "storage/text/token_steps.hpp"
#include "storage/text/word_forms.hpp"

namespace waggle {
namespace {

// Longer runs are hashes or encoded data.
constexpr std::size_t identifier_bytes_max = 128;

bool is_ascii_digit(char c) { return c >= '0' && c <= '9'; }
bool is_ascii_alphanumeric(char c) { return is_ascii_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

/// Most words are such, and no step but the stemmer changes them.
bool is_plain_word(std::string_view word) { return std::ranges::all_of(word, is_ascii_alphanumeric); }

/// From `from`, which is in the middle of no run, skips the ASCII runs that have no capital and no sign behind them.
std::size_t next_marked_run(std::string_view text, std::size_t from) {
  static constexpr auto marks = [] {
    std::array<bool, 256> table{};
    for (std::size_t c = 0; c < table.size(); ++c) table[c] = (c >= 'A' && c <= 'Z') || c == '+' || c == '#';
    return table;
  }();
  auto at = from;
  while (at < text.size() && !marks[static_cast<unsigned char>(text[at])]) ++at;
  while (at > from && is_ascii_alphanumeric(text[at - 1])) --at;
  return at;
}

/// `scan_words` folds case without regard to the language.
void scan_cased_words(std::string_view utf8, const text_analysis& analysis, word_sink sink) {
  if (analysis.language != "turkish") return scan_words(utf8, sink);
  scan_words(with_turkish_i(utf8), sink);
}

/// The word before its accents are folded.
std::string written_form(std::string_view word, const text_analysis& analysis) {
  if (analysis.tokenizer == text_tokenizer::basic) return std::string(word);
  // Turkish sets off the endings of a name with an apostrophe.
  if (const auto apostrophe = word.find('\''); analysis.language == "turkish" && apostrophe != 0)
    word = word.substr(0, apostrophe);
  return without_dot_on_i(without_elision(word));
}

std::string normal_form(std::string written, const text_analysis& analysis) {
  return analysis.accent_folding ? without_accents(written) : std::move(written);
}

class token_scanner {
 public:
  token_scanner(const text_analysis& analysis, text_role role, token_sink sink)
      : analysis_(analysis),
        role_(role),
        sink_(sink),
        english_(analysis.language == "english"),
        stems_(english_ || (analysis.language != "none" && analysis.language != "korean")),
        code_(analysis.tokenizer == text_tokenizer::code),
        extended_(analysis.tokenizer != text_tokenizer::basic),
        splits_(extended_ && (role == text_role::document || (code_ && role == text_role::query))) {}

  void scan(std::string_view utf8) {
    auto each = [this](std::string_view word) { take_word(word); };
    scan_cased_words(utf8, analysis_, each);
    if (extended_) scan_ascii_runs(utf8);
  }

 private:
  void take_word(std::string_view word) {
    if (is_plain_word(word)) {
      emit(word, token_kind::word);
      return;
    }
    const auto written = written_form(word, analysis_);
    if (!emit_written(written, token_kind::word) || !extended_ || role_ == text_role::phrase) return;
    for (std::string_view rest = written; strip_korean_particle(rest);) emit(rest, token_kind::variant);
    if (splits_) split_at_signs(written);
  }

  /// parse_http_header, config.yaml; but not 3.14.
  void split_at_signs(std::string_view word) {
    if (word.size() > identifier_bytes_max) return;
    std::size_t start = 0;
    for (std::size_t at = 0; at < word.size(); ++at) {
      const bool in_number =
          at > 0 && is_ascii_digit(word[at - 1]) && at + 1 < word.size() && is_ascii_digit(word[at + 1]);
      if (word[at] != '_' && (word[at] != '.' || in_number)) continue;
      emit_part(word.substr(start, at - start));
      start = at + 1;
    }
    if (start != 0) emit_part(word.substr(start));
  }

  /// What words no longer show: capitals, and the signs behind a name.
  void scan_ascii_runs(std::string_view text) {
    for (std::size_t at = 0; at < text.size(); ++at) {
      if (!code_) at = next_marked_run(text, at);
      const auto start = at;
      while (at < text.size() && is_ascii_alphanumeric(text[at])) ++at;
      if (at == start || at - start > identifier_bytes_max) continue;
      const auto run = text.substr(start, at - start);
      if (const auto signs = name_signs(run, text.substr(at)); !signs.empty()) {
        auto name = std::string(run).append(signs);
        lowercase_token(name);
        sink_(name, name, token_kind::symbol);
      }
      if (!splits_ || camel_case_part(run, code_).size() == run.size()) continue;
      for (auto rest = run; !rest.empty();) {
        std::string part(camel_case_part(rest, code_));
        rest.remove_prefix(part.size());
        lowercase_token(part);
        emit_part(part);
      }
    }
  }

  void emit_part(std::string_view part) {
    // In prose, single letters are those of abbreviations.
    if (part.size() > (code_ ? 0U : 1U)) emit_written(std::string(part), token_kind::variant);
  }

  /// Stemmers need the accents, and a query may lack them: a word whose two stems differ gets both.
  bool emit_written(const std::string& written, token_kind kind) {
    const auto word = normal_form(written, analysis_);
    if (!emit(word, kind)) return false;
    if (word == written || role_ == text_role::phrase) return true;
    const auto other = without_accents(stem(written));
    if (other != stem(word)) sink_({}, other, token_kind::variant);
    return true;
  }

  /// False for a stop word.
  bool emit(std::string_view word, token_kind kind) {
    const auto& stop_words = analysis_.stop_words;
    if (role_ == text_role::query && stop_words && std::binary_search(stop_words->begin(), stop_words->end(), word))
      return false;
    sink_(word, stem(word), kind);
    return true;
  }

  /// Valid until the next call.
  std::string_view stem(std::string_view word) {
    if (english_) return stem_english(word);
    if (!stems_) return word;
    stem_.assign(word);
    stem_token(stem_, analysis_.language);
    return stem_.empty() ? word : std::string_view(stem_);
  }

  const text_analysis& analysis_;
  text_role role_;
  token_sink sink_;
  bool english_, stems_, code_, extended_, splits_;
  std::string stem_;
};

}  // namespace

const std::vector<std::string>& text_languages() {
  static const auto languages = [] {
    std::vector<std::string> all;
    for (const char* const* name = sb_stemmer_list(); *name != nullptr; ++name)
      if (std::string_view(*name) != "porter") all.emplace_back(*name);  // an older stemmer for English
    all.emplace_back("korean");
    all.emplace_back("none");
    return all;
  }();
  return languages;
}

void scan_tokens(std::string_view utf8, const text_analysis& analysis, text_role role, token_sink sink) {
  token_scanner(analysis, role, sink).scan(utf8);
}

void scan_normalized_words(std::string_view utf8, const text_analysis& analysis, word_sink sink) {
  auto each = [&](std::string_view word) {
    if (is_plain_word(word))
      sink(word);
    else
      sink(normal_form(written_form(word, analysis), analysis));
  };
  scan_cased_words(utf8, analysis, each);
}

}  // namespace waggle
