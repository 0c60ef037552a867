#pragma once
// The seam between filters and text analysis, which lives above this folder (storage/text/analyzer.hpp `word_tokens`).
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/text_analyzer.hpp"

namespace waggle {

/// Words of a text, in order, in the form they are compared in. Must be safe to call from any thread.
class tokenizer {
 public:
  using function = std::vector<std::string> (*)(std::string_view utf8);

  tokenizer(function split = nullptr) : split_(split) {}
  explicit tokenizer(std::shared_ptr<const text_analyzer> analyzer) : analyzer_(std::move(analyzer)) {}

  explicit operator bool() const { return split_ || analyzer_; }
  std::vector<std::string> operator()(std::string_view utf8, text_analyzer::input kind = text_analyzer::input::document) const {
    return analyzer_ ? analyzer_->tokens(utf8, kind) : split_(utf8);
  }
  bool matches_prefixes() const { return analyzer_ && analyzer_->matches_prefixes(); }
  bool operator==(const tokenizer& other) const { return split_ == other.split_ && schema() == other.schema(); }
  std::string_view schema() const { return analyzer_ ? analyzer_->schema() : std::string_view(); }

 private:
  function split_ = nullptr;
  std::shared_ptr<const text_analyzer> analyzer_;
};

}  // namespace waggle
