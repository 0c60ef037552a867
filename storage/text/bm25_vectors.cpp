#include "storage/text/bm25_vectors.hpp"

#include <murmurhash.h>

#include <algorithm>
#include <array>
#include <limits>
#include <set>
#include <string>
#include <vector>

#include "base/json.hpp"
#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "base/work_limit.hpp"
#include "storage/text/field_analyzer.hpp"
#include "storage/text/qdrant_tokens.hpp"
#include "storage/text/stopwords.hpp"
#include "storage/text/token_steps.hpp"

namespace waggle {
namespace {

/// The model's stopwords, as differences from the built-in lists.
struct model_language {
  std::string_view name, code;
  std::string_view more = {}, fewer = {};
};
constexpr auto model_languages = std::to_array<model_language>({
    {"danish", "da"},
    {"dutch", "nl"},
    {"english", "en",
     "ain aren aren't couldn couldn't d didn didn't doesn doesn't don't hadn hadn't hasn hasn't haven haven't isn "
     "isn't it's ll m ma mightn mightn't mustn mustn't needn needn't o re shan shan't she's should've shouldn "
     "shouldn't that'll ve wasn wasn't weren weren't won won't wouldn wouldn't y you'd you'll you're you've"},
    {"finnish", "fi"},
    {"french", "fr", "ils les"},
    {"german", "de", "dass unsere unserem unseren unseres", "unse unsem unsen unses"},
    {"hungarian", "hu"},
    {"italian", "it"},
    {"norwegian", "no"},
    {"portuguese", "pt", "estar haver ser é"},
    {"russian", "ru"},
    {"spanish", "es", "vosotras vosotros", "vosostras vosostros"},
    {"swedish", "sv"},
    {"turkish", "tr"},
});

using word_set = std::set<std::string_view>;

result<const model_language*> find_language(std::string_view name, std::string_view option) {
  for (const auto& one : model_languages)
    if (name == one.name || name == one.code) return &one;
  std::string reason = "must be one of";
  for (const auto& one : model_languages) reason.append(" ").append(one.name).append(",");
  return failure::validation(option, reason + " or be replaced by `stemmer` and `stopwords.custom`");
}

result<void> add_language_stopwords(std::string_view name, std::string_view option, word_set& all) {
  const auto language = find_language(name, option);
  if (!language) return language.error();
  word_set words;
  auto add = [&words](std::string_view word) { words.insert(word); };
  auto drop = [&words](std::string_view word) { words.erase(word); };
  for (const auto& list : stopword_lists())
    if (list.language == (*language)->name) split_text(list.words, token_separator::whitespace, add);
  split_text((*language)->more, token_separator::whitespace, add);
  split_text((*language)->fewer, token_separator::whitespace, drop);
  all.merge(words);
  return {};
}

bool read_words(const json_value& list, word_set& words) {
  if (!list.is_array()) return list.missing();
  for (const auto element : list.as_array()) {
    const json_value word(element);
    if (!word.is_string()) return false;
    words.insert(word.as_string());
  }
  return true;
}

result<void> read_model_stopwords(const json_value& given, std::string_view language, word_set& words) {
  constexpr std::string_view option = "options.stopwords";
  if (given.missing())
    return language == "none" ? result<void>() : add_language_stopwords(language, "options.language", words);
  if (given.is_string()) return add_language_stopwords(given.as_string(), option, words);
  word_set languages;
  if (!given.is_object() || !read_words(given["languages"], languages) || !read_words(given["custom"], words))
    return failure::validation(option, R"(must be a language, or {"languages": […], "custom": […]})");
  for (const auto name : languages)
    if (auto added = add_language_stopwords(name, option, words); !added) return added;
  return {};
}

/// The options as those of a text index, where `language` means something else and nothing is on by default.
result<std::string> analyzer_schema(const json_value& options) {
  const auto named = options["language"];
  if (!named.missing() && !named.is_string()) return failure::validation("options.language", "must be a string");
  const auto language = named.missing() ? std::string_view("english") : named.as_string();
  word_set stopwords;
  if (auto read = read_model_stopwords(options["stopwords"], language, stopwords); !read) return read.error();
  std::string schema;
  json_writer w(schema);
  w.begin_object();
  for (const auto* name : {"tokenizer", "lowercase", "ascii_folding", "min_token_len", "max_token_len", "stemmer"})
    if (!options[name].missing()) w.member_raw(name, options[name].to_text());
  if (options["stemmer"].missing() && language != "none") {
    const auto known = find_language(language, "options.language");
    if (!known) return known.error();
    w.key("stemmer").begin_object().member("type", "snowball").member("language", (*known)->name).end_object();
  }
  w.key("stopwords").begin_object().key("custom").begin_array();
  for (const auto word : stopwords) w.value(word);
  w.end_array().end_object().end_object();
  return schema;
}

failure about_options(const failure& why) {
  if (why.subject.empty()) return why;
  auto told = failure::validation("options." + why.subject, detail_of(why, "reason"));
  told.code = why.code;
  return told;
}

/// The magnitude of the token's MurmurHash3, read as a signed number.
std::uint32_t token_index(std::string_view token) {
  std::uint32_t hash = 0;
  lmmh_x86_32(token.data(), static_cast<unsigned>(token.size()), 0, &hash);
  return std::min(hash, 0U - hash);
}

/// All but the token itself.
void add_prefixes(std::string_view token, std::uint64_t shortest, std::vector<std::uint32_t>& indices) {
  std::uint64_t length = 0;
  for (std::size_t end = 0; end < token.size(); ++end) {
    if ((static_cast<unsigned char>(token[end]) & 0xc0U) == 0x80) continue;
    work_limit::check();
    if (length++ >= shortest) indices.push_back(token_index(token.substr(0, end)));
  }
}

}  // namespace

result<void> bm25_vectors::read_weights(const json_value& options) {
  for (const auto member : options.as_object()) {
    const json_value value(member.value);
    if (value.is_null() || std::ranges::count(field_analyzer_options, member.key) != 0) continue;
    constexpr std::size_t shown_bytes_max = 64;
    const auto name = "options." + std::string(member.key.size() > shown_bytes_max ? "…" : member.key);
    auto* weight = member.key == "k" ? &k_ : member.key == "b" ? &b_ : &average_length_;
    if (weight == &average_length_ && member.key != "avg_len")
      return failure::validation(name, "is not an option of Qdrant/bm25; remove it");
    if (!value.is_number() || value.as_double() < 0 || value.as_double() > std::numeric_limits<float>::max())
      return failure::validation(name, "must be a number within float32, and not negative");
    *weight = value.as_double();
  }
  if (b_ > 1) return failure::validation("options.b", "must be between 0 and 1");
  if (average_length_ < std::numeric_limits<float>::min())
    return failure::validation("options.avg_len", "must be positive");
  return {};
}

result<bm25_vectors> bm25_vectors::make(std::string_view options) {
  json_parser parser, schema_parser;
  const auto root = parser.parse(options.empty() ? std::string_view("{}") : options);
  if (!root || !root->is_object()) return failure::validation("options", "must be an object");
  bm25_vectors made;
  if (auto read = made.read_weights(*root); !read) return read.error();
  const auto text = analyzer_schema(*root);
  if (!text) return text.error();
  const auto schema = schema_parser.parse(*text);
  if (!schema) return schema.error();
  auto analyzer = make_analyzer_with(*schema, {fold_like_qdrant, stem_like_qdrant});
  if (!analyzer) return about_options(analyzer.error());
  made.analyzer_ = std::move(*analyzer);
  if (std::uint64_t shortest = 0; (*root)["min_token_len"].get_uint64(shortest)) made.shortest_prefix_ = shortest;
  return made;
}

result<named_vector> bm25_vectors::embed(std::string_view utf8, text_analyzer::input kind) const {
  work_limit::check();
  const bool is_query = kind == text_analyzer::input::query;
  std::vector<std::uint32_t> all;
  for (const auto& token : analyzer_->tokens(utf8, kind)) {
    if (!is_query && analyzer_->matches_prefixes()) add_prefixes(token, shortest_prefix_, all);
    all.push_back(token_index(token));
  }
  std::ranges::sort(all);
  const double saturation = k_ * (1 - b_ + b_ * static_cast<double>(all.size()) / average_length_);
  named_vector made;
  made.layout.kind = vector_kind::sparse;
  for (auto first = all.begin(); first != all.end();) {
    const auto end = std::upper_bound(first, all.end(), *first);
    const auto frequency = static_cast<double>(end - first);
    made.indices.push_back(*first);
    made.values.push_back(is_query ? 1.0F : static_cast<float>(frequency * (k_ + 1) / (frequency + saturation)));
    first = end;
  }
  if (made.indices.size() > limits::sparse_entries_max)
    return failure::validation("text",
                               "has more than " + std::to_string(limits::sparse_entries_max) + " different tokens");
  return made;
}

}  // namespace waggle
