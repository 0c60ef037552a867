#include "storage/text/field_analyzer.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <mutex>
#include <utility>

#include "base/json.hpp"
#include "storage/text/analysis.hpp"
#include "storage/text/analyzer.hpp"
#include "storage/text/stopwords.hpp"
#include "storage/text/token_steps.hpp"
#include "storage/text/word_forms.hpp"

namespace waggle {
namespace {

enum class tokenizer_kind : std::uint8_t { word, whitespace, prefix, multilingual, code };

struct analyzer_options {
  tokenizer_kind kind = tokenizer_kind::word;
  bool lowercase = true;
  bool ascii_folding = false;
  bool drops_accents = false;
  std::uint64_t min_length = 0;  ///< in code points
  std::uint64_t max_length = std::numeric_limits<std::uint64_t>::max();
  std::vector<std::string> stopwords;  ///< sorted
  std::vector<const std::vector<std::string>*> built_in_stopwords;
  std::string stemmer_language;  ///< empty: no stemming
  std::string language;          ///< empty: no rules of a language
  token_rules rules{};
};

failure invalid_option(std::string_view name, std::string_view reason) {
  auto why = failure::validation("field_schema." + std::string(name), reason);
  why.subject = name;
  return why;
}

failure unsupported_option(std::string_view name, std::string_view reason) {
  auto refusal = invalid_option(name, reason);
  refusal.code = ec::not_implemented;
  return refusal;
}

std::string_view string_or_empty(const json_value& value) { return value.is_string() ? value.as_string() : ""; }

result<void> read_flags(const json_value& schema, analyzer_options& out) {
  for (const auto& [name, flag] :
       {std::pair{"lowercase", &out.lowercase}, std::pair{"ascii_folding", &out.ascii_folding}}) {
    if (schema[name].missing()) continue;
    if (!schema[name].is_bool()) return invalid_option(name, "must be true or false");
    *flag = schema[name].as_bool();
  }
  return {};
}

result<void> read_tokenizer(const json_value& schema, analyzer_options& out) {
  if (schema["tokenizer"].missing()) return {};
  constexpr std::array<std::string_view, 5> names{"word", "whitespace", "prefix", "multilingual", "code"};
  const auto found = std::ranges::find(names, string_or_empty(schema["tokenizer"]));
  if (found == names.end())
    return invalid_option("tokenizer", "must be word, whitespace, prefix, multilingual or code");
  out.kind = static_cast<tokenizer_kind>(found - names.begin());
  if (out.kind == tokenizer_kind::multilingual && !out.lowercase)
    return unsupported_option("lowercase", "the multilingual tokenizer always ignores case; use the word tokenizer");
  return {};
}

result<void> read_token_lengths(const json_value& schema, analyzer_options& out) {
  for (const auto& [name, length] :
       {std::pair{"min_token_len", &out.min_length}, std::pair{"max_token_len", &out.max_length}})
    if (!schema[name].missing() && !schema[name].get_uint64(*length))
      return invalid_option(name, "must be an unsigned integer");
  if (out.max_length == 0 || out.max_length < out.min_length)
    return invalid_option("max_token_len", "must be at least 1 and at least min_token_len");
  return {};
}

/// All analyzers share them, so that a schema takes memory in proportion to its text.
const std::vector<std::string>& sorted_stopwords(const stopword_list& list, bool ascii_folding) {
  static std::mutex mutex;
  static std::map<std::pair<std::string_view, bool>, std::vector<std::string>> known;
  const std::lock_guard lock(mutex);
  auto& kept = known[{list.language, ascii_folding}];
  if (!kept.empty()) return kept;
  std::vector<std::string> words;
  auto add = [&](std::string_view word) {
    auto& token = words.emplace_back(word);
    if (ascii_folding) fold_token_to_ascii(token);
  };
  split_text(list.words, token_separator::whitespace, add);
  std::ranges::sort(words);
  return kept = std::move(words);
}

result<void> add_stopwords_of(const json_value& language, analyzer_options& out) {
  if (!language.is_string()) return invalid_option("stopwords.languages", "must be an array of names");
  const auto lists = stopword_lists();
  const auto found = std::ranges::find(lists, language.as_string(), &stopword_list::language);
  if (found == lists.end()) {
    constexpr std::size_t name_bytes_max = 32;
    const auto name = language.as_string();
    std::string reason =
        "there is no list for " + std::string(name.size() > name_bytes_max ? "that language" : name) + "; use one of";
    for (const auto& list : lists) reason.append(" ").append(list.language).append(",");
    return unsupported_option("stopwords", reason + " or give the words in stopwords.custom");
  }
  out.built_in_stopwords.push_back(&sorted_stopwords(*found, out.ascii_folding));
  return {};
}

result<void> add_stopword_set(const json_value& set, analyzer_options& out) {
  const auto languages = set["languages"], custom = set["custom"];
  if (!set.is_object())
    return invalid_option("stopwords", R"(must be a language, or an object such as {"custom": ["the"]})");
  if (!languages.missing()) {
    if (!languages.is_array() || languages.size() > stopword_lists().size())
      return invalid_option("stopwords.languages", "must be an array that names each language once");
    for (const auto language : languages.as_array())
      if (auto added = add_stopwords_of(json_value(language), out); !added) return added;
  }
  if (custom.missing()) return {};
  if (!custom.is_array()) return invalid_option("stopwords.custom", "must be an array of strings");
  for (const auto item : custom.as_array()) {
    const json_value word(item);
    if (!word.is_string()) return invalid_option("stopwords.custom", "must be an array of strings");
    out.stopwords.emplace_back(word.as_string());
    if (out.lowercase) lowercase_token(out.stopwords.back());
  }
  return {};
}

result<void> read_stopwords(const json_value& schema, analyzer_options& out) {
  const auto stopwords = schema["stopwords"];
  if (stopwords.missing()) return {};
  auto added = stopwords.is_string() ? add_stopwords_of(stopwords, out) : add_stopword_set(stopwords, out);
  std::ranges::sort(out.stopwords);
  return added;
}

result<void> read_language(const json_value& schema, analyzer_options& out) {
  if (schema["language"].missing()) return {};
  out.language = string_or_empty(schema["language"]);
  if (std::ranges::count(text_languages(), out.language) == 0)
    return invalid_option("language", "must be a Snowball language in lowercase, such as turkish, or korean or none");
  return {};
}

result<void> read_stemmer(const json_value& schema, analyzer_options& out) {
  const auto stemmer = schema["stemmer"];
  if (stemmer.missing() && has_stemmer(out.language)) out.stemmer_language = out.language;
  const auto type = string_or_empty(stemmer["type"]);
  if (stemmer.missing() || type == "none") return {};
  if (type != "snowball") return invalid_option("stemmer.type", "must be snowball or none");
  out.stemmer_language = string_or_empty(stemmer["language"]);
  if (!has_stemmer(out.stemmer_language))
    return invalid_option("stemmer.language", "must be a Snowball language in lowercase, such as english or de");
  return {};
}

class field_analyzer final : public text_analyzer {
 public:
  field_analyzer(analyzer_options options, std::string schema)
      : options_(std::move(options)), schema_(std::move(schema)) {}

  std::vector<std::string> tokens(std::string_view utf8, input kind) const override {
    std::vector<std::string> out;
    auto add = [&](std::string_view word) {
      if (std::string token(word); normalize(token, kind)) out.push_back(std::move(token));
    };
    auto add_parts = [&](std::string_view word) { split_text(word, token_separator::punctuation, add); };
    auto add_identifier = [&](std::string_view run) {
      const auto signs = name_signs(run, utf8.substr(run.data() + run.size() - utf8.data()));
      if (!signs.empty()) return add({run.data(), run.size() + signs.size()});
      while (!run.empty()) {
        const auto part = camel_case_part(run, true);
        add(part);
        run.remove_prefix(part.size());
      }
    };
    const bool turkish = options_.lowercase && options_.language == "turkish";
    // The code tokenizer needs the capitals.
    const auto recased = turkish && options_.kind != tokenizer_kind::code ? with_turkish_i(utf8) : std::string();
    if (!recased.empty()) utf8 = recased;
    switch (options_.kind) {
      case tokenizer_kind::code: split_text(utf8, token_separator::non_alphanumeric, add_identifier); break;
      case tokenizer_kind::word:
      case tokenizer_kind::prefix: split_text(utf8, token_separator::non_alphanumeric, add); break;
      case tokenizer_kind::whitespace: split_text(utf8, token_separator::whitespace, add); break;
      case tokenizer_kind::multilingual: scan_words(utf8, add_parts); break;
    }
    return out;
  }

  // Prefixes are compared instead of stored, because those of one word take space quadratic in its length.
  bool matches_prefixes() const override { return options_.kind == tokenizer_kind::prefix; }
  std::string_view schema() const override { return schema_; }

 private:
  bool is_stopword(const std::string& token) const {
    const auto has_it = [&token](const auto* list) { return std::ranges::binary_search(*list, token); };
    return has_it(&options_.stopwords) || std::ranges::any_of(options_.built_in_stopwords, has_it);
  }

  /// Returns false if the token is dropped.
  bool normalize(std::string& token, input kind) const {
    if (options_.ascii_folding) options_.rules.fold(token);
    if (options_.lowercase) lowercase_token(token);
    if (!options_.language.empty()) token = without_dot_on_i(without_elision(token));
    if (options_.language == "korean")
      for (std::string_view noun = token; strip_korean_particle(noun);) token.resize(noun.size());
    // In a prefix query, a stopword may be the start of a longer word.
    const bool incomplete = matches_prefixes() && kind == input::query;
    if (!incomplete && is_stopword(token)) return false;
    if (options_.drops_accents) {
      drop_token_accents(token);
      if (is_stopword(token)) return false;
    }
    if (!options_.stemmer_language.empty()) options_.rules.stem(token, options_.stemmer_language);
    std::uint64_t length = 0;
    for (std::size_t i = 0; i < token.size(); ++i) {
      const bool starts_code_point = (static_cast<unsigned char>(token[i]) & 0xc0) != 0x80;
      if (starts_code_point && ++length > options_.max_length) {
        token.resize(i);
        return matches_prefixes();
      }
    }
    return length > 0 && length >= options_.min_length;
  }

  analyzer_options options_;
  std::string schema_;
};

}  // namespace

result<std::shared_ptr<const text_analyzer>> make_field_analyzer(const json_value& schema) {
  return make_analyzer_with(schema, {fold_token_to_ascii, stem_token});
}

result<std::shared_ptr<const text_analyzer>> make_analyzer_with(const json_value& schema, token_rules rules) {
  analyzer_options options;
  options.rules = rules;
  // The flags come first: the tokenizer and the stopwords depend on `lowercase`.
  for (const auto read : {read_flags, read_tokenizer, read_token_lengths, read_stopwords, read_language, read_stemmer})
    if (const auto done = read(schema, options); !done) return done.error();
  // The rules and the stemmer of a `language` need its letters.
  options.drops_accents = options.kind == tokenizer_kind::multilingual && options.language.empty();
  return std::shared_ptr<const text_analyzer>(std::make_shared<field_analyzer>(std::move(options), schema.to_text()));
}

}  // namespace waggle
