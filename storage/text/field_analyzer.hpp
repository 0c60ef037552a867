#pragma once
// The analyzer of a payload field with a text index. Its options and the order of its steps are Qdrant's:
//   split -> fold to ASCII -> lowercase -> drop stopwords -> stem -> check the length
// `language` and the `code` tokenizer are Waggle's own.
#include <array>
#include <memory>
#include <string>
#include <string_view>

#include "storage/text_analyzer.hpp"

namespace waggle {

/// The members of a `field_schema` that change the tokens.
inline constexpr std::array<std::string_view, 8> field_analyzer_options{
    "tokenizer", "lowercase", "ascii_folding", "min_token_len", "max_token_len", "stopwords", "stemmer", "language"};

/// An `analyzer_factory`. A schema that is not an object selects the defaults. Any thread.
result<std::shared_ptr<const text_analyzer>> make_field_analyzer(const json_value& schema);

/// The steps that a caller may replace; see token_steps.hpp.
struct token_rules {
  void (*fold)(std::string& token);
  void (*stem)(std::string& token, const std::string& language);
};
result<std::shared_ptr<const text_analyzer>> make_analyzer_with(const json_value& schema, token_rules rules);

}  // namespace waggle
