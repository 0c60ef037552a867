#include "storage/graph/analyzers.hpp"

#include <map>

#include "graph_query/error.hpp"
#include "storage/text/analysis.hpp"

namespace waggle {
namespace {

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
    all.reserve(by_name_.size());
    for (const auto& [name, analysis] : by_name_) all.push_back(name);
    return all;
  }
  std::string default_name() const override { return std::string(plain_name); }

  void terms(std::string_view analyzer, std::string_view text, role use,
             graph_query::function_ref<void(std::string_view term)> visit) const override {
    const auto found = by_name_.find(analyzer);
    if (found == by_name_.end())
      graph_query::fail(graph_query::errors::invalid_argument, "There is no analyzer `{}`", analyzer);
    const auto take = [&visit](std::string_view word, std::string_view stem, token_kind kind) {
      if (kind == token_kind::word && !word.empty()) visit(stem);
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
