#include "storage/graph/analyzers.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "graph_query/error.hpp"
#include "graph_query/values/unicode.hpp"
#include "storage/text/analysis.hpp"

namespace waggle {
namespace {

constexpr std::array<std::string_view, 3> languageless_names{"cjk", "keyword", "whitespace"};
constexpr std::array<std::string_view, 4> names_with_stop_words{"cjk", "english", "standard", "standard-folding"};
constexpr auto english_stop_words = std::to_array<std::string_view>(
    {"a",   "an",    "and",  "are",   "as",    "at",   "be",   "but", "by",  "for",  "if",
     "in",  "into",  "is",   "it",    "no",    "not",  "of",   "on",  "or",  "such", "that",
     "the", "their", "then", "there", "these", "they", "this", "to",  "was", "will", "with"});

void split_at_whitespace(std::string_view text, function_ref<void(std::string_view term)> visit) {
  while (!(text = graph_query::trim_start(text)).empty()) {
    auto rest = text;
    for (auto after = rest; !graph_query::is_whitespace(graph_query::take_code_point(after).value_or(U' '));)
      rest = after;
    if (rest.size() == text.size()) return;
    visit(text.substr(0, text.size() - rest.size()));
    text = rest;
  }
}

using term_visitor = function_ref<void(std::string_view term)>;

/// Removes the first code point, or the first byte if that is malformed.
graph_query::cjk_script take_script(std::string_view& text) {
  auto rest = text;
  const auto c = graph_query::take_code_point(rest);
  text = c ? rest : text.substr(1);
  return c ? graph_query::cjk_script_of(*c) : graph_query::cjk_script::none;
}

/// A single character is a term by itself.
void visit_bigrams(std::string_view run, term_visitor visit) {
  auto second = run;
  take_script(second);
  if (second.empty()) return visit(run);
  while (!second.empty()) {
    take_script(second);
    visit(run.substr(0, run.size() - second.size()));
    take_script(run);
  }
}

/// Lucene has no dictionary for Chinese and Japanese. Its terms are bigrams, or else single characters and runs of
/// Katakana.
void split_cjk(std::string_view text, bool bigrams, term_visitor visit, term_visitor analyze_other) {
  using script = graph_query::cjk_script;
  const auto take_class = [bigrams](std::string_view& from) {
    const auto found = take_script(from);
    if (bigrams) return found == script::none ? found : script::han_or_hiragana;
    return found == script::hangul ? script::none : found;
  };
  while (!text.empty()) {
    auto rest = text;
    const auto kind = take_class(rest);
    if (bigrams || kind != script::han_or_hiragana)
      for (auto after = rest; !after.empty() && take_class(after) == kind;) rest = after;
    const auto run = text.substr(0, text.size() - rest.size());
    text = rest;
    if (kind == script::none) {
      analyze_other(run);
    } else if (bigrams) {
      visit_bigrams(run, visit);
    } else {
      visit(run);
    }
  }
}

class language_analyzers final : public graph_query::text_analyzers {
 public:
  language_analyzers() {
    for (const auto& language : text_languages())
      if (language != "none") by_name_[language].language = language;
    by_name_[std::string(plain_name)].language = "none";
    by_name_["standard"].language = "none";
    by_name_["standard-folding"] = {.accent_folding = true, .language = "none"};
  }

  std::vector<std::string> names() const override {
    std::vector<std::string> all;
    all.reserve(by_name_.size() + languageless_names.size());
    for (const auto& [name, analysis] : by_name_) all.push_back(name);
    all.insert(all.end(), languageless_names.begin(), languageless_names.end());
    return all;
  }
  std::string default_name() const override { return std::string(plain_name); }

  void terms(std::string_view analyzer, std::string_view text, role use,
             function_ref<void(std::string_view term)> visit) const override {
    if (analyzer == "keyword") return visit(text);
    if (analyzer == "whitespace") return split_at_whitespace(text, visit);
    const auto found = by_name_.find(analyzer == "cjk" ? plain_name : analyzer);
    if (found == by_name_.end())
      graph_query::fail(graph_query::errors::invalid_argument, "There is no analyzer `{}`", analyzer);
    const bool drops_stop_words = std::ranges::count(names_with_stop_words, analyzer) != 0;
    const auto take = [&](std::string_view word, std::string_view stem, token_kind kind) {
      if (kind == token_kind::word && !word.empty() &&
          !(drops_stop_words && std::ranges::binary_search(english_stop_words, word)))
        visit(stem);
    };
    const auto analyze = [&](std::string_view part) {
      scan_tokens(part, found->second, use == role::document ? text_role::document : text_role::phrase, take);
    };
    if (!drops_stop_words && analyzer != plain_name) return analyze(text);
    split_cjk(text, analyzer == "cjk", visit, analyze);
  }

 private:
  static constexpr std::string_view plain_name = "standard-no-stop-words";
  std::map<std::string, text_analysis, std::less<>> by_name_;
};

}  // namespace

const graph_query::text_analyzers& graph_analyzers() {
  static const language_analyzers all;
  return all;
}

}  // namespace waggle
