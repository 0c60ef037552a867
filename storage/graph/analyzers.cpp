#include "storage/graph/analyzers.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "graph_query/error.hpp"
#include "graph_query/values/unicode.hpp"
#include "storage/format_gate.hpp"
#include "storage/text/analysis.hpp"

namespace waggle {
namespace {

constexpr std::array<std::string_view, 3> newer_names{"cjk", "keyword", "whitespace"};
constexpr std::array<std::string_view, 4> names_with_stop_words{"cjk", "english", "standard", "standard-folding"};
constexpr auto english_stop_words = std::to_array<std::string_view>(
    {"a",   "an",    "and",  "are",   "as",    "at",   "be",   "but", "by",  "for",  "if",
     "in",  "into",  "is",   "it",    "no",    "not",  "of",   "on",  "or",  "such", "that",
     "the", "their", "then", "there", "these", "they", "this", "to",  "was", "will", "with"});

void split_at_whitespace(std::string_view text, graph_query::function_ref<void(std::string_view term)> visit) {
  while (!(text = graph_query::trim_start(text)).empty()) {
    auto rest = text;
    for (auto after = rest; !graph_query::is_whitespace(graph_query::take_code_point(after).value_or(U' '));)
      rest = after;
    if (rest.size() == text.size()) return;
    visit(text.substr(0, text.size() - rest.size()));
    text = rest;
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
    all.reserve(by_name_.size() + newer_names.size());
    for (const auto& [name, analysis] : by_name_) all.push_back(name);
    if (format_gate::allows(format_gate::release_0_3)) all.insert(all.end(), newer_names.begin(), newer_names.end());
    return all;
  }
  std::string default_name() const override { return std::string(plain_name); }

  void terms(const choice& analyzer, std::string_view text, role use,
             graph_query::function_ref<void(std::string_view term)> visit) const override {
    if (analyzer.name == "keyword") return visit(text);
    if (analyzer.name == "whitespace") return split_at_whitespace(text, visit);
    // All analyzers of languages split Chinese, Japanese and Korean.
    const auto found = by_name_.find(analyzer.name == "cjk" ? plain_name : analyzer.name);
    if (found == by_name_.end())
      graph_query::fail(graph_query::errors::invalid_argument, "There is no analyzer `{}`", analyzer.name);
    const bool drops_stop_words = analyzer.like_lucene && std::ranges::count(names_with_stop_words, analyzer.name) != 0;
    const auto take = [&](std::string_view word, std::string_view stem, token_kind kind) {
      if (kind == token_kind::word && !word.empty() &&
          !(drops_stop_words && std::ranges::binary_search(english_stop_words, word)))
        visit(stem);
    };
    scan_tokens(text, found->second, use == role::document ? text_role::document : text_role::phrase, take);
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
